# Runs the checks that are too slow to run on every change, each in its own job.
name: slow gates

on:
  schedule:
    - cron: "30 3 * * 1"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  gate:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: coverage, run: "./mvnw -B -ntp -Pfull,coverage verify" }
          - { name: bugs, run: "./mvnw -B -ntp -Pfull,bugs -DskipTests verify" }
          - { name: mutate, run: "./mvnw -B -ntp -Pmutate -DskipITs -pl slab,edge -am verify" }
          - { name: mutate-core, run: "./mvnw -B -ntp -Pmutate-core -pl raft/library -am -DskipTests test" }
          - { name: sbom, run: "./mvnw -B -ntp -Pfull,sbom -DskipTests package" }
          - { name: reproducible, run: ".ci/reproducible" }
    name: ${{ matrix.name }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: "25"
          cache: maven
      - run: ${{ matrix.run }}
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.name }}
          path: |
            **/target/site/jacoco/
            **/target/spotbugsXml.xml
            **/target/pit-reports/
            target/bom.*
          if-no-files-found: ignore
