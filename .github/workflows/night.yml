name: All tests

on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  suite:
    strategy:
      fail-fast: false
      matrix:
        # The suites of test/suites.ts.
        suite:
          - actions
          - application
          - archiving
          - backups
          - bootstrap
          - bridge
          - console
          - elections-15
          - elections-17
          - every-action
          - examples
          - foreign
          - install
          - interrupted
          - local
          - members
          - mistakes
          - outages
          - pool
          - quick
          - quick-busy
          - quick-losses
          - readings
          - rebuild
          - released
          - routers
          - s3-15
          - s3-17
          - scenarios
          - serve
          - truth
          - truth-servers
          - two-nodes
          - undo
          - undo-17
          - update
          - upgrade
          - upgrade-killed
          - upgrade-lost-vm
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The same container as in test.yml.
    container:
      image: node:24-bookworm
      options: --privileged --init --volume /var/lib/pgaf-lab
    steps:
      - uses: actions/checkout@v4
        with:
          # The suites released and upgrade build released commits.
          fetch-depth: 0
      - run: npm run test:all -- ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.suite }}
          path: failed-*.log
