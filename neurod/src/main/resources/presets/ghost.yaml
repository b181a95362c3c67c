application: Ghost
summary: >-
  Public pages are cached for 2 minutes for anonymous visitors. Previews and admin pages bypass the
  cache. Edits purge the affected pages.
recognize:
  - tag: '^<meta name="generator" content="Ghost \d'

# By default, Ghost sends "public, max-age=0" with its public pages.
default-ttl: 2m
ignore-cache-control: zero-max-age
login-cookies: "ghost-*"
routes:
  # Previews are under /p, and the links under /r count clicks in newsletters.
  - { path: "{ghost,members,p,r,email,private,unsubscribe}/**", cache: off }
  # Anyone can replace a page's logo and description with this header, which Ghost omits from Vary.
  - { header: X-Ghost-Preview, cache: off }
