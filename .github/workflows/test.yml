name: Test

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    # The lab needs root on Debian 12, and starts Docker daemons in network namespaces of its own.
    container:
      image: node:26-bookworm
      # --init collects the processes that the lab leaves without a parent. The volume gives its Docker daemons a filesystem that is no overlay.
      options: --privileged --init --volume /var/lib/pgaf-lab
    steps:
      - uses: actions/checkout@v4
      - run: .ci/run
