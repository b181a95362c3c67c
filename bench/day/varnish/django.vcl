sub bypass_private_requests {
    if (req.url ~ "^/(admin|accounts|contact)/"
        || req.http.Cookie ~ "(^|; )(sessionid|messages)=") {
        return (pass);
    }
}
