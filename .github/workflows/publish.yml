# Pushes a release's container image and Helm chart to this repository's registry once a maintainer has
# published the draft that packages.yml created.
name: publish

on:
  release:
    types: [published]

permissions:
  contents: read
  packages: write

jobs:
  # This job has permission to publish, so it runs no third-party actions. The runner provides Helm and Buildah.
  push:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    env:
      GH_TOKEN: ${{ github.token }}
      GH_REPO: ${{ github.repository }}
      TAG: ${{ github.event.release.tag_name }}
      REGISTRY: ${{ vars.REGISTRY }}
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: gh release download "$TAG" --dir release
      - run: cd release && sha256sum --check SHA256SUMS
      - name: Push the image and the chart
        run: |
          registry=${REGISTRY:-$(gh api "$GITHUB_API_URL/packages/container-registry-url" --jq '.url | split("/")[2]')}
          buildah login --username "$GITHUB_ACTOR" --password-stdin "$registry" <<<"$GH_TOKEN"
          helm registry login --username "$GITHUB_ACTOR" --password-stdin "$registry" <<<"$GH_TOKEN"
          .ci/publish release "$registry/${GITHUB_REPOSITORY,,}"
