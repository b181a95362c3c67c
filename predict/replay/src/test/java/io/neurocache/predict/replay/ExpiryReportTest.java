package io.neurocache.predict.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how a replay accounts for changes, stale responses and transferred bytes. */
class ExpiryReportTest {
    @TempDir private Path folder;
    private final StringBuilder log = new StringBuilder("time,key,status,bytes\n");

    private void request(int minute, String key, int status, int bytes) {
        log.append("%d,%s,%d,%d\n".formatted(1_700_000_000 + 60 * minute, key, status, bytes));
    }

    private String replay(String... options) throws IOException {
        List<String> args = new ArrayList<>(List.of(options));
        args.addAll(List.of("--policies=lru", "--sizes=100%", "--model=rate"));
        args.add(Files.writeString(folder.resolve("log"), log).toString());
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int code = ReplayMain.run(args, new PrintStream(out), new PrintStream(err));
        assertThat(code).as(err.toString(UTF_8)).isZero();
        return out.toString(UTF_8).replaceAll(" +", " ");
    }

    @Test
    void comparesALongerLifetimeWithAStaleWindow() throws IOException {
        for (int i = 0; i < 50; i++) {
            request(20 * i, "/about", 200, 1_000);
            request(20 * i, "/news", 200, 1_000 + i);
        }

        assertThat(replay())
                .contains("lifetime of 10m and room for every object, 100 requests would have")
                .contains("min-ttl: 1h -66.0 -66.0 -66.0 33.00 0.00")
                .contains("stale-while-revalidate: 1h -98.0 0.0 0.0 49.00 50.00");
    }

    @Test
    void onlyANewSizeOfACompleteResponseIsAChange() throws IOException {
        request(0, "/", 304, 0);
        request(20, "/", 200, 1_000);
        request(40, "/", 206, 10);
        request(50, "/", 404, 20);
        request(60, "/", 200, 300);
        request(80, "/", 200, 1_000);

        assertThat(
                        replay(
                                "--ttl=10m",
                                "--stale-while-revalidate=1h",
                                "--prefetch-budget=0",
                                "-o=json"))
                .contains(
                        "\"stale\":0.800000,\"outdated\":0.200000,\"outdated_of_stale\":0.250000");
    }

    @Test
    void changesAreInferredAfterALogIsSorted() throws IOException {
        log.setLength(0);
        for (int day = 4; day > 0; day--) {
            log.append(
                    "192.0.2.1 - - [0%d/Oct/2025:00:00:00 +0000] \"GET / HTTP/1.1\" 200 %d\n"
                            .formatted(day, day == 4 ? 2_000 : 1_000));
        }

        assertThat(replay("-o=json")).contains("\"outdated\":0.250000");
    }

    @Test
    void aRevalidationIsFreeOnlyIfTheObjectIsUnchangedAndHasAValidator() throws IOException {
        for (int i = 0; i < 3; i++) {
            request(20 * i, "/generated", 200, 1);
            request(20 * i, "/static", i == 2 ? 304 : 200, 10);
            request(20 * i, "/logo.png", 200, 100);
            request(20 * i, "/edited.css", 200, i == 0 ? 999 : 1_000);
        }

        assertThat(replay("--ttl=10m", "--prefetch-budget=0", "-o=json"))
                .contains("\"origin_requests\":12,\"origin_bytes\":2113,");
    }

    @Test
    void aLogWithoutChangesIsNotReportedAsSafe() throws IOException {
        request(0, "/", 200, 1_000);
        request(20, "/", 200, 1_000);

        assertThat(replay())
                .contains("stale-while-revalidate: 1h -50.0 0.0 0.0\n")
                .contains("The risk of outdated responses is unknown");
    }
}
