package io.neurocache.trainer;

import io.neurocache.predict.trace.TraceReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/** Synthetic logs as CSV. */
final class Logs {
    static final int PERIOD_SECONDS = 7_200;
    static final int FOLLOW_UP_SECONDS = 900;

    private static final long START = 1_700_000_000;

    private Logs() {}

    record Line(long second, int client, int key) {}

    /** Each of 60 keys gets a visit every two hours, and another a quarter of an hour later. */
    static String pairs() {
        SplittableRandom random = new SplittableRandom(1);
        List<Line> lines = new ArrayList<>();
        for (int key = 0; key < 60; key++) {
            for (int at = random.nextInt(PERIOD_SECONDS); at < 2 * 86_400; at += PERIOD_SECONDS) {
                lines.add(new Line(at, key, key));
                lines.add(new Line(at + FOLLOW_UP_SECONDS + random.nextInt(20), key, key));
            }
        }
        return csv(lines);
    }

    /** New clients request 300 keys of unequal popularity at random, for a day. */
    static String random() {
        SplittableRandom random = new SplittableRandom(2);
        List<Line> lines = new ArrayList<>();
        for (int client = 0; client < 3_000; client++) {
            lines.add(
                    new Line(
                            random.nextInt(86_400),
                            client,
                            (int) Math.pow(300, random.nextDouble())));
        }
        return csv(lines);
    }

    static String csv(List<Line> lines) {
        return lines.stream()
                .sorted(Comparator.comparingLong(Line::second))
                .map(line ->
                        (START + line.second()) + "," + line.client() + ",/" + line.key() + ",1\n")
                .collect(Collectors.joining("", "time,client,key,size\n", ""));
    }

    static Requests requests(String csv) throws IOException {
        Path file = Files.createTempFile("log", ".csv");
        try {
            Files.writeString(file, csv);
            return Requests.of(TraceReader.readAll(List.of(file), null, _ -> {}).getFirst());
        } finally {
            Files.delete(file);
        }
    }
}
