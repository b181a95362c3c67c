# Your websites: `bin/neurod --origins origins.yaml`. The node reloads this file when it changes.
# docs/guides/sites.md is the guide.
sites:
  # A host, and the server that has its pages.
  docs.example: https://backend.example
  # "*" is every other host.
  "*":
    origin: localhost:9000
    # Otherwise http is redirected to https.
    http: serve
    # All routes that match apply; for each key, the first that has it counts. In a path, * matches within a segment
    # and ** across segments.
    routes:
      # Both servers share the requests. One whose health check fails is skipped until it recovers.
      - path: "/img/**"
        origin: [localhost:9001, localhost:9002]
        health: /ping
        # The lifetime of responses that state none.
        default-ttl: 10m
# Without this, the sites are served on ports 80 and 443.
listen:
  - http: 127.0.0.1:8088
