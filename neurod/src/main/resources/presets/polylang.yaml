application: WordPress with Polylang
summary: >-
  The rules for WordPress apply. Each language has its own URLs, so one copy of a page serves
  visitors with any language cookie.
recognize:
  - headers: { Set-Cookie: '^pll_language=' }
    tag: '^<link rel="alternate" href="[^"]+" hreflang='
