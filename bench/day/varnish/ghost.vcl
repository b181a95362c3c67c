sub bypass_private_requests {
    if (req.url ~ "^/(ghost|members|p|r|email|unsubscribe)/"
        || req.http.Cookie ~ "ghost-") {
        return (pass);
    }
}

sub set_page_lifetime {
    set beresp.ttl = 10m;
}
