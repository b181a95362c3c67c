sub bypass_private_requests {
    if (req.url ~ "^/(wp-admin|wp-json|wp-\w+\.php|cart|checkout|my-account)|[?&](preview|add-to-cart|wc-ajax)="
        || req.http.Cookie ~ "wordpress_logged_in|wp-postpass|comment_author|woocommerce_") {
        return (pass);
    }
}

sub set_page_lifetime {
    # Polylang sets its cookie on every page, although the URL already determines the language.
    unset beresp.http.Set-Cookie;
    set beresp.ttl = 10m;
}
