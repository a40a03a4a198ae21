name: All tests

on:
  schedule:
    - cron: "23 1 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  list:
    runs-on: ubuntu-latest
    container: node:26-bookworm
    outputs:
      parts: ${{ steps.list.outputs.parts }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: node scripts/night-jobs.ts >>"$GITHUB_OUTPUT"
  part:
    name: ${{ matrix.command }} ${{ matrix.name }}
    needs: list
    strategy:
      fail-fast: false
      matrix:
        include: ${{ fromJSON(needs.list.outputs.parts) }}
    runs-on: ubuntu-latest
    timeout-minutes: 150
    # The same container as in test.yml.
    container:
      image: node:26-bookworm
      options: --privileged --init --volume /var/lib/pgaf-lab
    steps:
      - uses: actions/checkout@v4
        with:
          # Some tests build released commits.
          fetch-depth: 0
      # Debian has no server of S3. A test fails if a program is missing.
      - if: matrix.needsS3
        id: s3
        uses: mamba-org/setup-micromamba@v2
        with:
          environment-name: s3
          create-args: --channel conda-forge seaweedfs=4.18
          init-shell: none
          generate-run-shell: false
      - if: matrix.needsS3
        run: ln -s "${{ steps.s3.outputs.environment-path }}/bin/weed" /usr/local/bin/weed
      # The lab fetches the newest Compose with micromamba.
      - if: matrix.needsNewestCompose
        uses: mamba-org/setup-micromamba@v2
        with:
          init-shell: none
          generate-run-shell: false
      - run: npm run ${{ matrix.command }} -- ${{ matrix.name }}
      - if: failure()
        uses: actions/upload-artifact@v4
        with:
          name: logs-${{ matrix.name }}
          path: failed-*.log
