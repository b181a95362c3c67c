package io.neurocache.base;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class PluralTest {
    @Test
    void onlyOneIsSingular() {
        assertEquals("0 objects", Plural.of(0, "object"));
        assertEquals("1 object", Plural.of(1, "object"));
        assertEquals("2 objects", Plural.of(2, "object"));
    }
}
