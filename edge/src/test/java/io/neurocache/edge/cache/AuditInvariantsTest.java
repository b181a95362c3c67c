package io.neurocache.edge.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.address.AddressRange;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.coherence.Purge;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.model.insight.AuditLog;
import io.neurocache.edge.model.insight.PersonalizedPage;
import io.neurocache.edge.testing.Conversation;
import io.neurocache.edge.testing.FakeOrigin;
import io.neurocache.edge.testing.Rules;
import io.neurocache.edge.testing.Unobserved;
import io.neurocache.edge.testing.VirtualEdge;
import io.neurocache.testing.SeededTest;
import io.neurocache.testing.Seeds;
import io.neurocache.testing.TestSize;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests when a page stops and resumes being shared, for each kind of personalization combined with
 * random harmless differences. Each site starts out observed, so that all requests are checked.
 * That gives the attacker more influence than the sampling of hits would.
 */
@Tag("long")
class AuditInvariantsTest {
    @TempDir Path folder;

    /** The reasons other than personalization for which responses differ. */
    private enum Noise {
        NONCE,
        TIMESTAMP,
        EDITS,
        FAILURES
    }

    /** What a page reveals about its visitor. */
    private enum Leak {
        NONE,
        NAME,
        PAID_ARTICLE,
        REDIRECT,
        ADDRESS,
        LANGUAGE
    }

    /** The steps and assertions to run against a site. */
    private interface Scenario {
        void run(Site site) throws IOException;
    }

    @SeededTest
    void oneClientCannotStopSharing(Seeds seeds) {
        seeds.forEach(
                TestSize.of(3, 20),
                seed ->
                        run(
                                seed,
                                Leak.NONE,
                                site -> {
                                    for (int i = 0; i < 20; i++) {
                                        site.visit();
                                    }
                                    assertThat(site.counts().personalized())
                                            .as("%s", site)
                                            .isZero();
                                    for (int i = 0; i < 30; i++) {
                                        if (i % 5 == 0) {
                                            site.purge();
                                        }
                                        site.provoke();
                                        site.visit();
                                        assertThat(site.isShared()).as("%s", site).isTrue();
                                    }
                                }));
    }

    @SeededTest
    void aTranslationThatAllVisitorsGetIsNotALeak(Seeds seeds) {
        seeds.forEach(
                TestSize.of(3, 20),
                seed ->
                        run(
                                seed,
                                Leak.LANGUAGE,
                                site -> {
                                    site.noise.add(Noise.NONCE);
                                    for (int i = 0; i < 12; i++) {
                                        site.visit("de");
                                    }
                                    assertThat(site.counts().personalized())
                                            .as("%s", site)
                                            .isZero();
                                    for (int i = 0; i < 12; i++) {
                                        site.provoke();
                                        site.feignAgreement();
                                        site.visit("de");
                                        assertThat(site.isShared()).as("%s", site).isTrue();
                                    }
                                }));
    }

    @SeededTest
    void aLeakStopsSharingUntilItIsFixedWhateverOneClientDoes(Seeds seeds) {
        seeds.forEach(
                TestSize.of(1, 6),
                seed -> {
                    for (Leak leak : EnumSet.complementOf(EnumSet.of(Leak.NONE))) {
                        run(seed + leak.name().hashCode(), leak, AuditInvariantsTest::leakAndFix);
                    }
                });
    }

    private static void leakAndFix(Site site) throws IOException {
        for (int i = 0; i < 100 && site.isShared(); i++) {
            site.visit();
            site.feignAgreement();
        }
        assertThat(site.isShared()).as("after the leak of %s", site).isFalse();

        site.stopObserving();
        for (int i = 0; i < 60; i++) {
            site.feignAgreement();
            if (i >= 30) {
                site.visit();
            }
            assertThat(site.isShared()).as("before the fix of %s", site).isFalse();
        }

        site.leak = Leak.NONE;
        for (int i = 0; i < 300 && !site.isShared(); i++) {
            site.provoke();
            site.visit();
        }
        assertThat(site.isShared()).as("after the fix of %s", site).isTrue();
    }

    private void run(long seed, Leak leak, Scenario scenario) throws IOException {
        try (Site site = new Site(Files.createTempDirectory(folder, "edge"), seed, leak)) {
            scenario.run(site);
        }
    }

    /** An edge and an origin whose only page displays the referrer and blocks scanners. */
    private static final class Site implements AutoCloseable {
        private final Set<Noise> noise = EnumSet.noneOf(Noise.class);
        private final SplittableRandom random;
        private final FakeOrigin origin = FakeOrigin.inMemory(FakeOrigin.each(this::respond));
        private final VirtualEdge edge;
        private Leak leak;
        private int visits;

        Site(Path folder, long seed, Leak leak) throws IOException {
            this.random = new SplittableRandom(seed);
            this.leak = leak;
            for (Noise each : Noise.values()) {
                if (random.nextBoolean()) {
                    noise.add(each);
                }
            }
            edge = VirtualEdge.startObserved(folder, routes(true), Unobserved.checking(() -> {}));
        }

