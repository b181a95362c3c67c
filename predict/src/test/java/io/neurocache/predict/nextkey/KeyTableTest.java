package io.neurocache.predict.nextkey;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Field;
import org.junit.jupiter.api.Test;

class KeyTableTest {
    @Test
    void aReferenceToAReplacedKeyIsDetected() {
        KeyTable keyTable = new KeyTable(8, 0);
        int first = keyTable.reference(keyTable.admit("/first", ResourceKind.PAGE));
        assertEquals("/first", keyTable.name(keyTable.slot(first)));
        for (int i = 0; i < 1_000; i++) {
            keyTable.count(keyTable.admit("/" + i, ResourceKind.PAGE));
        }
        assertEquals(-1, keyTable.slot(first));
        assertEquals(-1, keyTable.slot(KeyTable.NONE));
    }

    @Test
    void theLeastPopularKeyIsReplaced() {
        KeyTable keyTable = new KeyTable(8, 0);
        for (int i = 0; i < 8; i++) {
            int slot = keyTable.admit("/" + i, ResourceKind.PAGE);
            for (int count = 0; count <= i; count++) {
                keyTable.count(slot);
            }
        }
        int reference = keyTable.reference(keyTable.admit("/0", ResourceKind.PAGE));
        keyTable.admit("/new", ResourceKind.PAGE);
        assertEquals(-1, keyTable.slot(reference));
    }

    @Test
    void emptySlotsAreUsedFirst() {
        KeyTable keyTable = new KeyTable(8, 0);
        int[] references = new int[8];
        for (int i = 0; i < 8; i++) {
            references[i] = keyTable.reference(keyTable.admit("/" + i, ResourceKind.PAGE));
        }
        for (int reference : references) {
            assertNotEquals(-1, keyTable.slot(reference));
        }
    }

    @Test
    void popularityDecaysAndStaysAShareThroughRescaling() {
        KeyTable keyTable = new KeyTable(8, 0);
        int before = keyTable.admit("/before", ResourceKind.PAGE);
        int now = keyTable.admit("/now", ResourceKind.PAGE);
        for (int i = 0; i < 1_000; i++) {
            keyTable.count(before);
        }
        for (int i = 0; i < 300_000; i++) {
            keyTable.count(now);
        }
        assertTrue(keyTable.popularity(now) > .99 && keyTable.popularity(now) <= 1.001);
        assertTrue(keyTable.popularity(before) < .001);
        assertEquals(300_000, keyTable.age(before));
    }

    @Test
    void theDirectoryEndsAtTheLastSlashBeforeAQuery() {
        KeyTable keyTable = new KeyTable(64, 0);
        int directory = keyTable.directory(keyTable.admit("/a/b", ResourceKind.PAGE));
        assertEquals(
                directory, keyTable.directory(keyTable.admit("/a/c?x=/y/z", ResourceKind.PAGE)));
        assertNotEquals(directory, keyTable.directory(keyTable.admit("/b/c", ResourceKind.PAGE)));
        assertNotEquals(
                directory, keyTable.directory(keyTable.admit("nothing", ResourceKind.PAGE)));
    }

    @Test
    void changingTheKindChangesNothingElse() {
        KeyTable keyTable = new KeyTable(8, 0);
        int slot = keyTable.admit("/a/b", ResourceKind.PAGE);
        int reference = keyTable.reference(slot);
        int directory = keyTable.directory(slot);
        keyTable.setKind(slot, ResourceKind.OTHER);
        assertEquals(ResourceKind.OTHER.number, keyTable.kind(slot));
        assertEquals(slot, keyTable.slot(reference));
        assertEquals(directory, keyTable.directory(slot));
    }

    /** Two billion requests would take a minute, so the counter is set. */
    @Test
    void agesDoNotOverflow() throws ReflectiveOperationException {
        KeyTable keyTable = new KeyTable(8, 0);
        int requested = keyTable.admit("/requested", ResourceKind.PAGE);
        keyTable.count(requested);
        int neverAsked = keyTable.admit("/never", ResourceKind.PAGE);
        int now = keyTable.admit("/now", ResourceKind.PAGE);
        Field requests = KeyTable.class.getDeclaredField("requests");
        requests.setAccessible(true);
        for (int i = 0; i < 20; i++) {
            requests.setInt(keyTable, requests.getInt(keyTable) + (1 << 28));
            for (int counted = 0; counted < 240_000; counted++) {
                keyTable.count(now);
            }
            assertTrue(keyTable.age(requested) >= 1 << 28, "age " + keyTable.age(requested));
            assertEquals(Integer.MAX_VALUE, keyTable.age(neverAsked));
        }
    }

    @Test
    void aKeyNeverRequestedHasTheMaximumAge() {
        KeyTable keyTable = new KeyTable(8, 0);
        int slot = keyTable.admit("/a", ResourceKind.PAGE);
        assertEquals(Integer.MAX_VALUE, keyTable.age(slot));
        keyTable.count(slot);
        assertEquals(0, keyTable.age(slot));
    }

    @Test
    void longNamesAreLimitedInBytesAndLeaveRoomForShortOnes() {
        KeyTable keyTable = new KeyTable(16_384, 0);
        long chars = 0;
        for (int i = 0; i < 10_000; i++) {
            chars += keyTable.name(keyTable.admit(i + "x".repeat(500), ResourceKind.PAGE)).length();
        }
        assertTrue(chars < 2 << 20, chars + " chars");
        assertEquals("/short", keyTable.name(keyTable.admit("/short", ResourceKind.PAGE)));
    }
}
