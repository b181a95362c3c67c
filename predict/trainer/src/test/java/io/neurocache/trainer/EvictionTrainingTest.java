package io.neurocache.trainer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.predict.model.WeightSchedule;
import io.neurocache.predict.record.AccessRecord;
import io.neurocache.predict.record.AccessRecord.ResponseKind;
import io.neurocache.predict.record.SampledRecorder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EvictionTrainingTest {
    private static final String SHOP = "https://shop.example.com";
    private static final String WIKI = "https://wiki.example.com";

    /** 2025-06-01, 00:00 UTC. */
    private static final long START = 1_748_736_000L;

    private static final int DAY = 86_400;
    private static final int OBJECT_BYTES = 10_000;

    @TempDir Path folder = Path.of("");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    private int train(String... more) {
        Path record = folder.resolve("week");
        String file = folder.resolve("schedule").toString();
        List<String> args =
                new ArrayList<>(
                        List.of(
                                "--eviction",
                                "--record",
                                record.toString(),
                                "--slab-size",
                                Integer.toString(300 * OBJECT_BYTES),
                                "--out",
                                file));
        args.addAll(List.of(more));
        return TrainerMain.run(
                args,
                new ByteArrayInputStream(new byte[0]),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8),
                _ -> {});
    }

    /**
     * Records requests to two sites, a few of which are popular.
     *
     * @param downHours the shop's origin fails from 1:00 UTC for this many hours each day
     */
    private void record(int days, int downHours) throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        try (SampledRecorder recorder = SampledRecorder.open(folder.resolve("week"))) {
            for (int second = 0; second < days * DAY; second += 4) {
                int number = (int) (4_000 * Math.pow(random.nextDouble(), 3));
                String site = number % 4 == 0 ? SHOP : WIKI;
                int hour = second % DAY / 3_600;
                boolean isDown = site.equals(SHOP) && hour >= 1 && hour < 1 + downHours;
                recorder.append(
                        new AccessRecord(
                                (START + second) * 1_000,
                                1,
                                site + "/" + number,
                                OBJECT_BYTES,
                                isDown ? ResponseKind.FAILED : ResponseKind.FETCHED,
                                isDown ? 0 : 50_000));
            }
        }
    }

    @Test
    void anAgentKeepsWhatAnOriginCannotSendAtNight() throws IOException {
        assumeTrue(Torch.isAvailable(), Torch.absence());
        record(5, 4);
        assertEquals(TrainerMain.OK, train("--seconds", "30"), err::toString);
        assertTrue(out.toString(UTF_8).startsWith("{\"pays\":true"), out::toString);
        WeightSchedule schedule =
                WeightSchedule.parse(Files.readString(folder.resolve("schedule")));
        assertTrue(schedule.weight(SHOP, 2) > 1, "the shop's objects stay at 1:00");
        assertEquals(1, schedule.weight(WIKI, 2));
        // A worse one does not replace it.
        assertEquals(TrainerMain.OK, train("--seconds", "1"), err::toString);
        assertEquals(schedule, WeightSchedule.parse(Files.readString(folder.resolve("schedule"))));
    }

    @Test
    void withoutFailuresThereIsNothingToLearn() throws IOException {
        Files.writeString(folder.resolve("schedule"), "an earlier one");
        record(3, 0);
        assertEquals(TrainerMain.OK, train(), err::toString);
        assertTrue(out.toString(UTF_8).startsWith("{\"pays\":false"), out::toString);
        assertFalse(Files.exists(folder.resolve("schedule")));
    }

    @Test
    void aShortRecordIsNotEnough() throws IOException {
        record(2, 4);
        assertEquals(TrainerMain.TOO_FEW_REQUESTS, train(), err::toString);
        assertTrue(
                err.toString(UTF_8).contains("covers 48 hours, at least 72 needed"), err::toString);
    }

    @Test
    void theSizeOfTheCacheIsRequired() {
        int code =
                TrainerMain.run(
                        List.of("--eviction", "--record", "week"),
                        new ByteArrayInputStream(new byte[0]),
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        _ -> {});
        assertEquals(TrainerMain.WRONG_USAGE, code);
        assertTrue(err.toString(UTF_8).contains("--slab-size is required"), err::toString);
    }
}
