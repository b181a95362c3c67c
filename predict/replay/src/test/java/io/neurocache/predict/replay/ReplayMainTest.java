package io.neurocache.predict.replay;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplayMainTest {
    @TempDir Path folder = Path.of("");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private Path trace = Path.of("");

    /**
     * Requests keys a to d in turn, ten times. With space for three objects LRU has no hits, with
     * space for four it misses only the first requests.
     */
    @BeforeEach
    void write() throws IOException {
        StringBuilder csv = new StringBuilder("time,client,key,size\n");
        for (int i = 0; i < 40; i++) {
            csv.append(i).append(",1,").append("abcd".charAt(i % 4)).append(",100\n");
        }
        trace = Files.writeString(folder.resolve("trace.csv"), csv);
    }

    private int run(String... args) {
        return ReplayMain.run(
                Arrays.asList(args),
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8));
    }

    @Test
    void printsTheReportToStdoutAndProgressToStderr() {
        int code =
                run(
                        trace.toString(),
                        "--sizes",
                        "300,100%",
                        "--policies",
                        "lru,belady",
                        "-o",
                        "csv");
        assertEquals(0, code, err.toString(UTF_8));
        List<String> lines =
                out.toString(UTF_8).lines().map(line -> line.replaceFirst(",[^,]*$", "")).toList();
        assertEquals(
                List.of(
                        "trace,policy,fraction,capacity,object_hit,byte_hit,saved,monthly_cost",
                        "trace,lru,0.75,300,0.000000,0.000000,0.000000,",
                        "trace,belady,0.75,300,0.675000,0.675000,0.675000,",
                        "trace,lru,1,400,0.900000,0.900000,0.900000,",
                        "trace,belady,1,400,0.900000,0.900000,0.900000,"),
                lines);
        assertTrue(err.toString(UTF_8).contains("40 requests"), err.toString(UTF_8));
    }

    @Test
    void evaluatesPredictionOnRequest() {
        assertEquals(0, run(trace.toString(), "--predict", "-o", "csv"), err.toString(UTF_8));
        List<String> lines = out.toString(UTF_8).lines().toList();
        assertEquals("trace,model,steps,top1,top5,won1,lost1,p1,won5,lost5,p5", lines.getFirst());
        // The first four of the 39 steps have no precedent.
        assertTrue(lines.get(1).matches("trace,markov-1,39,0\\.8974,.*"), lines.get(1));
        assertTrue(lines.getLast().startsWith("trace,ranker,39,"), lines.toString());
    }

    @Test
    void plotsASingleSize() throws IOException {
        Path plot = folder.resolve("sizes.svg");
        assertEquals(
                0,
                run(
                        trace.toString(),
                        "--sizes",
                        "300",
                        "--policies",
                        "lru,s3fifo",
                        "--plot",
                        plot.toString()));
        String svg = Files.readString(plot);
        assertTrue(svg.startsWith("<svg") && !svg.contains("NaN"), svg);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--sizes|many|is not a cache size",
                "--policies|best|unknown policy",
                "--objective|cpu|--objective must be one of hits, bytes, time, money, not",
                "--price|gb|--price must be like cache=3",
                "--log-format|%h %b|the log format has no URL: add",
                "--seed|x|--seed must be a whole number",
                "--output|xml|--output must be one of table, csv, json, not",
                "--what|x|Unknown option",
            })
    void invalidUsagePrintsAnErrorAndAHint(String option, String value, String message) {
        assertEquals(2, run(trace.toString(), option, value));
        String output = err.toString(UTF_8);
        assertTrue(output.startsWith("error: ") && output.contains(message), output);
        assertTrue(output.contains("\nhint: "), output);
    }

    @Test
    void requiresAnExistingTrace() {
        assertEquals(2, run());
        assertEquals(1, run(folder.resolve("none.csv").toString()));
        assertTrue(err.toString(UTF_8).contains("none.csv"), err.toString(UTF_8));
    }

    @Test
    void printsHelpToStdout() {
        assertEquals(0, run("--help"));
        assertTrue(out.toString(UTF_8).contains("neurod replay FILE... [OPTION...]"));
    }
}
