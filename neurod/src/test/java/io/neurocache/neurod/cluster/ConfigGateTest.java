package io.neurocache.neurod.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class ConfigGateTest {
    private long nanos = Long.MAX_VALUE - 5;
    private final ConfigGate gate = new ConfigGate(() -> nanos);
    private int notifications;

    @Test
    void anOlderCopyIsDistrustedForLessThanAMinute() {
        assertFalse(gate.distrustsOwnCopy());
        gate.rolledBack();
        nanos += Duration.ofSeconds(50).toNanos();
        assertTrue(gate.distrustsOwnCopy());
        nanos += Duration.ofSeconds(5).toNanos();
        assertFalse(gate.distrustsOwnCopy());
    }

    @Test
    void changesBecomePendingOnlyFromTheFirstLease() {
        gate.changed(3);
        assertEquals(ConfigGate.NONE, gate.pending());
        assertTrue(gate.admits(5), "nothing is served yet");
        assertEquals(3, gate.pending());
    }

    @Test
    void aLeaseWaitsForTheChangesUpToItsIndexOnly() {
        gate.follow(() -> notifications++);
        assertFalse(gate.admits(2));
        assertEquals(1, notifications);
        gate.enforced(gate.pending());
        assertTrue(gate.admits(2));

        gate.changed(4);
        gate.changed(4);
        assertEquals(2, notifications);
        assertFalse(gate.admits(4));
        gate.changed(6);
        gate.enforced(4);
        assertTrue(gate.admits(4));
        assertFalse(gate.admits(9));
        gate.enforced(gate.pending());
        assertTrue(gate.admits(9));
        assertEquals(ConfigGate.NONE, gate.pending());
    }
}
