# The configuration that all sites share. In each site's file, bypass_private_requests passes the requests that must
# not use the cache, and set_page_lifetime prepares a page for storing. Varnish's built-in rules run after these, and
# do not store private responses or responses that set a cookie.
vcl 4.1;

backend origin {
    .host = "127.0.0.1";
    .port = "3000";
}

acl purgers {
    "127.0.0.1";
}

include "./site.vcl";

sub vcl_recv {
    if (req.method == "PURGE" && client.ip ~ purgers) {
        return (purge);
    }
    if (req.method != "GET" && req.method != "HEAD") {
        return (pass);
    }
    unset req.http.X-File;
    if (req.url ~ "^[^?]*\.(css|js|png|jpg|gif|webp|svg|ico|woff2?|zip)(\?|$)") {
        set req.http.X-File = "1";
    } else {
        call bypass_private_requests;
    }
    unset req.http.Cookie;
    set req.url = regsub(req.url, "\?((utm_\w+|gclid|fbclid)=[^&]*&?)+$", "");

    # An expired copy is served for the default ten seconds while it is refreshed, or for a day after an error.
    if (req.restarts == 0) {
        set req.grace = 10s;
    } else {
        set req.grace = 1d;
    }
}

sub vcl_backend_response {
    if (beresp.http.Content-Type ~ "text|javascript|json|svg") {
        set beresp.do_gzip = true;
    }
    if (bereq.uncacheable) {
        return (deliver);
    }
    # Abandoning the fetch keeps the expired copy, and leads to vcl_synth with status 503.
    if (beresp.status >= 500 || beresp.status == 429) {
        return (abandon);
    }
    set beresp.grace = 1d;
    if (!bereq.http.X-File) {
        if (beresp.status == 200 || beresp.status == 301 || beresp.status == 308 || beresp.status == 404) {
            call set_page_lifetime;
        }
    } else if (beresp.status == 200 && !beresp.http.Cache-Control) {
        set beresp.ttl = 1d;
    }
}

sub vcl_backend_error {
    if (!bereq.uncacheable) {
        return (abandon);
    }
}

sub vcl_synth {
    if (resp.status == 503 && req.restarts == 0) {
        return (restart);
    }
}

sub vcl_miss {
    # There is no expired copy, and the origin has just failed, so a second request would be pointless.
    if (req.restarts > 0) {
        return (synth(503));
    }
}

sub vcl_deliver {
    if (obj.hits > 0 && req.restarts == 0) {
        set resp.http.Cache-Status = "Varnish; hit";
    } else {
        set resp.http.Cache-Status = "Varnish; fwd=miss";
    }
}
