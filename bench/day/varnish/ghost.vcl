sub bypass_private_requests {
    if (req.url ~ "^/(ghost|members|p|r|email|unsubscribe)/"
        || req.http.Cookie ~ "ghost-") {
        return (pass);
    }
}
