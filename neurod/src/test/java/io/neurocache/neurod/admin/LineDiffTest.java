package io.neurocache.neurod.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

class LineDiffTest {
    @Test
    void showsChangedLinesAndTheirPlace() {
        assertEquals(List.of(), LineDiff.between("a\nb\n", "a\nb"));
        assertEquals(List.of("+ a"), LineDiff.between("", "a"));
        assertEquals(List.of("  a", "- b", "+ x"), LineDiff.between("a\nb\nc\n", "a\nx\nc\n"));
        assertEquals(
                List.of("  s", "- 1", "+ 0", "+ 4"),
                LineDiff.between("s\n1\n2\n3\ne", "s\n0\n2\n3\n4\ne"));
    }

    @Test
    void showsAVeryLargeChangeAsAReplacement() {
        String old = "a\n".repeat(3000);
        List<String> changes = LineDiff.between("x\n" + old, "y\n" + old + "b\n" + old + "z");
        assertEquals(3001 + 6003, changes.size());
        assertEquals("- x", changes.getFirst());
        assertEquals("+ z", changes.getLast());
    }
}
