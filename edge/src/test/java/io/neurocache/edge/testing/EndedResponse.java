package io.neurocache.edge.testing;

import io.neurocache.edge.config.Route;
import io.neurocache.edge.exchange.ClientCertificate;
import io.neurocache.edge.exchange.MissReason;
import io.neurocache.edge.exchange.Outcome;
import io.neurocache.edge.exchange.RequestRecord;
import io.neurocache.edge.exchange.Visitor;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.HttpVersion;
import io.neurocache.edge.http.RequestHead;
import java.net.InetAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A response as the edge reports it to a listener. */
public record EndedResponse(
        RequestHead request,
        HttpVersion protocol,
        Visitor visitor,
        int status,
        long bodyBytes,
        long firstByteNanos,
        long nanos,
        boolean isComplete,
        Outcome source,
        @Nullable MissReason missReason,
        @Nullable Route route,
        String upstream)
        implements RequestRecord {
    /** Returns a complete response of about a second. */
    public static EndedResponse to(RequestHead request, Outcome outcome) {
        return new EndedResponse(
                request,
                HttpVersion.HTTP_2,
                new Visitor(
                        InetAddress.ofLiteral("192.0.2.1"),
                        List.of(),
                        "https",
                        HttpVersion.HTTP_2,
                        ClientCertificate.NONE,
                        0xab),
                200,
                2326,
                2_000_000,
                1_000_412_345,
                true,
                outcome,
                null,
                null,
                "");
    }

    /** Returns a hit for a request with these fields. */
    public static EndedResponse to(String target, String... fields) {
        return to(
                new RequestHead("GET", "https", "www.example.com", target, Fields.of(fields)),
                Outcome.HIT);
    }

    /** Returns a response to a plain request. */
    public static EndedResponse of(Outcome outcome, int status, @Nullable Route route) {
        EndedResponse hit = to("/");
        return new EndedResponse(
                hit.request,
                hit.protocol,
                hit.visitor,
                status,
                hit.bodyBytes,
                hit.firstByteNanos,
                hit.nanos,
                true,
                outcome,
                outcome == Outcome.MISS ? MissReason.FIRST : null,
                route,
                "");
    }
}
