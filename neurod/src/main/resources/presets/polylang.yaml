application: WordPress with Polylang
summary: >-
  Each language has its own URLs, so one copy of a page serves visitors with any language cookie.
recognize:
  - headers: { Set-Cookie: '^pll_language=' }
    tag: '^<html [^>]*lang='
