package io.neurocache.edge.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.base.CFunction;
import io.neurocache.base.OffHeapTable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated
@Tag("long")
final class NativeHeapTest {
    private static final int TABLE_BYTES = 256 << 20;

    /**
     * The tolerance of half the table's size is far more than the JIT compilers allocate during the
     * test.
     */
    @Test
    void cacheTablesDoNotCountAsQuicMemory() {
        assumeTrue(CFunction.exists("mallinfo2"), "needs glibc 2.33 or later");
        long before = NativeHeap.usedBytes();
        assertThat(before).isNotZero();

        var table = new OffHeapTable(TABLE_BYTES / 4_096);
        table.putInt(0, 0, 1);
        long growth = NativeHeap.usedBytes() - before;

        assertThat(OffHeapTable.totalBytes()).isGreaterThanOrEqualTo(TABLE_BYTES);
        assertTrue(growth < TABLE_BYTES / 2, growth + " bytes");
        assertEquals(1, table.getInt(0, 0));
    }
}
