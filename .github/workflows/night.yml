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
      # Debian has no server of S3. A suite fails if a program is missing.
      - if: startsWith(matrix.suite, 's3-')
        id: s3
        uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: s3
          create-args: --channel conda-forge seaweedfs=4.18
          init-shell: none
          generate-run-shell: false
      - if: startsWith(matrix.suite, 's3-')
        run: ln -s "${{ steps.s3.outputs.environment-path }}/bin/weed" /usr/local/bin/weed
      - run: npm run test:all -- ${{ matrix.suite }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.suite }}
          path: failed-*.log
