application: Ghost
summary: >-
  Public pages are cached for 10 minutes for anonymous visitors. Previews and admin pages bypass the
  cache. Edits expire the pages.
recognize:
  - tag: '^<meta name="generator" content="Ghost \d'

# By default, Ghost sends "public, max-age=0" with its public pages.
default-ttl: 10m
# Requesting a cacheable page has no side effects.
prefetch: on
check-hits: on
ignore-cache-control: zero-max-age
login-cookies: "ghost-*"
routes:
  # Previews are under /p, and the links under /r count clicks in newsletters.
  - { path: "{ghost,members,p,r,email,private,unsubscribe}/**", cache: off }
  # Anyone can replace a page's logo and description with this header, which Ghost omits from Vary.
  - { header: X-Ghost-Preview, cache: off }

# Ghost announces each edit that affects the whole site, but not whether it took something down.
purge-after:
  - path: "{,*/}ghost/api/**"
    status: [200, 201, 204]
    response-header: 'X-Cache-Invalidate=/\*'
    then: purge-pages
    cases:
      - { path: "**/themes/**", then: purge-site }
      # A private site also protects its files.
      - { path: "**/settings{,/}", body: "settings.key={is_private,password}", then: purge-site }
      - { method: DELETE, then: purge-pages }
      - body:
          - "{posts,pages}.status={draft,scheduled,sent}"
          - "{posts,pages}.visibility={members,paid,tiers,filter}"
          - "{posts,pages}.{lexical,mobiledoc,html}=*{paywall,members-only}*"
          - tags.visibility=internal
          - bulk.action
        then: purge-pages
      - { path: "**/{posts,pages,tags,settings,custom_theme_settings}{,/**}", then: expire }
