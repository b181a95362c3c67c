package io.neurocache.neurod.admin;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.testing.LinearTime;
import io.neurocache.testing.Subprocess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LineDiffTest {
    @Test
    void showsChangedLinesAndTheirPlace() {
        assertEquals(List.of(), LineDiff.between("a\nb\n", "a\nb"));
        assertEquals(List.of("+ a"), LineDiff.between("", "a"));
        assertEquals(List.of("  a", "- b", "+ x"), LineDiff.between("a\nb\nc\n", "a\nx\nc\n"));
        assertEquals(
                List.of("  s", "- 1", "+ 0", "+ 4"),
                LineDiff.between("s\n1\n2\n3\ne", "s\n0\n2\n3\n4\ne"));
    }

    @Test
    void showsAVeryLargeChangeAsAReplacement() {
        String old = "a\n".repeat(3000);
        List<String> changes = LineDiff.between("x\n" + old, "y\n" + old + "b\n" + old + "z");
        assertEquals(3001 + 6003, changes.size());
        assertEquals("- x", changes.getFirst());
        assertEquals("+ z", changes.getLast());
    }

    @Test
    void showsOnlyTheChangedLinesOfALongFile() {
        String old = redirects(10_000);
        String next =
                old.replace("/old-0\n", "/older\n")
                                .replace("/old-5000\n", "")
                                .replace("/old-9999\n", "/old-9999\n301\n")
                        + "/old-5000\n";

        assertThat(LineDiff.between(old, next))
                .containsExactly("- /old-0", "+ /older", "- /old-5000", "+ 301", "+ /old-5000");
    }

    @Test
    void comparesReorderedFilesInLinearTime() {
        LinearTime.assertLinear(
                "a reversed file",
                4_000,
                LineDiffTest::redirects,
                text ->
                        LineDiff.between(
                                text, String.join("\n", text.lines().toList().reversed())));
    }

    private static String redirects(int count) {
        return IntStream.range(0, count).mapToObj(i -> "/old-" + i + "\n301\n").collect(joining());
    }

    @Test
    void gitAppliesThePatch(@TempDir Path folder) throws Exception {
        String middle = "1\n2\n3\n4\n5\n6\n7\n8\n";
        List<String> texts =
                List.of(
                        "a\n",
                        "a",
                        "a\nb",
                        "x\nb",
                        "a\r\nb\r\n",
                        "a\r\nü\nb\r\n",
                        middle,
                        "a\n" + middle + "b\n",
                        middle,
                        redirects(600),
                        redirects(601).replace("/old-7\n", "").replace("/old-40", "/new-40")
                                + "/old-7",
                        "x\n".repeat(5_000));
        Path file = Files.writeString(folder.resolve("my sites.yaml"), "first\n");
        for (String next : texts) {
            Files.writeString(
                    folder.resolve("change.patch"),
                    LineDiff.patch("my sites.yaml", Files.readString(file), next));
            Process git =
                    Subprocess.builder(
                                    List.of("git", "apply", "--whitespace=nowarn", "change.patch"))
                            .directory(folder.toFile())
                            .redirectErrorStream(true)
                            .start();
            assertThat(git.getInputStream()).hasContent("");
            assertThat(git.waitFor()).isZero();
            assertThat(Files.readString(file)).isEqualTo(next);
        }
        assertThat(LineDiff.patch("a", middle, middle)).isEmpty();
    }
}
