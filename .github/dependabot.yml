# Proposes dependency updates. Minor and patch updates share one pull request per ecosystem, while each major
# update gets its own.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: { interval: weekly }
    # pom.xml gives the reasons for these pins.
    ignore:
      - dependency-name: "net.jqwik:*"
      - dependency-name: "com.microsoft.onnxruntime:*"
      - dependency-name: "ai.djl*"
      - dependency-name: "tech.kwik:kwik"
      - dependency-name: "org.junit:*"
        update-types: ["version-update:semver-major"]
    groups:
      # Netty is updated separately, because each update requires a review of docs/internals/workarounds.md.
      netty:
        patterns: ["io.netty*"]
      java:
        exclude-patterns: ["io.netty*"]
        update-types: [minor, patch]
  - package-ecosystem: npm
    directories: [/web, /bench/day/recorder, "/neurod/acceptance/applications/sites/*"]
    schedule: { interval: weekly }
    groups:
      npm:
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions:
        update-types: [minor, patch]
