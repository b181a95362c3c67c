# Where misses are fetched from: `bin/neurod --origins origins.yaml`. SIGHUP reloads this file. Websites on ports
# 80 and 443 take two lines (docs/guides/sites.md):
#   sites:
#     example.com: http://127.0.0.1:3000
# The routes below are for everything else. All that match apply; for each key, the first that has it counts.
# A pattern is a glob on the key: * matches within a path segment, ** across segments.
origins:
  # Both addresses are tried in turn. One whose health check fails is skipped until it recovers.
  - pattern: "img/**"
    origin: ["http://127.0.0.1:9001", "http://127.0.0.1:9002"]
    health: "/ping"
    # Freshness lifetime of responses that do not specify one.
    default-ttl: 10m
  # Applies only to requests for this host.
  - { pattern: "**", host: "docs.example", origin: "https://backend.example" }
  - { pattern: "**", origin: "http://127.0.0.1:9000" }
