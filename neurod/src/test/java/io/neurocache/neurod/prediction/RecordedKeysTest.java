package io.neurocache.neurod.prediction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.neurocache.predict.record.AccessRecord;
import io.neurocache.predict.record.AccessRecorder;
import io.neurocache.predict.record.AccessRecords;
import io.neurocache.predict.record.RecordLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RecordedKeysTest {
    @Test
    void recordsHaveNoSecretsButTellObjectsApart(@TempDir Path folder) throws IOException {
        try (AccessRecorder recorder =
                AccessRecorder.open(folder, RecordLimits.DEFAULT, new RecordedKeys())) {
            for (String key : List.of("a?v=1", "a?token=one", "a?token=two", "a?token=one")) {
                recorder.append(new AccessRecord(1, 2, key, 3, AccessRecord.ResponseKind.HIT, 0));
            }
        }
        List<String> keys = new ArrayList<>();
        AccessRecords.read(folder, record -> keys.add(record.key()));

        assertEquals("a?v=1", keys.getFirst());
        assertEquals(keys.get(1), keys.get(3));
        assertEquals(3, Set.copyOf(keys).size());
        assertFalse(keys.toString().contains("one"), keys::toString);
    }
}
