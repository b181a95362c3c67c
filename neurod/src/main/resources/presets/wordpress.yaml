application: WordPress
summary: >-
  Pages without a lifetime are cached for an hour for anonymous visitors, and served for 9 more while
  they are refreshed. Carts, previews and admin pages bypass the cache. Edits expire the pages.
recognize:
  - headers: { Link: '>; rel="https://api\.w\.org/"' }
  - headers: { X-Redirect-By: '^WordPress' }
  - tag: '^<meta name="generator" content="WordPress'
  - tag: '^<link rel="https://api\.w\.org/"'
# A page that matches none of these signatures probably comes from a firewall.
marks-pages: on

# WordPress does not specify a lifetime. Edits expire the pages, so these only limit the delay of other
# changes. The window always ends after ten hours, because the nonces in forms expire after twelve.
default-ttl: 1h
stale-while-revalidate: 9h
# Requesting a cacheable page has no side effects.
prefetch: warm
prefetch-query: [p, page_id]
check-hits: on
# These visitors have signed in, entered a page's password, left a comment or filled a cart.
login-cookies:
  - "{wordpress_{[0-9a-f],logged_in,sec,rec}*,wp-{post,reset}pass*,comment_author*}"
  - "{PHPSESSID,{wp_woocommerce,edd}_session_*,{woocommerce,edd}_*cart*}"
# Polylang sets its language cookie on the first page that each visitor opens.
set-cookie: store-language
show-maintenance: on
routes:
  # Plugins such as ActivityPub serve other formats at the URL of a post, often without Vary.
  - { header: "Accept=*{json,markdown}*", key-headers: [Accept] }
  - path:
      - "**/{wp-admin/**,wp-{login,signup,activate,cron,mail}.php,xmlrpc.php}"
      - "{cart,checkout,my-account,wc-api,login,logout,register,lost-password}/**"
    cache: off
  - query: "{preview,nocache,add-to-cart,wc-ajax,wc-api,edd_action}"
    cache: off

purge-on-build:
  # The feed's ETag changes with any public post, page or product, and its body also reveals a recent
  # post that was trashed. The other paths are for sites without pretty permalinks or without feeds.
  - path: [/feed/, "/?feed=rss2", "/?rest_route=/wp/v2/posts&orderby=modified&per_page=1&_fields=modified_gmt"]
    response-header: [ETag, X-WP-Total]
    body: ['<(guid|lastBuildDate)\b[^<]*', '"modified_gmt":"[^"]*']
    then: expire
  # A search without a term counts all public posts, pages and products, which reveals an older one
  # that was withdrawn.
  - { path: "/?rest_route=/wp/v2/search&per_page=1&_fields=id", response-header: X-WP-Total, every: 10m,
      then: expire }

