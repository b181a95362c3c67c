# Builds and tests the packages every week. When a tag is pushed, it also creates a draft release with the
# packages attached. Publishing that draft starts publish.yml.
name: packages

on:
  push:
    tags: ["v*"]
  schedule:
    - cron: "30 4 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Each architecture is built on its own runner, because the bundled Java runtime is created from the
  # runner's JDK.
  build:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { arch: amd64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    name: ${{ matrix.arch }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - uses: azure/setup-helm@2f5e7bc67f1f9972ab16657bb795f36d8f04de0e # v5.1.0
      - uses: helm/kind-action@ea822c7bf1874f08e5a491df991c228edffc3376 # v1.15.2
        with:
          install_only: true
      - run: sudo env "PATH=$PATH" "JAVA_HOME=$JAVA_HOME" .ci/run packages
      - name: Check that the tag matches the version in pom.xml
        if: github.ref_type == 'tag'
        run: ls "target/packages/neurocache_${GITHUB_REF_NAME#v}_${{ matrix.arch }}.deb"
      - uses: actions/upload-artifact@v7
        with:
          name: packages-${{ matrix.arch }}
          path: target/packages/neurocache*
      - if: failure()
        run: sudo sh -c 'tail -v -n 200 target/packages-test/*/*.log'

  # A tag can point to a commit that CI has never tested.
  test:
    if: github.ref_type == 'tag'
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
      - uses: actions/setup-node@v7
        with:
          node-version: "26"
      - uses: mamba-org/setup-micromamba@f457c30a868e4760d3a6fcea5f25dc655b8edf39 # v3.2.1
        with:
          init-shell: none
      - run: .ci/run
      - run: .ci/run integration

  # This job has permission to publish, so it runs no third-party actions. The runner provides Helm.
  release:
    if: github.ref_type == 'tag'
    needs: [build, test]
    runs-on: ubuntu-24.04
    permissions:
      contents: write
      id-token: write
      attestations: write
      packages: read
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/download-artifact@v8
        with:
          pattern: packages-*
      # Copy the two artifacts one after the other, because both contain the Helm chart.
      - run: mkdir release && cp packages-arm64/* release && cp packages-amd64/* release
      - name: Write the image's name into the chart and the release notes
        env:
          GH_TOKEN: ${{ github.token }}
          REGISTRY: ${{ vars.REGISTRY }}
        # Ask GitHub for the address of its registry, unless the repository variable REGISTRY specifies it.
        run: |
          registry=${REGISTRY:-$(gh api "$GITHUB_API_URL/packages/container-registry-url" --jq '.url | split("/")[2]')}
          .ci/publish --no-push release "$registry/${GITHUB_REPOSITORY,,}" >notes.md
      - run: cd release && sha256sum neurocache* >SHA256SUMS
      - uses: actions/attest@v4
        with:
          subject-checksums: release/SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" --draft --verify-tag --title "$GITHUB_REF_NAME" --notes-file notes.md release/*
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
