application: Ghost
summary: >-
  Public pages are cached for an hour for anonymous visitors, and served for 9 more while they are
  refreshed. Previews and admin pages bypass the cache. Edits expire the pages.
recognize:
  - tag: '^<meta name="generator" content="Ghost \d'
# A page that lacks this tag probably comes from a firewall.
marks-pages: on

# By default, Ghost sends "public, max-age=0" with its public pages.
default-ttl: 1h
stale-while-revalidate: 9h
# Requesting a cacheable page has no side effects.
prefetch: warm
check-hits: on
ignore-cache-control: zero-max-age
login-cookies: "ghost-*"
routes:
  # Previews are under /p, and the links under /r count clicks in newsletters.
  - { path: "{ghost,members,p,r,email,private,unsubscribe}/**", cache: off }
  # Anyone can replace a page's logo and description with this header, which Ghost omits from Vary.
  - { header: X-Ghost-Preview, cache: off }

# Ghost keeps the sitemap in memory, and dates it anew after every change to the site.
purge-on-build: { path: /sitemap.xml, response-header: ETag, then: expire }

# Ghost announces every edit as a change to the whole site, but only a theme or a setting affects the
# files. A private site protects them, for example.
purge-after:
  - path: "{,*/}ghost/api/**/{themes,settings}{,/**}"
    status: [200, 201, 204]
    response-header: 'X-Cache-Invalidate=/\*'
    then: expire-site
  - path: "{,*/}ghost/api/**"
    status: [200, 201, 204]
    response-header: 'X-Cache-Invalidate=/\*'
