package io.neurocache.edge.cache.audit;

import io.neurocache.base.Hashes;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.model.exchange.Visitor;
import java.util.Set;

/**
 * Identifies the visitor whose request was checked, without keeping any header values.
 *
 * @param id a hash of the address and of the headers that tell visitors apart
 * @param kind a hash that is equal for visitors whom the origin probably treats alike. It covers
 *     the names of the credentials or, if there are none, the language and the names of the
 *     harmless cookies. It also covers the preferred media type, because one URL may serve both a
 *     generic page and personalized data. The lowest bit is set for a {@linkplain #isMember
 *     member}.
 */
public record Witness(Network network, long id, int kind) {
    /** Identifies the sender of a request, given the headers as the client sent them. */
    public static Witness of(Visitor visitor, Fields sent) {
        // Analytics cookies change with every page view, so they cannot identify a visitor.
        Fields request = Credentials.withoutHarmlessCookies(sent);
        long id = visitor.address().hashCode();
        for (int i = 0; i < request.count(); i++) {
            Field line = request.line(i);
            if (Credentials.isCredential(line, Credentials.Scope.POSSIBLE)
                    || line.isNamed("User-Agent")
                    || line.isNamed("Accept-Language")) {
                id += Hashes.mix(line.value().hashCode());
            }
        }
        boolean isMember = Credentials.areForwarded(sent);
        int names =
                Set.copyOf(Credentials.names(isMember ? request : sent, Credentials.Scope.POSSIBLE))
                        .hashCode();
        int kind = isMember ? names : names + sent.all("Accept-Language").hashCode();
        return new Witness(
                Network.of(visitor),
                id,
                2 * (kind + preferredType(sent).hashCode()) + (isMember ? 1 : 0));
    }

    /** Returns whether the request has credentials other than harmless cookies. */
    public boolean isMember() {
        return isMember(kind);
    }

    static boolean isMember(int kind) {
        return (kind & 1) != 0;
    }

    /** Returns the first entry of {@code Accept}. The later entries differ between browsers. */
    private static String preferredType(Fields request) {
        String accept = request.first("Accept");
        return accept == null ? "" : accept.split(",", 2)[0];
    }
}
