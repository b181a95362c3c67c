package io.neurocache.edge.cache.standing;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.cache.standing.KnownClients.Level;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KnownClientsTest {
    private final AtomicLong nanos = new AtomicLong(-Duration.ofMinutes(30).toNanos());
    private final KnownClients clients = new KnownClients(nanos::get, 7);

    private LongStream keys(int from, int count) {
        return IntStream.range(from, from + count).mapToLong(each -> clients.keyOf(each, 1));
    }

    @Test
    void aClientIsAnAddressWithAUserAgent() {
        clients.record(clients.keyOf(1, 1), Level.KNOWN);

        assertThat(clients.levelOf(clients.keyOf(1, 1))).isEqualTo(Level.KNOWN);
        assertThat(clients.levelOf(clients.keyOf(1, -2))).isEqualTo(Level.UNKNOWN);
        assertThat(clients.levelOf(clients.keyOf(2, 1))).isEqualTo(Level.UNKNOWN);
    }

    @Test
    void aLevelIsNeverLoweredButExpiresAnHourAfterItsLastRenewal() {
        long key = clients.keyOf(1, 1);
        clients.record(key, Level.KNOWN);
        nanos.addAndGet(Duration.ofMinutes(50).toNanos());
        clients.record(key, Level.KNOWN);
        clients.record(key, Level.PROVED);

        nanos.addAndGet(Duration.ofMinutes(60).toNanos());
        assertThat(clients.levelOf(key)).isEqualTo(Level.KNOWN);
        nanos.addAndGet(Duration.ofMinutes(1).toNanos());
        assertThat(clients.levelOf(key)).isEqualTo(Level.UNKNOWN);
    }

    @Test
    void aMillionInventedClientsNeitherDisplaceVisitorsNorKeepNewOnesOut() {
        keys(0, 10_000).forEach(key -> clients.record(key, Level.KNOWN));

        keys(1_000_000, 1_000_000).forEach(key -> clients.record(key, Level.PROVED));

        assertThat(keys(0, 10_000).mapToObj(clients::levelOf)).containsOnly(Level.KNOWN);
        long newcomer = clients.keyOf(-1, 1);
        clients.record(newcomer, Level.PROVED);
        assertThat(clients.levelOf(newcomer)).isEqualTo(Level.PROVED);
    }

    @Test
    void oneAddressCannotFillTheTableWithUserAgents() {
        keys(0, 10_000).forEach(key -> clients.record(key, Level.KNOWN));
        nanos.addAndGet(Duration.ofMinutes(5).toNanos());

        IntStream.range(0, 1_000_000)
                .forEach(each -> clients.record(clients.keyOf(-1, each), Level.KNOWN));

        assertThat(keys(0, 10_000).filter(key -> clients.levelOf(key) != Level.KNOWN).count())
                .isLessThan(128);
        long colleague = clients.keyOf(-1, -2);
        clients.record(colleague, Level.PROVED);
        assertThat(clients.levelOf(colleague)).isEqualTo(Level.PROVED);
    }
}
