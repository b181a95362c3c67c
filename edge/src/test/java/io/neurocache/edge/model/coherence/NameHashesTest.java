package io.neurocache.edge.model.coherence;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** The hashes are stored in slabs. Changing one would detach the tags of all stored objects. */
class NameHashesTest {
    @Test
    void theHashesOfTagsNeverChange() {
        assertEquals(0xf52a15e9a9b5e89bL, NameHashes.tag(""));
        assertEquals(0xd0137a57d0ef408fL, NameHashes.tag("a"));
        assertEquals(0x9198e60535d1c95cL, NameHashes.tag("release-7"));
        assertEquals(0xb45b14a28c43db11L, NameHashes.tag("\u00fc\u20ac"));
    }

    @Test
    void theHashesOfKeysNeverChange() {
        assertEquals(0xe9d327596b869820L, NameHashes.key(""));
        assertEquals(0xb0a9dc4c6b0cce11L, NameHashes.key("a"));
        assertEquals(0x15b82de6c78dca6aL, NameHashes.key("img/a.png"));
    }

    @Test
    void equalTagsAndKeysHaveDifferentHashes() {
        assertNotEquals(NameHashes.tag("a"), NameHashes.key("a"));
    }

    @Test
    void tagsKeepTheirOrder() {
        assertArrayEquals(
                new long[] {NameHashes.tag("b"), NameHashes.tag("a")},
                NameHashes.tags(List.of("b", "a")));
    }
}
