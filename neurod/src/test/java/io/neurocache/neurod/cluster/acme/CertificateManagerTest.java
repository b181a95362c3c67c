package io.neurocache.neurod.cluster.acme;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.base.x509.CertificateIssuer.Validity;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.edge.model.config.Listener.Scheme;
import io.neurocache.neurod.cluster.FakeClusterAccess;
import io.neurocache.neurod.common.config.Acme;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.testing.TestTimeouts;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CertificateManagerTest {
    private static final String HOST = "www.example.com";
    private static final String OLD = "an-old-secret-of-thirty-two-or-more";
    private static final String NEW = "another-secret-of-thirty-two-or-more";

    /** Refuses connections: nothing listens on port 1. */
    private static final Acme ACME =
            new Acme(
                    "ops@example.com",
                    URI.create("http://127.0.0.1:1/dir"),
                    null,
                    Set.of(HOST),
                    List.of(Scheme.HTTP, Scheme.HTTPS),
                    null,
                    Duration.ZERO,
                    null);

    @TempDir Path directory;

    private final StoreOfOne cluster = new StoreOfOne();
    private final SealedStore store = new SealedStore(cluster);

    /** A cluster that applies writes at once. */
    private static final class StoreOfOne extends FakeClusterAccess {
        private final Map<ByteString, Content> values = new ConcurrentHashMap<>();
        private final AtomicInteger reads = new AtomicInteger();
        private volatile String role = "follower";

        @Override
        public void sendToLeader(LongFunction<Request> request, Consumer<Reply> callback) {
            callback.accept(apply(request.apply(1)));
        }

        private Reply apply(Request request) {
            switch (request) {
                case KvRequest.Put put -> values.put(put.key(), new Content.Value(put.value()));
                case KvRequest.Del del -> values.remove(del.key());
                case KvRequest.Cas cas -> {
                    Content actual = values.getOrDefault(cas.key(), new Content.Absent());
                    if (!actual.equals(cas.expect())) {
                        return new Reply.CasFailed(actual, "");
                    }
                    values.put(cas.key(), new Content.Value(cas.value()));
                }
                default -> {
                    return new Reply.Failed(ErrorCode.INVALID_REQUEST, "");
                }
            }
            return new Reply.Written(1);
        }

        @Override
        public void readValue(ByteString key, Consumer<Optional<Content>> callback) {
            reads.incrementAndGet();
            callback.accept(Optional.of(values.getOrDefault(key, new Content.Absent())));
        }

        @Override
        public NodeStatus status() {
            return new NodeStatus(1, "v", 1, role, 1, 1, 0, 0, 0, 0, 0, 0, 0, List.of(), 1, 1);
        }
    }

    private CertificateManager start(String... secrets) {
        CertificateManager manager = new CertificateManager(cluster, directory, Clock.systemUTC());
        manager.configure(ACME, SharedSecret.of(List.of(secrets)));
        return manager;
    }

    private static void await(BooleanSupplier condition) {
        long end = System.nanoTime() + TestTimeouts.WAIT.toNanos();
        while (!condition.getAsBoolean()) {
            assertTrue(System.nanoTime() - end < 0, "timeout");
            LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
        }
    }

    private static Instant day(int number) {
        return Instant.parse("2027-01-01T00:00:00Z").plus(Duration.ofDays(number));
    }

    private static Validity days(int from, int to) {
        return new Validity(day(from), day(to));
    }

    /**
     * Lets a new leader run several checks on the given day, and returns the problem that it
     * reports.
     */
    private String lead(FakeAuthority authority, int today) throws Exception {
        cluster.role = "leader";
        var acme =
                new Acme(
                        ACME.email(),
                        authority.directory(),
                        null,
                        ACME.hosts(),
                        ACME.schemes(),
                        null,
                        Duration.ZERO,
                        null);
        Clock clock = Clock.fixed(day(today), ZoneOffset.UTC);
        try (var manager = new CertificateManager(cluster, directory, clock)) {
            for (int i = 0; i < 6; i++) {
                manager.copy(acme.hosts(), SharedSecret.of(List.of(OLD)));
                manager.check(acme, HOST);
            }
            return manager.problem();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, 58, 150, is not signed by",
        "false, 58, 59, expired",
        "false, 61, 150, is not valid until"
    })
    void anUnusableCertificateDoesNotReplaceTheOldOne(
            boolean hasWrongIssuer, int firstDay, int lastDay, String reason) throws Exception {
        try (var authority = new FakeAuthority(HOST, days(0, 90))) {
            assertEquals("", lead(authority, 0));
            String old = Files.readString(Acme.file(directory, HOST));
            authority.validity = days(firstDay, lastDay);
            authority.sendsWrongIssuer = hasWrongIssuer;

            assertThat(lead(authority, 60)).contains(reason).doesNotContain("put the server");
            assertEquals(old, Files.readString(Acme.file(directory, HOST)));
            assertEquals(2, authority.orders.get());
        }
    }

    @ParameterizedTest
    @CsvSource({"60, PT30S", "91, PT2H"})
    void anEarlyCertificateIsUsedIfItIsAlmostValidOrNoOtherWorks(int today, Duration early)
            throws Exception {
        try (var authority = new FakeAuthority(HOST, days(1, 89))) {
            assertEquals("", lead(authority, 0));
            String old = Files.readString(Acme.file(directory, HOST));
            authority.validity = new Validity(day(today).plus(early), day(180));

            assertEquals("", lead(authority, today));
            assertThat(Files.readString(Acme.file(directory, HOST))).isNotEqualTo(old);
        }
    }

    @Test
    void aCertificateThatIsAlreadyDueIsUsedButNotReorderedImmediately() throws Exception {
        try (var authority = new FakeAuthority(HOST, days(0, 90))) {
            String problem = lead(authority, 70);

            assertEquals(1, authority.orders.get());
            assertThat(problem).contains("clock");
            assertThat(Acme.file(directory, HOST)).exists();
        }
    }

    @Test
    void aRenewalWindowThatStaysInThePastCausesOnlyOneImmediateRenewal() throws Exception {
        try (var authority = new FakeAuthority(HOST, days(0, 90))) {
            authority.window = days(-2, -1);

            assertEquals("", lead(authority, 0));
            assertEquals(2, authority.orders.get());
        }
    }

    @ParameterizedTest
    @CsvSource({"70, 71, 1", "100, 101, 2", "100, 50, 2"})
    @Tag("long")
    void onlyAValidWindowBeforeTheExpiryPostponesARenewal(int start, int end, int orders)
            throws Exception {
        try (var authority = new FakeAuthority(HOST, days(0, 90))) {
            authority.window = days(start, end);
            assertEquals("", lead(authority, 0));
            authority.validity = days(60, 150);

            assertEquals("", lead(authority, 60));
            assertEquals(orders, authority.orders.get());
        }
    }

    @Test
    void aNewLeaderReportsTheFailedOrderOfItsPredecessor() throws Exception {
        var unreachable = new FakeAuthority(HOST, days(0, 90));
        unreachable.close();

        assertThat(lead(unreachable, 0)).contains(HOST);
        assertThat(lead(unreachable, 0)).contains(HOST, "next attempt");
    }

    @Test
    void everyNodeTakesTheCertificateOfTheCluster() throws Exception {
        store.setSecret(SharedSecret.of(List.of(OLD)));
        store.write("certificate/" + HOST, "a certificate");
        store.write("challenge/" + HOST, "token.key");
        try (CertificateManager manager = start(OLD)) {
            assertTrue(manager.copy(ACME.hosts(), SharedSecret.of(List.of(OLD))));
            assertEquals("a certificate", Files.readString(Acme.file(directory, HOST)));
            assertFalse(manager.copy(ACME.hosts(), SharedSecret.of(List.of(OLD))));
            assertEquals("token.key", manager.find(HOST));
            assertEquals("", manager.find("other.example.com"));
        }
    }

    @Test
    void aFailureIsRecordedAndKeepsTheOldCertificate() throws Exception {
        store.setSecret(SharedSecret.of(List.of(OLD)));
        Path file = Acme.file(directory, HOST);
        Files.createDirectories(file.resolveSibling("."));
        Files.writeString(file, "the old one");
        cluster.role = "leader";
        try (CertificateManager manager = start(OLD)) {
            await(() -> manager.failed() == 1);
            RenewalPlan plan = RenewalPlan.parse(store.read("plan/" + HOST).text());
            assertEquals(1, plan.failures());
            assertTrue(plan.next().isAfter(Instant.now().plusSeconds(30)), plan::toString);
            assertEquals("the old one", Files.readString(file));
            assertEquals(0, manager.issued());
            await(() -> !manager.problem().isEmpty());
            assertThat(manager.problem()).contains("the certificate authority is unreachable");
        }
    }

    @Test
    void anErrorBeforeTheAuthorityIsContactedCountsAsAFailedOrder() {
        cluster.role = "leader";
        var acme =
                new Acme(
                        ACME.email(),
                        ACME.directory(),
                        directory.resolve("missing-ca.pem"),
                        ACME.hosts(),
                        List.of(Scheme.HTTP),
                        null,
                        Duration.ZERO,
                        null);
        try (var manager = new CertificateManager(cluster, directory, Clock.systemUTC())) {
            manager.configure(acme, SharedSecret.of(List.of(OLD)));

            await(() -> !manager.problem().isEmpty());
            assertThat(manager.problem()).contains(HOST, "missing-ca.pem");
            assertEquals(1, manager.failed());
        }
    }

    @Test
    void aRetryThatWasScheduledWithAWrongClockDoesNotBlockRenewal() throws Exception {
        cluster.role = "leader";
        Clock ahead = Clock.offset(Clock.systemUTC(), Duration.ofDays(365));
        try (var manager = new CertificateManager(cluster, directory, ahead)) {
            manager.configure(ACME, SharedSecret.of(List.of(OLD)));
            await(() -> manager.failed() == 1);
        }

        try (CertificateManager manager = start(OLD)) {
            await(() -> manager.failed() == 1);
        }
    }

    @Test
    void sealedValuesSurviveSecretRotation() throws Exception {
        store.setSecret(SharedSecret.of(List.of(OLD)));
        store.write("plan/" + HOST, "text");
        store.setSecret(SharedSecret.of(List.of(NEW, OLD)));
        assertEquals("text", store.readAndRenew("plan/" + HOST).text());
        store.setSecret(SharedSecret.of(List.of(NEW)));
        assertEquals("text", store.read("plan/" + HOST).text());
        store.setSecret(SharedSecret.of(List.of(OLD)));
        assertTrue(store.read("plan/" + HOST).isUnreadable());
    }

    @Test
    void theLeaderSealsTheAccountAgainWithoutAnOrder() throws Exception {
        cluster.role = "leader";
        try (CertificateManager manager = start(OLD)) {
            await(() -> manager.failed() == 1);
        }
        store.setSecret(SharedSecret.of(List.of(NEW)));
        assertTrue(store.read("account").isUnreadable());

        try (CertificateManager manager = start(NEW, OLD)) {
            await(() -> !assertDoesNotThrow(() -> store.read("account")).isUnreadable());
            assertEquals(0, manager.failed());
        }
    }

    @Test
    void requestsForChallengesNeverReachRaft() throws Exception {
        store.setSecret(SharedSecret.of(List.of(OLD)));
        try (CertificateManager manager = start(OLD)) {
            store.write("challenge/" + HOST, "token.key");
            manager.refreshChallenges();
            int reads = cluster.reads.get();

            for (int request = 0; request < 1000; request++) {
                assertEquals("token.key", manager.find(HOST));
            }
            assertEquals(reads, cluster.reads.get());

            store.delete("challenge/" + HOST);
            manager.refreshChallenges();
            assertEquals("", manager.find(HOST));
        }
    }

    @Test
    void skipsUnwritableFilesAndReplacesCorruptFiles() throws Exception {
        SharedSecret secret = SharedSecret.of(List.of(OLD));
        Set<String> hosts = Set.of("a.example.com", "b.example.com", "c.example.com");
        var acme =
                new Acme(
                        ACME.email(),
                        ACME.directory(),
                        null,
                        hosts,
                        List.of(Scheme.HTTP),
                        null,
                        Duration.ZERO,
                        null);
        store.setSecret(secret);
        for (String host : hosts) {
            store.write("certificate/" + host, "for " + host);
        }
        Files.createDirectories(Acme.file(directory, "a.example.com").resolve("obstacle"));
        Path damaged = Acme.file(directory, "b.example.com");
        try (var manager = new CertificateManager(cluster, directory, Clock.systemUTC())) {
            assertTrue(manager.copy(acme.hosts(), secret));
            assertEquals(
                    "for c.example.com", Files.readString(Acme.file(directory, "c.example.com")));

            Files.write(damaged, new byte[] {-1});
            assertTrue(manager.copy(acme.hosts(), secret));
            assertEquals("for b.example.com", Files.readString(damaged));
        }
    }
}
