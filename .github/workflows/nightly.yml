# Searches for new bugs by fuzzing, by running the randomized tests with new seeds, by testing real
# applications, and by running other projects' test suites. See docs/internals/testing.md.
name: nightly

on:
  schedule:
    - cron: "30 0 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  search:
    name: ${{ matrix.command }}
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        include:
          - { command: explore, time: 2h }
          - { command: fuzz, time: 10m }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - name: Restore the fuzzing corpus from previous nights
        if: matrix.command == 'fuzz'
        uses: actions/cache/restore@v6
        with:
          path: target/fuzz/corpus
          key: fuzz-corpus-${{ github.run_id }}
          restore-keys: fuzz-corpus-
      - run: .ci/${{ matrix.command }} ${{ matrix.time }}
      - name: Kill real nodes, with new seeds
        if: ${{ !cancelled() && matrix.command == 'explore' }}
        run: >
          ./mvnw -B -Dquick -DskipWeb -pl neurod -am verify -Dtest=None -Dit.test='*TortureSlowIT'
          -Dtorture.seed=${{ github.run_number }} -Dpurge.seed=${{ github.run_number }}
      - name: Check that the simulation also finds the rare planted bugs
        if: ${{ !cancelled() && matrix.command == 'explore' }}
        run: ./mvnw -B -Dquick -pl raft/library -am verify -Dtest=None -Dit.test=PlantedBugsSlowIT -Dsim.rare=true
      - if: ${{ !cancelled() && matrix.command == 'fuzz' }}
        uses: actions/cache/save@v6
        with:
          path: target/fuzz/corpus
          key: fuzz-corpus-${{ github.run_id }}
      - name: Collect the seeds and inputs that failed
        if: failure()
        run: |
          mkdir -p target
          git add --all -- '*/src/test/*'
          git diff --cached --binary >target/failures.patch
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.command }}
          path: |
            target/failures.patch
            target/explore.log
            target/fuzz/*.log

  # These tests need root to create network namespaces and to mount disks.
  faults:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - run: sudo apt-get update -qq && sudo apt-get install -y -qq libfaketime xfsprogs
      - run: >
          sudo env "JAVA_HOME=$JAVA_HOME" ./mvnw -B -Dquick -DskipWeb -pl neurod -am verify -Dtest=None
          -Dit.test=PurgeTortureSlowIT -Dpurge.faults='.*' -Dpurge.seed=${{ github.run_number }}
      - if: ${{ !cancelled() }}
        run: >
          sudo env "JAVA_HOME=$JAVA_HOME" ./mvnw -B -Dquick -DskipWeb -pl neurod -am verify -Dtest=None
          -Dit.test=ClusterTortureSlowIT,FallbacksSlowIT,FrozenDiskSlowIT,FullDiskSlowIT,StartFailuresIT
          -Dtorture.seed=${{ github.run_number }}

  applications:
    runs-on: ubuntu-24.04
    timeout-minutes: 75
    strategy:
      fail-fast: false
      matrix:
        option: ["", --day, --day --stress]
    # The suite uses Debian's packages of the applications, and needs privileges to create namespaces.
    container:
      image: node:26-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: .ci/run applications ${{ matrix.option }}
      - if: ${{ !cancelled() }}
        run: find target/applications -name results.md -exec cat {} + >>"$GITHUB_STEP_SUMMARY"
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: applications${{ matrix.option }}
          path: target/applications

  conformance:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    # The suites use Debian's nginx and varnishtest, and need privileges to create namespaces.
    container:
      image: node:26-bookworm
      options: --privileged
    steps:
      - uses: actions/checkout@v7
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run conformance
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: conformance
          path: target/conformance

  # This is a separate job so that the build and its dependencies never have access to a token with write
  # permission.
  propose-seeds:
    needs: search
    if: failure()
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      pull-requests: write
    steps:
      - uses: actions/checkout@v7
      - uses: actions/download-artifact@v8
        with:
          pattern: explore
          merge-multiple: true
          path: target
      - name: Open a pull request that adds the failing seeds to the regression list
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          [ -s target/failures.patch ] || exit 0
          git switch -c "seeds/$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT"
          git apply --index --include='*/regression-seeds.txt' target/failures.patch
          git -c 'user.name=github-actions[bot]' \
            -c "user.email=github-actions[bot]@users.noreply.${GITHUB_SERVER_URL#https://}" commit \
            -m "Add the seeds that failed in the nightly run" \
            -m "The failures are in $GITHUB_SERVER_URL/$GITHUB_REPOSITORY/actions/runs/$GITHUB_RUN_ID."
          git push -u origin HEAD
          gh pr create --draft --fill
