package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.OriginAddress;

/**
 * An entry of {@code follow-redirects}, which names a server to which the node may follow an
 * origin's redirect.
 *
 * @param address the required scheme, host and port, and the directory that the path must be in
 * @param isWildcard whether the entry stands for the hosts one level below the address's host
 */
public record RedirectHost(OriginAddress address, boolean isWildcard) {
    /**
     * Parses an entry of the form {@code [scheme://][*.]host[:port][/path]}. The scheme defaults to
     * https.
     *
     * @throws IllegalArgumentException if the entry is malformed or its wildcard is too broad
     */
    public static RedirectHost parse(String text) {
        Check.argument(
                text.matches("(https?://(\\*\\.)?[^*]+)|(\\*\\.)?[^*/]+[.:][^*/]+(/[^*]*)?"),
                "must list the hosts to follow redirects to, such as files.example.com,"
                        + " *.example.com or http://localhost:9000");
        String url = text.contains("://") ? text : "https://" + text;
        OriginAddress address = OriginAddress.parse(url.replace("*.", ""));
        boolean isWildcard = url.contains("*");
        // Without a certificate check, whoever controls a subdomain could point it at an internal
        // server.
        Check.argument(
                !isWildcard || (address.tls() && address.host().matches(".+\\.[a-z][^.]*")),
                "a wildcard requires https and a domain, as in *.example.com");
        return new RedirectHost(address, isWildcard);
    }

    /** Returns whether this entry allows a request to a server for the given path and query. */
    public boolean allows(OriginAddress server, String target) {
        String host =
                isWildcard
                        ? server.host().substring(server.host().indexOf('.') + 1)
                        : server.host();
        boolean isInDirectory =
                address.path().isEmpty()
                        || (target.startsWith(address.path() + "/")
                                && !UrlPath.of(target).isAmbiguous());
        return server.tls() == address.tls()
                && server.port() == address.port()
                && host.equals(address.host())
                && isInDirectory;
    }

    @Override
    public String toString() {
        return isWildcard ? address.toString().replace("://", "://*.") : address.toString();
    }
}
