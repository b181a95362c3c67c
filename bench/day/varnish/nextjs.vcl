sub bypass_private_requests {
    if (req.url ~ "^/(login|members|account|upload|edit|orders)"
        || req.http.Cookie ~ "(^|; )(member|customer)=") {
        return (pass);
    }
}

sub set_page_lifetime {
    # Next.js gives its pages a lifetime of a year, and does not announce edits.
    set beresp.ttl = 10s;
}
