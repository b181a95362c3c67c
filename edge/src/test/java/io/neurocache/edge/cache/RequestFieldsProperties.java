package io.neurocache.edge.cache;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.VirtualEdge;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;
import net.jqwik.api.lifecycle.AfterContainer;

/**
 * Checks that one client's headers cannot affect another client's response. This origin's responses
 * depend on all fields that applications are known to use, but Vary lists only those that HTTP
 * requires.
 */
class RequestFieldsProperties {
    /** Fields that select a response and are listed in Vary. */
    private static final List<String> NAMED =
            List.of(
                    "Accept",
                    "Accept-Encoding",
                    "Accept-Language",
                    "User-Agent",
                    "Cookie",
                    "X-Api-Version");

    /** Fields that applications and frameworks use without listing them in Vary. */
    private static final List<String> SILENT =
            List.of(
                    "Host",
                    "Forwarded",
                    "X-Forwarded-Proto",
                    "X-Forwarded-Host",
                    "X-Forwarded-Port",
                    "X-Forwarded-Prefix",
                    "X-Forwarded-Scheme",
                    "X-Forwarded-Server",
                    "X-Original-URL",
                    "X-Original-Host",
                    "X-Rewrite-URL",
                    "X-Host",
                    "X-Real-IP",
                    "True-Client-IP",
                    "CF-IPCountry",
                    "CloudFront-Is-Mobile-Viewer",
                    "Front-End-Https",
                    "X-HTTP-Method-Override",
                    "X-Method-Override",
                    "Request-Range",
                    "Surrogate-Capability");

    /**
     * Fields that are also missing from Vary. A client that sends one may get the response that was
     * cached for clients that do not.
     */
    private static final List<String> SELECTING =
            List.of("X-Requested-With", "X-API-Key", "HX-Request");

    private static final AtomicInteger NEXT = new AtomicInteger();

    private static final FakeOrigin ORIGIN =
            FakeOrigin.inMemory(FakeOrigin.each((request, with) -> with.send(answer(request))));
    private static final VirtualEdge RIG = edge();

    private static VirtualEdge edge() {
        try {
            return VirtualEdge.start(Files.createTempDirectory("request-fields"), ORIGIN);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterContainer
    static void stop() throws IOException {
        RIG.close();
        ORIGIN.close();
    }

    private static String answer(Conversation.Request request) {
        TreeSet<String> heeded = new TreeSet<>();
        for (List<String> names : List.of(NAMED, SILENT, SELECTING)) {
            names.forEach(name -> heeded.add(name + "=" + valueInCgi(request, name)));
        }
        String body = String.join("\n", heeded);
        return "HTTP/1.1 200 OK\r\nCache-Control: max-age=600\r\nVary: "
                + String.join(", ", NAMED)
                + "\r\nContent-Length: "
                + body.length()
                + "\r\n\r\n"
                + body;
    }

    /** Returns a field as CGI, WSGI and PHP do, which see only the letters and digits of names. */
    private static String valueInCgi(Conversation.Request request, String name) {
        return request.fields().stream()
                .filter(line ->
                        nameInCgi(line.substring(0, line.indexOf(':'))).equals(nameInCgi(name)))
                .map(line -> line.substring(line.indexOf(':') + 2))
                .collect(Collectors.joining(","));
    }

    private static String nameInCgi(String name) {
        return name.toUpperCase(Locale.ROOT).replaceAll("[^A-Z0-9]", "_");
    }

    /** Generates header lines with distinct names. */
    private static Arbitrary<List<String>> fields(Arbitrary<String> names) {
        Arbitrary<String> values =
                Arbitraries.of("https", "http", "evil.example", "/admin", "DELETE", "gzip", "1");
        Arbitrary<String> field =
                Combinators.combine(names, Arbitraries.of('-', '-', '_', '.'), values)
                        .as((name, separator, value) ->
                                name.replace('-', separator) + ": " + value);
        Arbitrary<String> lower = field.map(line -> line.toLowerCase(Locale.ROOT));
        Arbitrary<String> option = names.map(name -> "Connection: " + name);
        return Arbitraries.frequencyOf(Tuple.of(3, field), Tuple.of(3, lower), Tuple.of(1, option))
                .list()
                .uniqueElements(
                        line -> line.substring(0, line.indexOf(':')).toLowerCase(Locale.ROOT))
                .ofMaxSize(6);
    }

    private static Arbitrary<String> harmlessNames() {
        Arbitrary<String> invented = Arbitraries.strings().alpha().ofMinLength(1).ofMaxLength(8);
        return Arbitraries.frequencyOf(
                Tuple.of(2, Arbitraries.of(NAMED)),
                Tuple.of(6, Arbitraries.of(SILENT.subList(1, SILENT.size()))),
                Tuple.of(1, invented.map(end -> "X-Forwarded-" + end)));
    }

    @Provide
    Arbitrary<List<String>> attack() {
        return fields(
                Arbitraries.frequencyOf(
                        Tuple.of(5, harmlessNames()), Tuple.of(1, Arbitraries.of(SELECTING))));
    }

    @Provide
    Arbitrary<List<String>> visit() {
        return fields(harmlessNames());
    }

    @Property(tries = 100)
    void oneClientsHeadersDoNotAffectOtherClients(
            @ForAll("attack") List<String> attack, @ForAll("visit") List<String> visit)
            throws IOException {
        int number = NEXT.getAndIncrement();
        String[] own = visit.toArray(String[]::new);
        String alone = body(RIG.ask("GET", "shop.example", "/alone/" + number, own));
        RIG.ask("GET", "shop.example", "/after/" + number, attack.toArray(String[]::new));
        assertEquals(alone, body(RIG.ask("GET", "shop.example", "/after/" + number, own)));
    }

    private static String body(String response) {
        return response.substring(response.indexOf("\r\n\r\n") + 4);
    }
}
