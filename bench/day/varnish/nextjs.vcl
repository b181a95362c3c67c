sub bypass_private_requests {
    if (req.url ~ "^/(login|members|account|upload|edit|orders)"
        || req.http.Cookie ~ "(^|; )(member|customer)=") {
        return (pass);
    }
}
