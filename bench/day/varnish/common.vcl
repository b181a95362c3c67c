# The configuration that all sites share. In each site's file, bypass_private_requests passes the requests that must
# not use the cache. Varnish's built-in rules run after these, and do not store private responses or responses that set
# a cookie.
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
}

sub vcl_backend_response {
    if (beresp.http.Content-Type ~ "text|javascript|json|svg") {
        set beresp.do_gzip = true;
    }
    if (bereq.uncacheable) {
        return (deliver);
    }
    # A failed refresh must not replace the expired copy.
    if (bereq.is_bgfetch && (beresp.status >= 500 || beresp.status == 429)) {
        return (abandon);
    }
    # Edits are purged, so pages can be fresh for long. An expired copy is served while it is refreshed.
    set beresp.grace = 1d;
    if (bereq.http.X-File) {
        if (beresp.status == 200) {
            set beresp.ttl = 1d;
        }
    } else if (beresp.status == 200 || beresp.status == 301 || beresp.status == 308 || beresp.status == 404) {
        set beresp.ttl = 1h;
    }
}

sub vcl_backend_error {
    if (bereq.is_bgfetch) {
        return (abandon);
    }
}

sub vcl_deliver {
    if (obj.hits > 0) {
        set resp.http.Cache-Status = "Varnish; hit";
    } else {
        set resp.http.Cache-Status = "Varnish; fwd=miss";
    }
}
