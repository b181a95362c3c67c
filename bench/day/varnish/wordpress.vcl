sub bypass_private_requests {
    if (req.url ~ "^/(wp-admin|wp-json|wp-\w+\.php|cart|checkout|my-account)|[?&](preview|add-to-cart|wc-ajax)="
        || req.http.Cookie ~ "wordpress_logged_in|wp-postpass|comment_author|woocommerce_") {
        return (pass);
    }
}

sub vcl_backend_response {
    # Polylang sets its cookie on every page, although the URL already determines the language.
    if (!bereq.uncacheable) {
        unset beresp.http.Set-Cookie;
    }
}
