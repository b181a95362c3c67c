package io.neurocache.predict.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the command's conclusions for example logs whose correct results are known. */
class AnswerTest {
    private static final int MIB = 1 << 20;

    @TempDir private Path folder;

    /** 40 objects of 1 MiB, requested in turn for ten days: only a cache for all of them helps. */
    private Path loop(String line) throws IOException {
        StringBuilder log = new StringBuilder();
        for (int i = 0; i < 4_000; i++) {
            log.append(line.formatted(1 + i / 400, i / 20 % 24, i * 3 % 60, i % 40, MIB));
        }
        return Files.writeString(folder.resolve("access.log"), log);
    }

    private static final String COMBINED =
            "192.0.2.1 - - [%02d/Oct/2025:%02d:%02d:00 +0000] \"GET /%d HTTP/1.1\" 200 %d\n";

    private String answer(Path log, String sizes, String prices, Optional<Path> plot) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> options =
                new ArrayList<>(List.of(log.toString(), "--policies=lru,gdsf", "--model=rate"));
        options.addAll(List.of("--sizes", sizes, "--price", prices));
        plot.ifPresent(svg -> options.add("--plot=" + svg));
        assertEquals(
                Program.OK,
                ReplayMain.run(
                        options,
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8)),
                err.toString(UTF_8));
        return out.toString(UTF_8);
    }

    @Test
    @Tag("long")
    void recommendsTheSmallestCacheThatFitsEverything() throws IOException {
        Path plot = folder.resolve("sizes.svg");
        String answer = answer(loop(COMBINED), "", "", Optional.of(plot));
        assertThat(answer)
                .startsWith("access: 4,000 requests in 9 days for 40 objects totaling 40 MiB");
        assertThat(answer)
                .contains(
                        "With a cache of 64 MiB, lru would have saved 99.0 % of the origin cost,"
                                + " gdsf 99.0 %.");
        assertThat(answer)
                .contains("64 MiB   99.0    99.0              0.1        0.01  lru       <- best");
        assertThat(answer).contains("1.0 % of the requests were for new objects");
        assertThat(answer).contains("All objects in the log fit");
        String svg = Files.readString(plot);
        assertEquals(2, svg.split("<polyline", -1).length - 1);
        assertThat(svg).contains("prefers-color-scheme: dark").contains(">64 MiB<");
    }

    @Test
    @Tag("long")
    void pricesDetermineTheRecommendation() throws IOException {
        Path log = loop(COMBINED);
        String answer = answer(log, "", "gb=100,million-requests=0", Optional.empty());
        assertThat(answer).contains("lru would have saved 99.0 % of the origin cost");
        assertThat(answer)
                .contains(
                        "most cost-effective. Monthly cache and origin costs would be 12.59 with"
                                + " lru, 12.59 with gdsf, compared with 1258.55 without a cache.");
    }

    @Test
    @Tag("long")
    void makesNoRecommendationForASingleSize() throws IOException {
        String answer = answer(loop(COMBINED), "16MiB", "", Optional.empty());
        assertThat(answer)
                .contains(
                        "With lru, the cache served 0.0 % of the requests and 0.0 % of the bytes.");
        assertThat(answer).doesNotContain("best", "cost-effective");
        assertThat(answer).contains("full after less than 1 % of the log.");
    }

    @Test
    void explainsHowToAddMissingSizes() throws IOException {
        Path log = loop(COMBINED.replace("%d\n", "-\n"));
        String answer = answer(log, "", "", Optional.empty());
        assertThat(answer).contains("With a cache of 64 objects, lru would have saved 99.0 %");
        assertThat(answer).contains("Add $body_bytes_sent (nginx)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"cache", "gb=-1", "gb=x", "disk=1", "gb=1,", "gb=NaN", "gb=Infinity"})
    void invalidPricesAreRejected(String text) {
        assertThrows(IllegalArgumentException.class, () -> Prices.parse(text));
    }
}
