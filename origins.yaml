# An example site configuration. Use it with `bin/neurod --origins origins.yaml`. The node reloads this file when it
# changes. See docs/guides/sites.md for an introduction.
sites:
  # The simplest site maps a host name to its origin server.
  docs.example: https://backend.example
  # The default site, "*", handles all other hosts.
  "*":
    origin: localhost:9000
    # Serve plain HTTP instead of redirecting it to HTTPS.
    http: serve
    # All matching routes apply to a request. If several set the same key, the first usually wins. In a path,
    # * matches within one segment and ** matches across segments.
    routes:
      # Balance requests across two servers. A server that is unreachable is skipped until it recovers.
      - path: "/img/**"
        origin: [localhost:9001, localhost:9002]
        # Once both servers are running, uncomment this line to check their health every five seconds.
        # health: /ping
        # Cache responses for 10 minutes unless the origin specifies a lifetime.
        default-ttl: 10m
# If you omit "listen", the sites are served on ports 80 and 443.
listen:
  - http: 127.0.0.1:8088
  - https: 127.0.0.1:8443