# An entry that says expire-site may match only responses that editors alone can get.
purge-after:
  # The REST API sends an Expires date in 1984 only to signed-in users and with errors, which
  # _envelope turns into status 200. A form could replace the route with one for subscribers.
  - { path: "{,*/}wp-json/wp/v2/{media,plugins}/?**", method: DELETE, status: 200, then: expire-site,
      response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"],
      unless: { path: "wp-*.php/**", query: ["{rest_route,wc-ajax,_envelope}", "_method={GET,HEAD,OPTIONS}"],
                header: ["X-HTTP-Method-Override={GET,HEAD,OPTIONS}", "Content-Type=*form*"] } }
  # Autosaves and previews change nothing, and subscribers can write to users and comments.
  - path: "{,*/}wp-json/{wp/v2/**,wc/v3/products**}"
    status: [200, 201]
    response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"]
    unless:
      path: ["**/{autosaves,users,comments,block-renderer,widget-types}**", "wp-*.php/**"]
      query: ["{rest_route,wc-ajax,_envelope}", "_method={GET,HEAD,OPTIONS}"]
      header: "X-HTTP-Method-Override={GET,HEAD,OPTIONS}"
      response-header: Allow=GET
  # Sites without pretty permalinks name the route in the query.
  - path: "{,*/}{,index.php}"
    query: "rest_route=/{wp/v2/*,wc/v3/products*}"
    status: [200, 201]
    response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"]
    unless:
      path: "**.php/?**"
      query: ["rest_route=*/{autosaves,users,comments,block-renderer,widget-types}*",
              "{wc-ajax,_envelope}", "_method={GET,HEAD,OPTIONS}"]
      header: "X-HTTP-Method-Override={GET,HEAD,OPTIONS}"
      response-header: Allow=GET

  # Admin pages redirect to a page that reports the result. They get Referrer-Policy only after the
  # login has been checked. On any URL, some WooCommerce actions redirect to wherever they are told.
  - { path: "{,*/}wp-admin/{post,upload,themes,plugins}.php", method: [GET, POST], status: 302, then: expire-site,
      response-header: [Referrer-Policy, "Location=*[?&]{deleted,activated,{,de}activate{,-multi}}=*"],
      unless: { path: "**.php/?**", query: "{{remove,undo}_item,cancel_order,add-to-cart,wc-ajax}",
                response-header: "Location=*{wp-login.php,redirect_to=}*" } }
  - path: "{,*/}wp-admin/{post,edit*,upload,comment,options*,themes,plugins,widgets}.php"
    method: [GET, POST]
    status: 302
    response-header: ["Location=*[?&]{message,{,settings-}updated,deleted,activated,{,de}activate{,-multi}}=*",
                      "Location=*{[?&]{,un}{trashed,approved,spammed}=,#comment-}*"]
    unless:
      path: "**.php/?**"
      query: "{{remove,undo}_item,cancel_order,add-to-cart,wc-ajax}"
      response-header: "Location=*{wp-login.php,redirect_to=}*"
  - { path: wp-admin/nav-menus.php, status: 200, response-header: "Expires=*1984*" }
  - { path: "{,*/}wp-admin/{admin,edit,options-general,themes,tools}.php", query: "page=?*", status: 200,
      response-header: "Expires=*1984*",
      unless: { path: "**.php/?**", query: wc-ajax, response-header: "Link=*api.w.org*" } }
  - { path: "wp-admin/update{,-core}.php", method: [GET, POST], unless: { body: action },
      query: "action={{upgrade,upload}-{plugin,theme},update-selected{,-themes},do-core-{upgrade,reinstall}}",
      status: 200, response-header: "Expires=*1984*", then: expire-site }
  # Strangers get status 400 for these actions, and subscribers get 403 for those that change files.
  - { path: "{,*/}wp-admin/admin-ajax.php", body: "action={delete-post,{update,delete}-{plugin,theme}}",
      status: 200, response-header: X-Robots-Tag=noindex, then: expire-site,
      unless: { path: "**.php/?**", query: "{action,wc-ajax}" } }
  - { path: "{,*/}wp-admin/admin-ajax.php", status: 200, response-header: X-Robots-Tag=noindex,
      body: ["action={inline-save{,-tax},{dim,delete,edit,replyto}-comment,customize_save,save-widget}",
             "action={delete-{page,tag},trash-post}"],
      unless: { path: "**.php/?**", query: "{action,wc-ajax}", body: customize_changeset_autosave } }

  # A batch has status 207 even if it was refused. Orders change the stock, and anyone can place one.
  - { path: "{,*/}wp-json/{batch/v1{,/},wc/v3/{settings,taxes,shipping}**,wc-admin/options,wp/v2/comments/?*}",
      status: [200, 201, 207], response-header: ["Expires=*1984*", "Content-Type=application/json*"],
      unless: { query: "{rest_route,wc-ajax,_envelope}" }, then: expire-soon }
  - { path: "{,*/}{,index.php}", query: "rest_route=/{batch/v1,wc/v3/settings}*",
      status: [200, 201, 207], response-header: ["Expires=*1984*", "Content-Type=application/json*"],
      unless: { query: "{wc-ajax,_envelope}" }, then: expire-soon }
  - { path: "{,*/}wp-json/wc/{store{,/v1}/checkout,v3/orders}{,/**}", status: [200, 201],
      unless: { query: __experimental_calc_totals }, then: refresh-soon }
  - { query: [wc-ajax=checkout, "rest_route=/wc/{store{,/v1}/checkout,v3/orders}*"],
      status: [200, 201], unless: { query: __experimental_calc_totals }, then: refresh-soon }
  - { status: 302, response-header: "Location=*{key=wc_order_,page=wc-orders}*", then: refresh-soon }

  # Any other write by a user of the admin pages may be an edit in a plugin, and so may a link with a
  # nonce. The exceptions are requests that only read, or that browsers and WordPress send on their own.
  # Beaver Builder replaces WordPress's Expires date with one in 1997.
  - header: ["Cookie=*wp-settings-time-*", "Referer=*/wp-admin/*", Authorization]
    status: [200, 201, 202, 204, 302, 303]
    response-header: "Expires=*19{84,97}*"
    unless:
      path: ["**/{wp-login.php,*autosave*,wp-sync/**,wc/store/**}", "**/wp/v2/{users,block-renderer,widget-types}**"]
      query: ["rest_route=*{autosave,/wp-sync/,/wc/store/,/wp/v2/{users,block-renderer,widget-types}}*",
              "{wc-ajax,_envelope,customize_changeset_uuid}", "_method={GET,HEAD,OPTIONS}",
              "action=*{heartbeat,autosave,dismiss}*"]
      header: ["X-HTTP-Method-Override={GET,HEAD,OPTIONS}", "User-Agent=WordPress/*"]
      body: ["action={*{heartbeat,autosave,dismiss}*,{query,parse,health-check}-*}",
             "action={wp-{remove-post-lock,link-ajax},closed-postboxes,hidden-columns,meta-box-order}",
             action=sample-permalink, '*=*"status":"autosave"*', customize_changeset_autosave, wp-preview=dopreview]
      response-header: "Location=*wp-login.php*"
    then: expire-sparingly
  - { path: "**/wp-admin/*.php", method: GET, query: "*nonce", cookie: "wp-settings-time-*", status: [302, 303],
      unless: { query: action=-1, response-header: "Location=*wp-login.php*" }, then: expire-sparingly }
  # Only editors can open these screens, so a stranger cannot forge a write with the same login cookie.
  # Subscribers get status 200 for post-quickdraft-save, in which they can hide markup but not the hyphens.
  - { path: "{,*/}wp-admin/{post,post-new,edit,upload,plugins,themes,options-general}.php", method: GET,
      cookie: "wordpress_logged_in_*", status: 200, response-header: [Referrer-Policy, "Expires=*1984*"],
      unless: { path: "**.php/?**", query: ["{wc-*,rest_route}", "action=*-*"],
                response-header: "Link=*api.w.org*" }, then: verify-editor }
