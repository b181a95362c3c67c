package io.neurocache.neurod.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.raft.auth.SharedSecret;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProbeTest {
    private static final String OLD = "o".repeat(32);
    private static final String NEW = "n".repeat(32);
    private static final Probe PROBE = new Probe(-1, 5, 4, 3, 70, 80);
    private static final String TARGET = PROBE.target(SharedSecret.of(List.of(OLD)));

    private static Probe read(String target, String... secrets) throws RequestException {
        return Probe.of(Query.of(target), SharedSecret.of(List.of(secrets)));
    }

    @Test
    void aProbeIsAcceptedUntilItsSecretIsRemoved() throws RequestException {
        assertThat(read(TARGET, NEW, OLD)).isEqualTo(PROBE);
        assertThatThrownBy(() -> read(TARGET, NEW)).hasMessageContaining("not signed");
    }

    @ParameterizedTest
    @CsvSource({
        "cluster=f,cluster=e",
        "recovery=5,recovery=6",
        "fork=4,fork=5",
        "member=3,member=2",
        "fence=70,fence=99",
        "signature,other"
    })
    void receiverCannotForgeAnotherProbe(String part, String replacement) {
        assertThatThrownBy(() -> read(TARGET.replace(part, replacement), OLD))
                .hasMessageContaining("not signed");
    }
}
