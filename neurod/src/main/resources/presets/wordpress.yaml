application: WordPress
summary: >-
  Pages without a lifetime are cached for 2 minutes for anonymous visitors. Carts, previews and
  admin pages bypass the cache. Edits purge the pages.
recognize:
  - headers: { Link: '>; rel="https://api\.w\.org/"' }
  - headers: { X-Redirect-By: '^WordPress' }
  - tag: '^<meta name="generator" content="WordPress'
  - tag: '^<link rel="https://api\.w\.org/"'

# WordPress does not specify a lifetime. Two minutes is also the default in Varnish.
default-ttl: 2m
# These visitors have signed in, entered a page's password, left a comment or filled a cart.
login-cookies:
  - "{wordpress_{[0-9a-f],logged_in,sec,rec}*,wp-{post,reset}pass*,comment_author*}"
  - "{PHPSESSID,{wp_woocommerce,edd}_session_*,{woocommerce,edd}_*cart*}"
routes:
  # Plugins such as ActivityPub serve other formats at the URL of a post, often without Vary.
  - { header: "Accept=*{json,markdown}*", key-headers: [Accept] }
  - path:
      - "**/{wp-admin/**,wp-{login,signup,activate,cron,mail}.php,xmlrpc.php}"
      - "{cart,checkout,my-account,wc-api,login,logout,register,lost-password}/**"
    cache: off
  - query: "{preview,nocache,add-to-cart,wc-ajax,wc-api,edd_action}"
    cache: off

# Each entry requires a response that WordPress sends only to a signed-in user.
purge-after:
  # The block editor uses the REST API, which sends an Expires date in 1984 only to signed-in users
  # and with errors. The _envelope parameter is excluded because it makes errors return status 200.
  # "Allow: GET" means that the user may not edit. Autosaves and editor preferences are excluded
  # because they do not change the site.
  - path: "{,*/}wp-json/{wp/v2/**,wc/v3/products**,batch/v1}"
    status: [200, 201, 207]
    response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"]
    unless:
      path: ["**/{autosaves,users/me,block-renderer,widget-types}{,/**}", "wp-*.php/**"]
      query: "{rest_route,wc-ajax,_envelope}"
      response-header: Allow=GET
  - path: "{,*/}{,index.php}"
    query: "rest_route=/{wp/v2/*,wc/v3/products*,batch/v1}"
    status: [200, 201, 207]
    response-header: ["Expires=*1984*", "Content-Type=application/json*", "X-Robots-Tag=*noindex*"]
    unless:
      path: "**.php/**"
      query: ["rest_route=*/{autosaves,users/me,block-renderer,widget-types}{,/*}", wc-ajax, _envelope]
      response-header: Allow=GET
  # Classic forms and links such as Trash redirect to a page that reports the result.
  - path: "{,*/}wp-admin/{post,edit*,upload,comment,options*,themes,plugins,widgets}.php"
    method: [GET, POST]
    status: 302
    response-header: "Location=*[?&]{message,{,settings-}updated,deleted,{,un}{trashed,approved,spammed},activated,{,de}activate{,-multi}}=*"
    unless: { path: "**.php/**", response-header: "Location=*{wp-login.php,redirect_to=}*" }
  - path: wp-admin/comment.php
    status: 302
    response-header: "Location=*#comment-*"
    unless: { response-header: "Location=*{wp-login.php,redirect_to=}*" }
  - { path: wp-admin/nav-menus.php, form: action=update, status: 200, response-header: "Expires=*1984*" }
  # Guests get status 400 for these actions, which come from Quick Edit, the Customizer, the media
  # library and similar screens.
  - path: wp-admin/admin-ajax.php
    form:
      - "action={inline-save{,-tax},{dim,delete,edit,replyto}-comment,delete-{post,tag},trash-post}"
      - "action={customize_save,save-widget,update-{plugin,theme}}"
    status: 200
    response-header: X-Robots-Tag=noindex
    unless: { query: action }
