application: WordPress
summary: >-
  Pages without a lifetime are cached for 10 minutes for anonymous visitors. Carts, previews and
  admin pages bypass the cache. Edits expire the pages.
recognize:
  - headers: { Link: '>; rel="https://api\.w\.org/"' }
  - headers: { X-Redirect-By: '^WordPress' }
  - tag: '^<meta name="generator" content="WordPress'
  - tag: '^<link rel="https://api\.w\.org/"'

# WordPress does not specify a lifetime. Edits expire the pages, so this one only limits the delay
# of other changes, such as a scheduled post.
default-ttl: 10m
# Requesting a cacheable page has no side effects.
prefetch: on
check-hits: on
# These visitors have signed in, entered a page's password, left a comment or filled a cart.
login-cookies:
  - "{wordpress_{[0-9a-f],logged_in,sec,rec}*,wp-{post,reset}pass*,comment_author*}"
  - "{PHPSESSID,{wp_woocommerce,edd}_session_*,{woocommerce,edd}_*cart*}"
# Polylang sets its language cookie on the first page that each visitor opens.
set-cookie: store-language
routes:
  # Plugins such as ActivityPub serve other formats at the URL of a post, often without Vary.
  - { header: "Accept=*{json,markdown}*", key-headers: [Accept] }
  - path:
      - "**/{wp-admin/**,wp-{login,signup,activate,cron,mail}.php,xmlrpc.php}"
      - "{cart,checkout,my-account,wc-api,login,logout,register,lost-password}/**"
    cache: off
  - query: "{preview,nocache,add-to-cart,wc-ajax,wc-api,edd_action}"
    cache: off

