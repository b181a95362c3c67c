application: Drupal
summary: >-
  Pages are cached for anonymous visitors for as long as Drupal allows. Private files and admin
  pages bypass the cache. In Drupal 8 and later, edits expire the pages.
advice: >-
  Drupal forbids caching until you set "Browser and proxy cache maximum age" at
  /admin/config/development/performance.
recognize:
  - headers: { X-Generator: '^Drupal ' }
  - headers: { X-Drupal-Cache: '.' }
  - headers: { X-Drupal-Dynamic-Cache: '.' }

# Drupal marks its pages as varying on all cookies, although only session cookies matter.
login-cookies: "{SESS*,SSESS*,NO_CACHE}"
headers: { Cache-Tags: "", X-Cache-Tags: "", Purge-Cache-Tags: "" }
routes:
  # Drupal serves private files under /system/files.
  - path:
      - "{admin,user,flag,cron,system/files,**/ajax,**/ahah}/**"
      - "{,core/}{status,update,install,authorize,rebuild}.php"
    cache: off

# Drupal redirects with 303 after saving a form. Anonymous visitors get 403 on these paths, and a
# forged session cookie is replaced or deleted. Each path can start with a language code,
# such as de or pt-br.
purge-after:
  - path:
      - "{,??/,??-??/,zh-han?/}media/*/{edit,delete}"
      - "{,??/,??-??/,zh-han?/}admin/{modules,appearance,config/development}{,/**}"
    cookie: "{SESS*,SSESS*}"
    status: 303
    unless:
      response-header: ["Location=*/user/login*", "Set-Cookie={SESS,SSESS}*"]
    then: expire-site
  - path:
      - "{,??/,??-??/,zh-han?/}admin/**"
      - "{,??/,??-??/,zh-han?/}{node,media,block}/add/*"
      - "{,??/,??-??/,zh-han?/}{node,media,block,taxonomy/term}/*/{edit,delete,latest,layout}"
      - "{,??/,??-??/,zh-han?/}{node,media,block,taxonomy/term}/*/{revisions,translations}/**"
      - "{,??/,??-??/,zh-han?/}comment/*/delete"
    cookie: "{SESS*,SSESS*}"
    status: 303
    unless:
      response-header: ["Location=*/{user/login,node/preview}*", "Set-Cookie={SESS,SSESS}*"]
