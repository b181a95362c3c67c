application: Next.js
summary: >-
  Static pages are cached for 10 seconds for anonymous visitors, and served for 20 more while they
  are refreshed. /_next/static/ is cached for everyone. The node polls the home page, and purges the
  pages after a deployment.
recognize:
  - headers: { X-Powered-By: '^Next\.js' }
  - headers: { X-Nextjs-Cache: '.' }
  - headers: { Vary: '(?i)\bnext-router-state-tree\b' }
  - tag: '^<script src="/_next/static/'

# Requesting a static page has no side effects.
check-hits: on
# Attackers have used these internal headers to skip middleware and to poison caches.
request-headers:
  { X-Middleware-Subrequest: "", X-Now-Route-Matches: "", X-Matched-Path: "",
    X-Invoke-Status: "", X-Invoke-Path: "", X-Invoke-Query: "", X-Invoke-Error: "" }
# Nothing in a response shows reliably that revalidatePath or revalidateTag has replaced a page, so
# the node must revalidate. Next.js answers from its own cache, usually with status 304.
max-ttl: 10s
stale-while-revalidate: 20s
routes:
  - { path: "_next/{static/**,image}", max-ttl: 365d }
  # Resized images have no file extension, but do not depend on the language either.
  - { path: _next/image, lift: key-cookies }
  # Next.js checks the _rsc parameter against this header, but does not list it in Vary.
  - { header: RSC, key-headers: [Next-Url] }
  - { header: X-Middleware-Prefetch, cache: off }

# A server action may have replaced any page. It says so in a header, unless its form was submitted
# without JavaScript.
purge-after:
  - { path: "**", status: [200, 303], response-header: "X-Action-Revalidated=*1*", then: expire-soon }
  - path: "**"
    header: "Content-Type=multipart/form-data*"
    status: 200
    response-header: "Content-Type=text/html*"
    then: expire-soon

# Every page contains the build ID, which the App Router has called "b" since Next.js 15.
purge-on-build:
  # No page is served for longer than this anyway.
  every: 30s
  body: ['"buildId\\?":\\?"[\w.-]+', ',\\"b\\":\\"[\w.-]+\\"(,\\"[a-zA-Z]\\":|}\\n)']
