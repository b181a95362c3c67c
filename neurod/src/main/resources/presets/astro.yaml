application: Astro
summary: >-
  Prerendered pages and pages without a lifetime are cached for 10 seconds for anonymous visitors.
  Actions and server islands bypass the cache. The node polls the home page, and purges the pages
  after a deployment.
# The development server, whose pages must not be cached, adds Vite's script to every page.
recognize:
  - tag: '^<meta name="generator" content="Astro v'
    unless-tag: '/@vite/client|data-vite-dev-id'
  - tag: '^<(link|script) [^>]*(href|src)="/_astro/'

# Astro's Node.js server sends "public, max-age=0" with prerendered pages, and no lifetime with
# pages that it renders on demand.
default-ttl: 10s
ignore-cache-control: zero-max-age
# Pages that are rendered on demand change without a purge, so they must not be served stale.
stale-while-revalidate: off
# Each application chooses its own logins, so all cookies count. This one counts even if the operator
# sets pass-cookies.
pass-cookies: astro-session
routes:
  # Astro does not add Vary when a page chooses its format based on the Accept header.
  - { header: "Accept=*{json,markdown}*", key-headers: [Accept] }
  - { path: "{_actions,_server-islands}/**", cache: off }

# Astro has no build ID. A prerendered page gets a new ETag with each build, and the names of
# scripts and stylesheets contain a hash of their content.
purge-on-build: { response-header: ETag, body: '<(link|script) [^<>]*"/_astro/[^"]+\.(css|js)' }
