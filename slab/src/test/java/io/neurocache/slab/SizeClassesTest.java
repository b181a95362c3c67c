package io.neurocache.slab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SizeClassesTest {
    private static final int KIB = 1024;

    /** Smaller objects are limited by the minimum slot size. */
    private static final int SMALLEST_FITTING = 105;

    /**
     * Recovery derives a slot's class from its length, so changing the classes would make it
     * misread existing files.
     */
    @Test
    void theClassesChangeOnlyWithTheFormatVersion() {
        List<Integer> sizes = new ArrayList<>();
        for (long bytes = 8 << 20; bytes <= 1L << 38; bytes *= 2) {
            SizeClasses classes = Geometry.of(bytes).classes;
            for (int each = SizeClasses.FIRST_DATA; each < classes.count(); each++) {
                sizes.add(classes.capacity(each));
            }
        }
        assertEquals(Map.of(3, -126394367), Map.of(Superblock.FORMAT_VERSION, sizes.hashCode()));
    }

    @ParameterizedTest
    @ValueSource(
            ints = {64 * KIB, 128 * KIB, 256 * KIB, 512 * KIB, 1024 * KIB, 2048 * KIB, 4096 * KIB})
    void fineSlotsWasteAtMostAnEighth(int pageBytes) {
        SizeClasses classes = new SizeClasses(pageBytes, 2048);
        double worst = 0;
        for (int n = SMALLEST_FITTING; n <= classes.capacity(classes.largestFine()); n++) {
            int sizeClass = classes.classFor(n);
            double share = (double) pageBytes / classes.slots(sizeClass);
            double stored = n + SizeClasses.SLOT_HEADER_BYTES;
            worst = Math.max(worst, (share - stored) / share);
        }
        assertTrue(worst <= 0.125, "worst waste " + worst);
    }

    @ParameterizedTest
    @ValueSource(ints = {64 * KIB, 256 * KIB, 4096 * KIB})
    @Tag("long")
    void aSlotHasTheSmallestClassThatHoldsItsBytes(int pageBytes) {
        SizeClasses classes = new SizeClasses(pageBytes, 2048);
        for (int n = 0; n <= classes.capacity(classes.wholePage()); n++) {
            int sizeClass = classes.classFor(n);
            assertThat(classes.capacity(sizeClass)).isGreaterThanOrEqualTo(n);
            assertTrue(sizeClass == SizeClasses.FIRST_DATA || classes.capacity(sizeClass - 1) < n);
        }
    }

    @Test
    void partlyUsedPagesCannotTakeMuchOfTheSmallestSlab() {
        Geometry geometry = Geometry.of(SlabConfig.MIN_SIZE_BYTES);
        assertTrue(
                geometry.classes.count() < geometry.pages / 5,
                geometry.classes.count() + " classes");
    }

    @Test
    void anExtentThatFillsAClassHasThatClass() {
        SizeClasses classes = new SizeClasses(512 * KIB, 2048);
        for (int c = SizeClasses.FIRST_DATA; c < classes.count(); c++) {
            assertEquals(c, classes.classFor(classes.capacity(c)));
            assertEquals(c, classes.largestFilledBy(classes.capacity(c)));
            assertThat(classes.slots(c) * (long) classes.slotBytes(c))
                    .isLessThanOrEqualTo(512 * KIB);
            assertTrue(classes.slotBytes(c) % 16 == 0);
        }
        assertEquals(classes.wholePage(), classes.largestFilledBy(Long.MAX_VALUE));
    }
}
