application: MediaWiki
summary: >-
  Articles are cached for anonymous visitors for as long as MediaWiki allows. Scripts and styles are
  cached for everyone.
advice: >-
  MediaWiki forbids caching until you set $wgUseCdn = true in LocalSettings.php. Also list this
  node's address and port in $wgCdnServers, so that edits purge the cache.
recognize:
  - tag: '^<meta name="generator" content="MediaWiki '

# MediaWiki marks its pages as varying on all cookies, although only those below matter.
login-cookies:
  # The names of the session cookies start with the name of the wiki's database.
  - "*{_session,Token,UserID,LoggedOut}"
  # These visitors have just saved an edit, or have chosen HTTPS or the mobile view.
  - "{UseCDNCache,forceHTTPS,mf_useformat,stopMobileRedirect}"
key-cookies: "*language"
routes:
  # This script serves styles and scripts. It takes the language from the URL and has no sessions.
  - { path: "{,w/,mediawiki/}load.php", lift: key-cookies }
