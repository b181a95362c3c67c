name: ci

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "30 2 * * *"

permissions:
  contents: read

concurrency:
  group: ci-${{ github.ref }}-${{ github.event_name }}
  cancel-in-progress: true

jobs:
  # Runs the basic checks and the long integration tests for pull requests, and the full suite on main and every night.
  test:
    strategy:
      fail-fast: false
      matrix:
        kind: ${{ github.event_name == 'pull_request' && fromJSON('["basic", "integration"]') || fromJSON('["full"]') }}
        runner: [ubuntu-24.04, ubuntu-24.04-arm]
    name: ${{ matrix.kind }} (${{ matrix.runner }})
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade test builds the commit of the latest release.
          fetch-depth: 0
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
          cache: npm
          cache-dependency-path: web/package-lock.json
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: .ci/run ${{ matrix.kind }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: reports-${{ matrix.kind }}-${{ matrix.runner }}
          path: |
            **/target/*-reports/
            .playground/*.log

  # Runs the README's two commands without installing anything first.
  first-use:
    strategy:
      fail-fast: false
      matrix:
        runner: [ubuntu-24.04, ubuntu-24.04-arm, macos-15]
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    defaults:
      run:
        working-directory: fresh clone
    steps:
      - uses: actions/checkout@v7
        with:
          path: fresh clone
      # The runners come with JDKs and Node.js, so the pinned releases have to be selected explicitly.
      - name: Download the pinned JDK and Node.js
        run: |
          jdk=$(bin/download jdk)
          node=$(bin/download node)
          echo "JAVA_HOME=$jdk" >>"$GITHUB_ENV"
          echo "$node/bin" >>"$GITHUB_PATH"
      # On macOS, /bin/bash is version 3.2.
      - run: /bin/bash playground.sh --once
      - run: ./mvnw -B verify
