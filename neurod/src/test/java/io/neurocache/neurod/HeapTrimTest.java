package io.neurocache.neurod;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class HeapTrimTest {
    private static final long MIB = 1 << 20;

    @Test
    void collectsGarbageAfterABurst() {
        assertTrue(HeapTrim.isWorthwhile(33 * MIB, 9 * MIB, 0));
        assertTrue(HeapTrim.isWorthwhile(27 * MIB, 9 * MIB, HeapTrim.IDLE_COLLECTIONS));
    }

    @Test
    void skipsCollectionForLittleGarbage() {
        assertFalse(HeapTrim.isWorthwhile(33 * MIB, 9 * MIB, HeapTrim.IDLE_COLLECTIONS + 1));
        assertFalse(HeapTrim.isWorthwhile(26 * MIB, 9 * MIB, 0));
        assertFalse(HeapTrim.isWorthwhile(8 * MIB, 0, 0));
    }

    @Test
    void releasesMemoryThatSurvivedTheLastFullGc() {
        System.gc();
        long ofOtherTests = HeapTrim.liveBytes();
        HeapTrim heapTrim = new HeapTrim();
        List<byte[]> inUse = new ArrayList<>();
        for (int i = 0; i < 150; i++) {
            inUse.add(new byte[(int) MIB]);
        }
        System.gc();
        assertTrue(HeapTrim.liveBytes() > inUse.size() * MIB);
        inUse.clear();
        heapTrim.trim();
        heapTrim.trim();
        assertTrue(HeapTrim.liveBytes() < ofOtherTests + 50 * MIB, "there was no collection");
    }

    @Test
    void doesNotRepeatACollectionThatCannotReleaseMore() {
        long liveBytes = 40 * MIB;
        long committedAfterShrinking = liveBytes * 5 / 3;
        assertFalse(HeapTrim.isWorthwhile(committedAfterShrinking, liveBytes, 0));
    }

    @Test
    void collectsLargeGarbageEvenIfNeverIdle() {
        System.gc();
        long tooLargeToBeYoung = Runtime.getRuntime().maxMemory() / 3;
        long bytes = Math.max(tooLargeToBeYoung, 2 * HeapTrim.liveBytes() + 80 * MIB);
        var garbage = new WeakReference<>(new byte[Math.toIntExact(bytes)]);
        new HeapTrim().limitGarbage();
        assertTrue(garbage.refersTo(null), "there was no collection");
    }

    @Test
    void aBusyNodeCollectsALittleGarbageButRarely() {
        assertThat(HeapTrim.isWorthwhileWhenBusy(41 * MIB, 32 * MIB, Duration.ofMinutes(5)))
                .isTrue();
        assertThat(HeapTrim.isWorthwhileWhenBusy(90 * MIB, 32 * MIB, Duration.ofMinutes(4)))
                .isFalse();
        assertThat(HeapTrim.isWorthwhileWhenBusy(39 * MIB, 32 * MIB, Duration.ofDays(1))).isFalse();
    }
}
