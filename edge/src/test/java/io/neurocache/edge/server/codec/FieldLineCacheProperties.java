package io.neurocache.edge.server.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.nio.charset.StandardCharsets;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

/** The cache may drop any line, but must never confuse two lines. */
final class FieldLineCacheProperties {
    @Provide
    Arbitrary<List<String>> lines() {
        Arbitrary<String> line =
                Arbitraries.strings().ofMinLength(0).ofMaxLength(220).withCharRange('a', 'c');
        return line.list().ofMaxSize(600);
    }

    @Property(tries = 200)
    void findsOnlyLinesWithTheSameBytes(@ForAll("lines") List<String> lines) {
        FieldLineCache<String> table = new FieldLineCache<>();
        for (String line : lines) {
            byte[] bytes = ("<" + line + ">").getBytes(StandardCharsets.ISO_8859_1);
            String found = table.find(bytes, 1, bytes.length - 1);
            if (found == null) {
                table.add(bytes, 1, bytes.length - 1, line);
            } else {
                assertEquals(line, found);
            }
        }
    }

    @Example
    void returnsTheSameObjectForARepeatedLine() {
        FieldLineCache<Object> table = new FieldLineCache<>();
        byte[] line = "Host: a".getBytes(StandardCharsets.ISO_8859_1);
        Object made = new Object();
        table.add(line, 0, line.length, made);
        assertSame(made, table.find(line, 0, line.length));
        assertNull(table.find(line, 0, line.length - 1));
    }

    /** There are more pairs than slots, so some have the same hash. */
    @Example
    void twoLinesOfOneHeadNeverEvictEachOther() {
        byte[] one = "Host: a".getBytes(StandardCharsets.ISO_8859_1);
        for (int i = 0; i < 10 * FieldLineCache.SLOTS; i++) {
            FieldLineCache<String> table = new FieldLineCache<>();
            byte[] other = ("Age: " + i).getBytes(StandardCharsets.ISO_8859_1);
            table.add(one, 0, one.length, "one");
            table.add(other, 0, other.length, "other");
            assertEquals("one", table.find(one, 0, one.length));
            assertEquals("other", table.find(other, 0, other.length));
        }
    }

    @Example
    void doesNotCacheOverlongLines() {
        FieldLineCache<Object> table = new FieldLineCache<>();
        byte[] line = new byte[FieldLineCache.MAX_LINE_BYTES + 1];
        table.add(line, 0, line.length, new Object());
        assertNull(table.find(line, 0, line.length));
    }
}