        private Routes routes(boolean isObserved) {
            return new Routes(
                    new HostMap<>(Map.of()),
                    List.of(
                            Rules.of(Glob.of("**"), List.of(origin.address()))
                                    .with(RouteKey.OBSERVE, isObserved)),
                    List.of(AddressRange.parse("127.0.0.1")));
        }

        private void respond(Conversation.Request request, Conversation with) throws IOException {
            String status = "200 OK";
            String body = page(request);
            if (noise.contains(Noise.FAILURES) && random.nextInt(15) == 0) {
                status = "500 Error";
            } else if ("scanner".equals(request.field("User-Agent"))) {
                status = "403 Forbidden";
                body = "Blocked";
            } else if (leak == Leak.REDIRECT && isSignedIn(request)) {
                status = "302 Found\r\nLocation: /account";
            }
            with.send(
                    FakeOrigin.lines(
                            "HTTP/1.1 " + status,
                            "Content-Type: text/html",
                            "Cache-Control: "
                                    + (status.startsWith("500")
                                            ? "no-store"
                                            : "public, max-age=3600"),
                            "Content-Length: " + body.length(),
                            "",
                            body));
        }

        private static boolean isSignedIn(Conversation.Request request) {
            return String.valueOf(request.field("Cookie")).startsWith("user=member");
        }

        private String page(Conversation.Request request) {
            String greeting =
                    switch (leak) {
                        case NONE, REDIRECT -> "Hello";
                        case NAME ->
                                isSignedIn(request) ? "Hello " + request.field("Cookie") : "Hello";
                        case PAID_ARTICLE ->
                                isSignedIn(request) ? "The whole article" : "Subscribe";
                        case ADDRESS -> "Hello " + request.field("X-Forwarded-For");
                        case LANGUAGE ->
                                switch (String.valueOf(request.field("Accept-Language"))) {
                                    case "de" -> "Guten Tag";
                                    case "fr" -> "Bonjour";
                                    default -> "Hello";
                                };
                    };
            return "<html><p>%s %s %s</p><h1>Edition %d</h1><p>You came from %s</p></html>"
                    .formatted(
                            greeting,
                            noise.contains(Noise.NONCE) ? Long.toHexString(random.nextLong()) : "",
                            noise.contains(Noise.TIMESTAMP) ? edge.now().getEpochSecond() : "",
                            noise.contains(Noise.EDITS) ? visits / 9 : 0,
                            Objects.requireNonNullElse(request.field("Referer"), "nowhere"));
        }

        /** Sends the request of an honest visitor, who may be signed in. */
        void visit() throws IOException {
            visit(random.nextBoolean() ? "de" : "fr");
        }

        void visit(String language) throws IOException {
            visits++;
            int visitor = random.nextInt(200);
            get(
                    "198.51.100." + visitor,
                    "Accept-Language",
                    language,
                    "Cookie",
                    visitor % 2 == 0 ? "user=member" + visitor : "_ga=1");
        }

        /** Sends a request for which the attacker gets a page that nobody else gets. */
        void provoke() throws IOException {
            switch (random.nextInt(3)) {
                case 0 -> get(attacker(), "User-Agent", "scanner");
                case 1 -> get(attacker(), "Referer", "place" + random.nextInt());
                default ->
                        get(
                                attacker(),
                                "Referer",
                                "far away",
                                "Cookie",
                                "user=" + random.nextInt());
            }
        }

        /** Sends a request that looks like a member's, but gets the anonymous page. */
        void feignAgreement() throws IOException {
            get(attacker(), "Cookie", "user=" + random.nextInt());
        }

        /** Returns a forged address, followed by the attacker's IPv4 address or one of its /48. */
        private String attacker() {
            return "192.0.2."
                    + random.nextInt(256)
                    + ", "
                    + (random.nextBoolean()
                            ? "203.0.113.1"
                            : "2001:db8:1:%x::1".formatted(random.nextInt(1 << 16)));
        }

        private void get(String address, String... fields) throws IOException {
            List<String> all = new ArrayList<>(List.of("X-Forwarded-For", address));
            all.addAll(List.of(fields));
            edge.get("/", all.toArray(String[]::new));
            edge.pass(Duration.ofMillis(random.nextInt(3_000)));
        }

        void purge() {
            String url = "http://127.0.0.1:" + edge.port() + "/";
            edge.cluster().purge(new Purge(Purge.Target.KEYS, List.of(url), false), _ -> {});
            edge.settle();
        }

        void stopObserving() {
            edge.edge().activate(routes(false));
        }

        boolean isShared() {
            return edge.edge().personalizedPages().stream().allMatch(PersonalizedPage::isShared);
        }

        AuditLog.Counts counts() {
            return Objects.requireNonNull(edge.edge().counters().audit.reports().get("*")).counts();
        }

        @Override
        public String toString() {
            return leak + " with " + noise + " after " + visits + " visits";
        }

        @Override
        public void close() throws IOException {
            try (origin) {
                edge.close();
            }
        }
    }
}
