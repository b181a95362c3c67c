package io.neurocache.neurod.events.journal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Compares the journal with a list, using readers that start at random positions. */
class JournalProperties {
    private static final Event SNAPSHOT =
            new Event(5, 1, 0, new EventBody.Snapshot(1, "", 0, 0, 0, 0, List.of(), List.of()));

    private static final int STEPS = 250;
    private static final JournalLimits TINY = new JournalLimits(4 << 10, 3);

    /** A reader with the id that it must get next. */
    private static final class TestReader {
        Journal.Cursor cursor;
        long next;

        TestReader(Journal.Cursor cursor) {
            this.cursor = cursor;
            this.next = cursor.id();
        }
    }

    /** A journal and its expected contents. */
    private static final class World {
        final Path directory;
        final SplittableRandom random;
        final List<TestReader> readers = new ArrayList<>();

        /** The texts of all events, starting with id {@code first}. */
        final List<String> texts = new ArrayList<>();

        Journal journal;
        final long first;

        World(Path directory, long seed) throws IOException {
            this.directory = directory;
            this.random = new SplittableRandom(seed);
            this.journal = open();
            this.first = journal.oldest();
        }

        private Journal open() throws IOException {
            return Journal.open(directory, TINY, 5, _ -> true);
        }

        void step() throws IOException {
            switch (random.nextInt(10)) {
                case 0, 1, 2, 3, 4 -> append(1 + random.nextInt(8));
                case 5 -> join();
                case 6 -> reopen();
                default -> read();
            }
        }

        private void append(int count) throws IOException {
            for (int i = 0; i < count; i++) {
                String text = "x".repeat(random.nextInt(400));
                Event event = new Event(5, 1, 0, new EventBody.Annotation(text));
                long id = journal.append(event, () -> SNAPSHOT);
                while (first + texts.size() < id) {
                    texts.add("");
                }
                assertEquals(first + texts.size(), id, "ids must be consecutive");
                texts.add(text);
            }
        }

        private void join() throws IOException {
            long size = journal.newest() + 2 - journal.oldest();
            readers.add(new TestReader(journal.cursor(journal.oldest() + random.nextLong(size))));
        }

        private void reopen() throws IOException {
            journal.close();
            journal = open();
            assertEquals(first + texts.size() - 1, journal.newest());
            for (TestReader reader : readers) {
                reader.cursor = journal.cursor(Math.max(reader.next, journal.oldest()));
                reader.next = reader.cursor.id();
            }
        }

        private void read() throws IOException {
            if (readers.isEmpty()) {
                return;
            }
            TestReader reader = readers.get(random.nextInt(readers.size()));
            if (journal.isExpired(reader.cursor)) {
                assertTrue(reader.next < journal.oldest(), "the next line still exists");
                reader.cursor = journal.cursor(journal.oldest());
                reader.next = journal.oldest();
            }
            int max = random.nextInt(20);
            int[] shown = {0};
            journal.read(
                    reader.cursor,
                    1 + random.nextInt(5_000),
                    line -> {
                        if (shown[0]++ == max) {
                            return false;
                        }
                        check(reader, line);
                        return true;
                    });
            assertEquals(reader.next, reader.cursor.id());
        }

        private void check(TestReader reader, Line line) {
            assertEquals(reader.next, line.id(), "wrong order");
            assertTrue(line.id() <= journal.newest(), "not written yet");
            String text = texts.get((int) (line.id() - first));
            assertTrue(line.text().contains(text), () -> "wrong text: " + line.text());
            reader.next++;
        }

        /** Asserts that every reader can read to the end. */
        void finish() throws IOException {
            for (TestReader reader : readers) {
                if (journal.isExpired(reader.cursor)) {
                    continue;
                }
                boolean hasMore = true;
                while (hasMore) {
                    hasMore =
                            journal.read(
                                    reader.cursor,
                                    3_000,
                                    line -> {
                                        check(reader, line);
                                        return true;
                                    });
                }
                assertEquals(journal.newest() + 1, reader.next);
            }
            journal.close();
        }
    }

    @Property(tries = 60)
    void everyReaderGetsEachLineOnceAndInOrder(@ForAll long seed) throws IOException {
        Path directory = Files.createTempDirectory("journal");
        try {
            World world = new World(directory, seed);
            for (int i = 0; i < STEPS; i++) {
                world.step();
            }
            world.finish();
        } finally {
            delete(directory);
        }
    }

    private static void delete(Path directory) throws IOException {
        try (var all = Files.walk(directory)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }
}
