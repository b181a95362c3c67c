application: Any application
summary: >-
  Pages are cached for visitors without a session, even if they are marked private or set a cookie.
  By default, they are fresh for a minute, and are served for up to an hour while they are refreshed.
  Pages with a form or a query, or that differ between guests, pass through.
  A signed-in visitor's write expires the pages.

sharing: guest-pages
# The lifetime is short, because changes that do not pass through the node expire nothing.
default-ttl: 1m
stale-while-revalidate: 59m
# Requesting a page of an unknown application may have side effects.
prefetch: off
routes:
  # Many applications translate their pages without sending Vary. The node's own request names no
  # language, which usually gets English.
  - { header: "Accept-Language={[a-df-z],e[a-mo-z]}*", key-headers: [Accept-Language] }
  # These pages usually need their cookies, even if a script builds the form.
  - path: "{,**/}{log,sign}{,-,_}{in,on,out,up}{,.php,.html}"
    cache: off
  - path: "{,*/}{register,cart,basket,checkout}{,.php}"
    cache: off

purge-after:
  # Git uses POST to fetch, and Socket.IO uses it to keep a connection alive.
  - status: [200, 201, 202, 204, 205, 302, 303]
    unless: { path: ["**/git-upload-pack", "socket.io/**"] }
    then: expire-for-guests
