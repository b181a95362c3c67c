application: Django
summary: >-
  Pages without a lifetime are cached for 10 seconds for anonymous visitors, unless they set a
  cookie, and served for 20 more while they are refreshed. Admin pages bypass the cache. Changes in
  the admin site expire the pages.
# Django does not identify itself. Other software may send the same security headers as Django's
# default middleware, so the first signature also requires a Python server.
recognize:
  - headers:
      Server: '^(?i)(WSGIServer|gunicorn|uvicorn|daphne|hypercorn|waitress|granian)'
      Referrer-Policy: '^same-origin'
      X-Content-Type-Options: '^nosniff'
      X-Frame-Options: '^(DENY|SAMEORIGIN)'
  - headers:
      Set-Cookie: '^csrftoken=[A-Za-z0-9]{32,64};'
      Vary: '\bCookie\b'

# The lifetime is short, because Django views often show live data without any caching headers.
default-ttl: 10s
# Changes made outside Django's admin do not trigger a purge, so no page may be older than
# half a minute.
stale-while-revalidate: 20s
# The usual list of tracking parameters includes pk_*, which in Django often means a primary key.
ignore-query: ["!pk_*", "pk_{campaign,kwd}"]
# If csrftoken were removed from a request, Django would replace it and so invalidate open forms.
login-cookies: "{sessionid,messages,csrftoken}"
routes:
  # Django does not add Vary when a view chooses its format based on the Accept header.
  - { header: "Accept=*{json,markdown}*", key-headers: [Accept] }
  - { path: "{admin,accounts}/**", cache: off }

# The admin site sets the messages cookie after a change, but not when it redirects to the login page.
purge-after:
  - path: "{,*/}admin/*/?**"
    status: 302
    response-header: "Set-Cookie=messages=*"
    unless: { response-header: ["Location=*[?&]next=*", "Set-Cookie=messages=*Max-Age=0*"] }