# A response may remove copies only if WordPress sends it to editors alone.
purge-after:
  # The block editor uses the REST API, which sends an Expires date in 1984 only to signed-in users
  # and with errors. The _envelope parameter is excluded because it makes errors return status 200.
  # "Allow: GET" means that the user may not edit. Autosaves and previews do not change the site,
  # and subscribers can write to users and comments.
  - path: "{,*/}wp-json/{wp/v2/**,wc/v3/products**}"
    status: [200, 201]
    response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"]
    unless:
      path: ["**/{autosaves,users,comments,block-renderer,widget-types}**", "wp-*.php/**"]
      query: ["{rest_route,wc-ajax,_envelope}", "_method={GET,HEAD,OPTIONS}"]
      header: "X-HTTP-Method-Override={GET,HEAD,OPTIONS}"
      response-header: Allow=GET
    then: expire
    cases:
      - { status: 201, then: expire }
      # A form can replace the route in the URL with one that a subscriber may use.
      - { header: "Content-Type=*form*", body: rest_route, then: expire }
      - { path: "**/media/**", method: DELETE, then: purge-site }
      - { path: "**/plugins/**", then: purge-site }
      - { method: DELETE, then: purge-pages }
      - { query: "{status,password}", then: purge-pages }
      - { body: ["{,post_}password=?*", "{delete,update.status}"], then: purge-pages }
      - { body: status, unless: { body: status=publish }, then: purge-pages }
  # Sites without pretty permalinks name the route in the query.
  - path: "{,*/}{,index.php}"
    query: "rest_route=/{wp/v2/*,wc/v3/products*}"
    status: [200, 201]
    response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"]
    unless:
      path: "**.php/?**"
      query:
        - "rest_route=*/{autosaves,users,comments,block-renderer,widget-types}*"
        - "{wc-ajax,_envelope}"
        - "_method={GET,HEAD,OPTIONS}"
      header: "X-HTTP-Method-Override={GET,HEAD,OPTIONS}"
      response-header: Allow=GET
    then: expire
    cases:
      - { status: 201, then: expire }
      - { header: "Content-Type=*form*", body: rest_route, then: expire }
      - { query: "rest_route=*/media/*", method: DELETE, then: purge-site }
      - { query: "rest_route=*/plugins/*", then: purge-site }
      - { method: DELETE, then: purge-pages }
      - { query: "{status,password}", then: purge-pages }
      - { body: ["{,post_}password=?*", "{delete,update.status}"], then: purge-pages }
      - { body: status, unless: { body: status=publish }, then: purge-pages }
  # A batch has status 207 even if all of its requests were refused, so only its body is evidence.
  - path: "{,*/}{,index.php,wp-json/batch/v1{,/}}"
    body: "requests.path=/{wp/v2,wc/v3}/*"
    status: 207
    response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"]
    response-body: responses.status=20?
    unless: { query: requests, header: "Content-Type=*form*", body: "requests.path=*/users*" }
    then: expire
    cases:
      - body:
          - requests.method=DELETE
          - "requests.path=*{status,password}=*"
          - "requests.body.status={draft,pending,private,future,trash}"
          - requests.body.password=?*
        then: purge-pages
  - path: "{,*/}{,index.php,wp-json/batch/v1{,/}}"
    status: 207
    response-header: Expires=*1984*
    then: nothing
    cases: [{ body: "requests.path=/{wp/v2,wc/v3}/*", then: expire-soon }]

  # Classic forms and links such as Trash redirect to a page that reports the result.
  - path: "{,*/}wp-admin/{post,edit*,upload,comment,options*,themes,plugins,widgets}.php"
    method: [GET, POST]
    status: 302
    response-header: "Location=*[?&]{message,{,settings-}updated,deleted,{,un}{trashed,approved,spammed},activated,{,de}activate{,-multi}}=*"
    unless:
      path: "**.php/?**"
      # On any URL, these WooCommerce actions redirect to an address that the visitor chooses.
      query: "{{remove,undo}_item,cancel_order,add-to-cart,wc-ajax}"
      response-header: "Location=*{wp-login.php,redirect_to=}*"
    then: purge-pages
    cases:
      # Any plugin may redirect like that, but WordPress adds Referrer-Policy only after it has
      # checked the login.
      - { response-header: X-Redirect-By, unless: { response-header: Referrer-Policy }, then: expire }
      - { path: "**/{upload,themes,plugins}.php", then: purge-site }
      - { path: "**/post.php", response-header: "Location=*[?&]deleted=*", then: purge-site }
      - { response-header: "Location=*[?&]{{trashed,deleted}=*,message={8,9,10}}", then: purge-pages }
      # The block editor submits the forms of plugins after it has saved a post.
      - { query: meta-box-loader, then: expire }
      - { body: ["post_password=?*", "visibility={private,password}"], then: purge-pages }
      - { body: [post_status=publish, "option_page={general,writing,discussion,media}"], then: expire }
      - { query: "_status={-1,publish}", response-header: "Location=*[?&]updated=*", then: expire }
      - { path: "**/{comment,edit-comments,widgets}.php", then: expire }
  - path: "{,*/}wp-admin/comment.php"
    status: 302
    response-header: "Location=*#comment-*"
    unless: { path: "**.php/?**", response-header: "Location=*{wp-login.php,redirect_to=}*" }
    then: expire
  - { path: wp-admin/nav-menus.php, body: action=update, status: 200, response-header: "Expires=*1984*", then: expire }
  - path: wp-admin/update{,-core}.php
    method: [GET, POST]
    query: "action={{upgrade,upload}-{plugin,theme},update-selected{,-themes},do-core-{upgrade,reinstall}}"
    status: 200
    response-header: Expires=*1984*
    unless: { body: action }
    then: purge-site
  # Anonymous visitors get status 400 for these actions, which come from Quick Edit, the Customizer,
  # the media library and similar screens. Subscribers get 403 for those that remove anything.
  - path: "{,*/}wp-admin/admin-ajax.php"
    body:
      - "action={inline-save{,-tax},{dim,delete,edit,replyto}-comment,customize_save,save-widget}"
      - "action={delete-{page,tag},trash-post}"
      - "action={delete-post,{update,delete}-{plugin,theme}}"
    status: 200
    response-header: X-Robots-Tag=noindex
    unless: { path: "**.php/?**", query: "{action,wc-ajax}" }
    then: purge-pages
    cases:
      - { body: "action={delete-post,*-plugin,*-theme}", then: purge-site }
      - { body: "action={*-tax,*-comment,customize_save,save-widget}", then: expire }
      - { body: _status=publish, unless: { body: [keep_private, "post_password=?*"] }, then: expire }

  # WooCommerce shows its settings again after saving them. One of the tabs can close the shop.
  - path: "{,*/}wp-admin/admin.php"
    query: page=wc-settings
    status: 200
    response-header: Expires=*1984*
    unless: { path: "**.php/?**", query: wc-ajax }
    then: expire
    cases: [{ query: tab=site-visibility, then: purge-pages }]
  - path: "{,*/}wp-json/{wc/v3/{settings,taxes,shipping}**,wc-admin/options,wp/v2/comments/?*}"
    status: [200, 201]
    response-header: Expires=*1984*
    then: expire-soon
  # Orders change the stock that pages show, and anyone can place one.
  - path: "{,*/}wp-json/wc/{store{,/v1}/checkout,v3/orders}{,/**}"
    status: [200, 201]
    unless: { query: __experimental_calc_totals }
    then: expire-soon
  - query: [wc-ajax=checkout, "rest_route=/wc/{store{,/v1}/checkout,v3/{orders,settings}}*"]
    status: [200, 201]
    unless: { query: __experimental_calc_totals }
    then: expire-soon
  - status: 302
    response-header: "Location=*{key=wc_order_,page=wc-orders}*"
    then: expire-soon
