package io.neurocache.edge.cache;

import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Repeats {@link ProtocolsIT} with a body that is larger than any flow-control window or buffer.
 */
@Order(1)
class ProtocolsSlowIT {
    @Test
    void everyProtocolDeliversALargeBody(@TempDir Path folder) throws Exception {
        ProtocolsIT test = new ProtocolsIT();
        test.folder = folder;
        test.everyProtocolDeliversTheOriginsBytes(200 << 20);
    }
}
