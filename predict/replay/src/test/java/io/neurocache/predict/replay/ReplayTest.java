package io.neurocache.predict.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a replay end to end, from the input file to the report. */
class ReplayTest {
    @TempDir private Path dir;
    private Path file = Path.of("");
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();

    @BeforeEach
    void writeTrace() throws IOException {
        file = dir.resolve("a \"day\", short.csv");
        StringBuilder text = new StringBuilder("time,client,key,size\n");
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 3_000; i++) {
            int key = (int) (200 * Math.pow(random.nextDouble(), 3));
            text.append(i).append(",,k").append(key).append(',').append(1 + key % 90).append('\n');
        }
        Files.writeString(file, text);
    }

    @Test
    void csvHasARowForEachPolicyAndSize() {
        List<String> lines = run("lru,belady", ReplayOutput.CSV).lines().toList();
        assertEquals(
                "trace,policy,fraction,capacity,object_hit,byte_hit,saved,monthly_cost,"
                    + "first,expired,evicted,not_admitted,too_large,origin_requests,origin_bytes,stale,outdated,outdated_of_stale,ns_per_request",
                lines.getFirst());
        assertEquals(5, lines.size());
        assertThat(lines.get(1)).startsWith("\"a \"\"day\"\", short\",lru,0.05,");
    }

    @Test
    void jsonNamesTheSameColumns() {
        String json = run("lru", ReplayOutput.JSON);
        assertThat(json)
                .startsWith(
                        "[\n  {\"trace\":\"a \\\"day\\\", short\",\"policy\":\"lru\","
                                + "\"fraction\":0.05,\"capacity\":");
        assertThat(json).endsWith("}\n]\n");
    }

    @Test
    @Tag("long")
    void theSameSeedGivesTheSameHits() {
        assertEquals(
                withoutTimes(run("all", ReplayOutput.CSV)),
                withoutTimes(run("all", ReplayOutput.CSV)));
    }

    @Test
    @Tag("long")
    void theSameSeedGivesTheSameHitsInASlabThatDrainsPages() throws IOException {
        StringBuilder text = new StringBuilder("key,size\n");
        SplittableRandom random = new SplittableRandom(3);
        for (int i = 0; i < 8_000; i++) {
            // The sizes keep changing, so pages have to change their size class.
            int key = i / 1_000 * 10_000 + random.nextInt(i / 1_000 % 2 == 0 ? 900 : 60);
            int bytes = (key / 10_000 % 2 == 0 ? 8_000 : 150_000) + key * 7_919 % 20_000;
            text.append(key).append(',').append(bytes).append('\n');
        }
        Files.writeString(file, text);
        List<String> args = List.of(file.toString(), "--sizes=8m", "--policies=lru", "-o=csv");
        assertEquals(withoutTimes(run(args)), withoutTimes(run(args)));
    }

    @Test
    @Tag("long")
    void noPolicyBeatsBelady() {
        List<String[]> cells =
                run("all", ReplayOutput.CSV)
                        .lines()
                        .skip(1)
                        .map(line -> line.substring(line.lastIndexOf("short\"") + 7).split(",", -1))
                        .toList();
        for (String[] cell : cells) {
            double best = hits(cells, "belady", cell[1]);
            double hit = hits(cells, cell[0], cell[1]);
            assertTrue(hit <= best, cell[0] + " hits " + hit + ", Belady " + best);
        }
    }

    @Test
    void thePlotHasALineForEachPolicy() throws IOException {
        Path plot = dir.resolve("sizes.svg");
        assertEquals(
                Program.OK,
                ReplayMain.run(
                        options("lru,gdsf,belady", ReplayOutput.TABLE, Optional.of(plot)),
                        new PrintStream(new ByteArrayOutputStream()),
                        new PrintStream(err)));
        String svg = Files.readString(plot);
        assertEquals(3, svg.split("<polyline", -1).length - 1);
        assertThat(svg).endsWith("</svg>\n");
    }

    @Test
    void aMissingFileIsReported() throws IOException {
        Files.delete(file);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertEquals(
                Program.FAILED,
                ReplayMain.run(
                        options("lru", ReplayOutput.CSV, Optional.empty()),
                        new PrintStream(out),
                        new PrintStream(err)));
        assertEquals(0, out.size());
        assertThat(err.toString(StandardCharsets.UTF_8)).contains(file.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "0%", "101%", "x", "1q", "%", "99999999999t"})
    void invalidSizesAreRejected(String text) {
        assertThrows(IllegalArgumentException.class, () -> CacheSize.parse(text));
    }

    @Test
    void acceptsRelativeAndAbsoluteSizes() {
        assertEquals(new CacheSize.Share(0.001), CacheSize.parse("0.1%"));
        assertEquals(new CacheSize.Bytes(3L << 30), CacheSize.parse("3G"));
        assertEquals(new CacheSize.Bytes(17), CacheSize.parse(" 17 "));
    }

    @Test
    void theErrorForAnUnknownPolicyListsTheKnownOnes() {
        IllegalArgumentException e =
                assertThrows(IllegalArgumentException.class, () -> ReplayPolicy.parse("lru,best"));
        assertThat(e.toString()).contains("\"best\": expected all, or one or more of lru, ");
    }

    private static double hits(List<String[]> cells, String policy, String fraction) {
        return cells.stream()
                .filter(cell -> cell[0].equals(policy) && cell[1].equals(fraction))
                .mapToDouble(cell -> Double.parseDouble(cell[3]))
                .findFirst()
                .orElseThrow();
    }

    /**
     * Removes the timings and the results for Caffeine, whose random generator cannot be seeded.
     */
    private static List<String> withoutTimes(String csv) {
        return csv.lines()
                .filter(line -> !line.contains(",caffeine,"))
                .map(line -> line.substring(0, line.lastIndexOf(',')))
                .toList();
    }

    private String run(String policies, ReplayOutput output) {
        return run(options(policies, output, Optional.empty()));
    }

    private String run(List<String> args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        assertEquals(
                Program.OK,
                ReplayMain.run(args, new PrintStream(out), new PrintStream(err)),
                err.toString(StandardCharsets.UTF_8));
        return out.toString(StandardCharsets.UTF_8);
    }

    private List<String> options(String policies, ReplayOutput output, Optional<Path> plot) {
        List<String> args =
                new ArrayList<>(
                        List.of(
                                file.toString(),
                                "--sizes=5%,20%",
                                "--model=rate",
                                "--policies=" + policies,
                                "--output=" + output));
        plot.ifPresent(svg -> args.add("--plot=" + svg));
        return args;
    }
}
