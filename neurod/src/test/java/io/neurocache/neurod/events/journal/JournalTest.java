package io.neurocache.neurod.events.journal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalTest {
    private static final long NOW = 1_795_348_800_000L;
    private static final long FIRST = NOW * 1_000;
    private static final JournalLimits TINY = new JournalLimits(4 << 10, 3);

    @TempDir Path directory;

    private final List<Long> found = new ArrayList<>();
    private Journal journal;

    @BeforeEach
    void open() throws IOException {
        journal = reopened();
    }

    @AfterEach
    void close() throws IOException {
        journal.close();
    }

    private Journal reopened() throws IOException {
        return Journal.open(directory, TINY, NOW, line -> found.add(line.id()));
    }

    /** Simulates a restart of the process. */
    private void restart() throws IOException {
        journal.close();
        found.clear();
        journal = reopened();
    }

    private static Event event(String text) {
        return new Event(NOW, 1, 0, new EventBody.Annotation(text));
    }

    private static Event snapshot() {
        return new Event(
                NOW, 1, 0, new EventBody.Snapshot(1, "", 0, 0, 0, 0, List.of(), List.of()));
    }

    private long append() throws IOException {
        return journal.append(event("x".repeat(200)), JournalTest::snapshot);
    }

    private void append(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            append();
        }
    }

    /** Appends events until there are this many segments. */
    private void appendFiles(int count) throws IOException {
        while (files().size() < count) {
            append(1);
        }
    }

    private List<Path> files() {
        try (var all = Files.list(directory)) {
            return all.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String firstOf(Path file) {
        return file.getFileName().toString().replace(".ndjson", "");
    }

    private List<Line> read(long from) throws IOException {
        List<Line> lines = new ArrayList<>();
        Journal.Cursor cursor = journal.cursor(from);
        boolean hasMore = true;
        while (hasMore) {
            hasMore = journal.read(cursor, 1_000, lines::add);
        }
        return lines;
    }

    private List<Long> idsFrom(long from) throws IOException {
        return read(from).stream().map(Line::id).toList();
    }

    private static List<Long> range(long from, long to) {
        return LongStream.rangeClosed(from, to).boxed().toList();
    }

    /** Replaces text in a file. */
    private static void corrupt(Path file, String from, String to) throws IOException {
        String text = Files.readString(file);
        assertTrue(text.contains(from), text);
        Files.writeString(file, text.replace(from, to));
    }

    // ---- Ids.

    @Test
    void recoversAfterItsDirectoryWasDeleted() throws IOException {
        append(1);
        Files.delete(files().getFirst());
        Files.delete(directory);
        append(30);

        assertFalse(files().isEmpty());
        assertEquals(List.of(journal.newest()), idsFrom(journal.newest()));
    }

    @Test
    void aNewJournalStartsAtTheCurrentTimeWithASnapshot() throws IOException {
        assertEquals(FIRST, journal.oldest());
        assertEquals(FIRST - 1, journal.newest());

        assertEquals(FIRST + 1, append());

        assertEquals("snapshot", read(FIRST).getFirst().type());
        assertEquals(FIRST + 1, journal.newest());
    }

    @Test
    void idsAreConsecutiveAcrossSegmentsAndRestarts() throws IOException {
        for (int i = 0; i < 3; i++) {
            append(10);
            restart();
        }
        assertTrue(files().size() > 1, "the test needs several segments");
        assertEquals(range(FIRST, journal.newest()), idsFrom(journal.oldest()));
    }

    @Test
    void eventsAreReadableAtOnce() throws IOException {
        append();
        assertEquals(range(FIRST, FIRST + 1), idsFrom(FIRST));
    }

    @Test
    void reportsExistingLinesInOrder() throws IOException {
        append(5);
        restart();
        assertEquals(range(FIRST, FIRST + 5), found);
    }

    // ---- Segments.

    @Test
    void eachSegmentStartsWithASnapshot() throws IOException {
        appendFiles(3);
        for (Path file : files()) {
            String first = Files.readString(file).lines().findFirst().orElseThrow();
            assertTrue(first.contains("\"type\":\"snapshot\""), first);
            assertTrue(first.startsWith("{\"seq\":" + firstOf(file)));
        }
    }

    @Test
    void deletesTheOldestSegmentAtTheLimit() throws IOException {
        appendFiles(3);
        Path oldest = files().getFirst();
        while (Files.exists(oldest)) {
            append(1);
        }
        assertEquals(TINY.files(), files().size());
        assertTrue(journal.oldest() > FIRST);
        assertEquals(range(journal.oldest(), journal.newest()), idsFrom(journal.oldest()));
    }

    @Test
    void ignoresOtherFiles() throws IOException {
        append(1);
        Files.writeString(directory.resolve("notes.ndjson"), "mine");
        Files.writeString(directory.resolve("99999999999999999999999.ndjson"), "mine");
        restart();
        assertEquals(FIRST + 1, journal.newest());
        assertEquals(3, files().size());
    }

    @Test
    void findsTheSnapshotBeforeAnId() throws IOException {
        appendFiles(2);
        append(2);
        long second = journal.newest() - 4;
        assertEquals(FIRST, journal.snapshotBefore(FIRST + 3));
        assertEquals(second + 1, journal.snapshotBefore(journal.newest()));
        assertEquals(FIRST, journal.snapshotBefore(second));
        assertEquals(FIRST, journal.snapshotBefore(0));
    }

    // ---- Reading.

    @Test
    void canReadFromEveryId() throws IOException {
        appendFiles(3);
        for (long id = journal.oldest(); id <= journal.newest() + 1; id++) {
            assertEquals(id, journal.cursor(id).id());
            assertEquals(range(id, journal.newest()), idsFrom(id));
        }
    }

    @Test
    void rejectsAnIdOutsideTheJournal() throws IOException {
        append(1);
        assertThrows(IllegalArgumentException.class, () -> journal.cursor(FIRST - 1));
        assertThrows(IllegalArgumentException.class, () -> journal.cursor(FIRST + 3));
    }

    @Test
    void repeatsALineThatTheVisitorDidNotAccept() throws IOException {
        append(3);
        Journal.Cursor cursor = journal.cursor(FIRST);
        assertFalse(journal.read(cursor, 1 << 20, line -> line.id() < FIRST + 2));
        assertEquals(FIRST + 2, cursor.id());
        List<Long> rest = new ArrayList<>();
        journal.read(cursor, 1 << 20, line -> rest.add(line.id()));
        assertEquals(range(FIRST + 2, FIRST + 3), rest);
    }

    @Test
    void readsALineLargerThanTheReadSize() throws IOException {
        String text = "ä".repeat(20_000);
        journal.append(event(text), JournalTest::snapshot);
        append(1);
        List<Line> lines = read(FIRST);
        assertTrue(lines.get(1).data().endsWith(text + "\"}"), "incomplete line");
        assertEquals(range(FIRST, FIRST + 3), lines.stream().map(Line::id).toList());
    }

    @Test
    void aCursorExpiresWithItsSegment() throws IOException {
        append(1);
        Journal.Cursor cursor = journal.cursor(FIRST);
        assertFalse(journal.isExpired(cursor));
        while (journal.oldest() == FIRST) {
            append(1);
        }
        assertTrue(journal.isExpired(cursor));
        assertThrows(IllegalArgumentException.class, () -> journal.read(cursor, 1_000, _ -> true));
    }

    @Test
    void aCursorAtTheEndOfADeletedSegmentContinuesWithTheNext() throws IOException {
        Journal.Cursor cursor = journal.cursor(FIRST);
        append(1);
        while (files().size() == 1) {
            journal.read(cursor, 1 << 20, _ -> true);
            append(1);
        }
        long end = cursor.id();
        while (journal.oldest() == FIRST) {
            append(1);
        }
        assertEquals(end, journal.oldest());
        assertFalse(journal.isExpired(cursor));
        List<Long> rest = new ArrayList<>();
        journal.read(cursor, 1_000, line -> rest.add(line.id()));
        assertEquals(end, rest.getFirst());
    }

    // ---- Corruption.

    @Test
    void dropsAnIncompleteLastLineAndReusesItsId() throws IOException {
        append(3);
        journal.close();
        Path file = files().getFirst();
        byte[] bytes = Files.readAllBytes(file);
        Files.write(file, java.util.Arrays.copyOf(bytes, bytes.length - 7));
        restart();
        assertEquals(range(FIRST, FIRST + 2), found);
        assertEquals(FIRST + 3, append());
        assertEquals(range(FIRST, FIRST + 3), idsFrom(FIRST));
    }

    @Test
    void truncatesTheLastSegmentAtACorruptLine() throws IOException {
        append(5);
        journal.close();
        corrupt(files().getFirst(), "{\"seq\":" + (FIRST + 3), "{\"sex\":" + (FIRST + 3));
        restart();
        assertEquals(range(FIRST, FIRST + 2), found);
        assertEquals(FIRST + 2, journal.newest());
    }

    @Test
    void truncatesTheLastSegmentAtAMissingId() throws IOException {
        append(5);
        journal.close();
        corrupt(files().getFirst(), "{\"seq\":" + (FIRST + 3), "{\"seq\":" + (FIRST + 30));
        restart();
        assertEquals(range(FIRST, FIRST + 2), found);
    }

    @Test
    void skipsTheMissingEndOfAnOlderSegment() throws IOException {
        appendFiles(2);
        append(2);
        long second = journal.newest() - 4;
        journal.close();
        Path earlier = files().getFirst();
        byte[] bytes = Files.readAllBytes(earlier);
        Files.write(earlier, java.util.Arrays.copyOf(bytes, bytes.length - 7));
        restart();
        List<Long> remaining = new ArrayList<>(range(FIRST, second - 1));
        remaining.addAll(range(second + 1, journal.newest()));
        assertEquals(remaining, idsFrom(FIRST));
        assertEquals(range(second + 1, journal.newest()), idsFrom(second));
    }

    @Test
    void skipsTheCorruptRestOfAnOlderSegment() throws IOException {
        appendFiles(2);
        append(2);
        long second = journal.newest() - 4;
        journal.close();
        corrupt(files().getFirst(), "{\"seq\":" + (FIRST + 3), "\0\0\0\0\0\0\0" + (FIRST + 3));
        restart();
        List<Long> remaining = new ArrayList<>(range(FIRST, FIRST + 2));
        remaining.addAll(range(second + 1, journal.newest()));
        assertEquals(remaining, idsFrom(FIRST));
        assertEquals(range(second + 1, journal.newest()), idsFrom(FIRST + 5));
    }

    @Test
    void skipsAnEmptyOlderSegment() throws IOException {
        appendFiles(3);
        journal.close();
        Files.write(files().get(1), new byte[0]);
        restart();
        List<Long> remaining = idsFrom(FIRST);
        assertEquals(journal.newest(), remaining.getLast());
        assertTrue(remaining.size() < journal.newest() - FIRST);
    }

    @Test
    void restoresTheStateFromTheSegmentBeforeAnEmptyOne() throws IOException {
        append(3);
        journal.close();
        Files.createFile(directory.resolve((FIRST + 4) + ".ndjson"));
        restart();
        assertEquals(range(FIRST, FIRST + 3), found);
        append(1);
        assertEquals(range(FIRST, FIRST + 5), idsFrom(FIRST));
        assertEquals("snapshot", read(FIRST + 4).getFirst().type());
    }

    @Test
    void recoversAfterASegmentCouldNotBeCreated() throws IOException {
        append(1);
        while (Files.size(files().getFirst()) < TINY.fileBytes()) {
            append(1);
        }
        long next = journal.newest() + 1;
        Path obstacle = directory.resolve(next + ".ndjson");
        Files.createDirectory(obstacle);
        assertThrows(IOException.class, this::append);
        assertEquals(next - 1, journal.newest());

        Files.delete(obstacle);
        append(1);
        assertEquals(range(FIRST, next + 1), idsFrom(FIRST));
    }

    @Test
    void reusesTheIdsOfAFailedWrite() throws IOException {
        Path full = Path.of("/dev/full");
        assumeTrue(Files.isWritable(full), "/dev/full is not available");
        append(1);
        while (Files.size(files().getFirst()) < TINY.fileBytes()) {
            append(1);
        }
        long next = journal.newest() + 1;
        Path file = directory.resolve(next + ".ndjson");
        Files.createSymbolicLink(file, full);
        for (int i = 0; i < 3; i++) {
            assertThrows(IOException.class, this::append);
            assertEquals(next - 1, journal.newest());
            assertEquals(List.of(), idsFrom(next));
        }
        journal.close();
        Files.delete(file);
        journal = reopened();
        append(1);
        assertEquals(range(FIRST, next + 1), idsFrom(FIRST));
        assertEquals("snapshot", read(next).getFirst().type());
    }

    @Test
    void keepsTextOfAnyScript() throws IOException {
        journal.append(event("größer €𝄞"), JournalTest::snapshot);
        restart();
        Line line = read(FIRST + 1).getFirst();
        assertEquals("{\"t\":" + NOW + ",\"node\":1,\"text\":\"größer €𝄞\"}", line.data());
        assertEquals(1, line.node());
        assertEquals("annotation", line.type());
        assertEquals(Files.size(files().getFirst()), sizeOf(read(FIRST)));
    }

    private static long sizeOf(List<Line> lines) {
        return lines.stream().mapToLong(line -> line.text().getBytes(UTF_8).length + 1).sum();
    }
}
