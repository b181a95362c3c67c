package io.neurocache.predict.record;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.predict.record.AccessRecord.ResponseKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SampledRecorderTest {
    private static final long HOUR = 3_600_000;

    @TempDir Path folder = Path.of("");

    /** Records that each of 1,000 keys is requested the given number of times in an hour. */
    private static void record(SampledRecorder recorder, int hour, int times) {
        for (int i = 0; i < 1_000 * times; i++) {
            String key = "https://example.com/" + i % 1_000;
            recorder.append(new AccessRecord(hour * HOUR, 0, key, 10, ResponseKind.HIT, 0));
        }
    }

    private int read(List<AccessRecord> to) throws IOException {
        return SampledRecorder.read(folder, to::add);
    }

    @Test
    void aQuietSiteIsRecordedCompletely() throws IOException {
        try (SampledRecorder recorder = SampledRecorder.open(folder)) {
            record(recorder, 1, 5);
            record(recorder, 2, 5);
        }
        List<AccessRecord> records = new ArrayList<>();
        assertEquals(0, read(records));
        assertEquals(10_000, records.size());
    }

    @Test
    void aBusySiteIsRecordedForASampleOfItsKeys() throws IOException {
        try (SampledRecorder recorder = SampledRecorder.open(folder)) {
            record(recorder, 1, 5);
            record(recorder, 2, 40);
        }
        // Continues with the same sample.
        try (SampledRecorder recorder = SampledRecorder.open(folder)) {
            record(recorder, 3, 8);
        }
        List<AccessRecord> records = new ArrayList<>();
        int halvings = read(records);
        assertTrue(halvings >= 2, halvings + " halvings");
        Map<String, Integer> counts = new HashMap<>();
        records.forEach(access -> counts.merge(access.key(), 1, Integer::sum));
        double expected = 1_000.0 / (1 << halvings);
        assertTrue(Math.abs(counts.size() - expected) < .4 * expected, counts.size() + " keys");
        // Every request for these keys is there.
        assertTrue(counts.values().stream().allMatch(count -> count == 53), counts::toString);
    }

    @Test
    void aDamagedSampleCountsAsNone() throws IOException {
        for (String text : new String[] {"", "x", "-1", "32"}) {
            Files.writeString(folder.resolve("sampling"), text);
            SampledRecorder.open(folder).close();
            assertEquals(0, read(new ArrayList<>()), text);
        }
    }

    @Test
    void recordsReachTheFilesWhileTheNodeRuns() throws IOException {
        try (SampledRecorder recorder = SampledRecorder.open(folder)) {
            record(recorder, 1, 1);
            record(recorder, 2, 1);
            List<AccessRecord> records = new ArrayList<>();
            read(records);
            assertTrue(records.size() > 1_000, records.size() + " records");
        }
    }
}
