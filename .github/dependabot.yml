# Proposes dependency updates. Minor and patch updates share one pull request per ecosystem, while each major
# update gets its own.
version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule: { interval: weekly }
    groups:
      # Netty is updated separately, because each update requires a review of docs/internals/workarounds.md.
      netty:
        patterns: ["io.netty*"]
      java:
        exclude-patterns: ["io.netty*"]
        update-types: [minor, patch]
  - package-ecosystem: npm
    directories: [/web, /neurod/acceptance/applications/sites/apollo, /neurod/acceptance/applications/sites/astro, /neurod/acceptance/applications/sites/ipx, /neurod/acceptance/applications/sites/nextjs]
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
