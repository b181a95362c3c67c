package io.neurocache.cluster.sim;

import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.store.Disk;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Corrupts writes that a disk has confirmed: a bit flips, a page turns into zeros, a write is lost,
 * or it lands in the place of another one. The page cache hides such damage for a while, so it
 * appears some time after the write.
 *
 * <p>Two kinds of damage are left out, because storage documents them as its limits: damage to both
 * copies of the hard state, and to the last batch of a log that is not sealed. Single-threaded.
 */
final class DiskCorruption {
    private static final Pattern SEGMENT = Pattern.compile("/log-\\d+\\.seg$");

    /** Magic numbers, versions and lengths are in the first bytes of a write. */
    private static final int HEAD_BYTES = 64;

    /**
     * Only this many bytes at the start of a saved state file can be damaged, because the rest of a
     * tree is mostly unused.
     */
    private static final int KEPT_BYTES = 64 << 10;

    private final SimDisk disk;
    private final SimRandom random;
    private final Pattern others;

    private record Target(String name, SimFile file, SimFile.Write write) {
        byte[] read() {
            return file.read(write.position(), write.length());
        }

        void replace(byte[] bytes) {
            ByteBuffer clipped = ByteBuffer.wrap(bytes, 0, Math.min(bytes.length, write.length()));
            file.write(clipped, write.position(), Disk.Access.WRITE_SYNCED, null);
        }

        @Override
        public String toString() {
            return name.substring(name.lastIndexOf('/') + 1) + " at byte " + write.position();
        }
    }

    DiskCorruption(SimDisk disk, SimRandom random) {
        this.disk = disk;
        this.random = random;
        others = Pattern.compile("/(raft-\\d+\\.snap|founded|state-" + random.nextInt(2) + ")$");
    }

    static boolean isSegment(String path) {
        return SEGMENT.matcher(path).find();
    }

    /**
     * Damages one or two writes, and returns a description of the damage.
     *
     * @param isSealed whether the server has stopped cleanly
     */
    String damage(boolean isSealed) {
        Target target = anyTarget(isSealed);
        Target other = anyTarget(isSealed);
        if (target == null || other == null) {
            return "nothing to damage";
        }
        byte[] bytes = target.read();
        return switch (random.nextInt(5)) {
            case 0 -> {
                target.replace(target.write().before().array());
                yield "a lost write to " + target;
            }
            case 1 -> {
                target.replace(target.write().before().array());
                other.replace(bytes);
                yield "a write to " + target + " that went to " + other;
            }
            case 2 -> {
                zeroPage(target, isSealed);
                yield "a page of zeros in " + target;
            }
            default -> {
                int end = random.nextBoolean() ? Math.min(HEAD_BYTES, bytes.length) : bytes.length;
                flip(bytes, random.nextInt(end));
                target.replace(bytes);
                yield "a flipped bit in " + target;
            }
        };
    }

    /** Returns a write, most often one to the log, and often the first or last of its file. */
    private @Nullable Target anyTarget(boolean isSealed) {
        Pattern kind = random.chance(600) ? SEGMENT : others;
        List<String> names = disk.files().keySet().stream().filter(kind.asPredicate()).toList();
        if (names.isEmpty()) {
            return null;
        }
        String name = names.get(random.nextInt(names.size()));
        SimFile file = Objects.requireNonNull(disk.files().get(name));
        List<SimFile.Write> writes = new ArrayList<>(file.writes());
        if (!isSealed && isSegment(name)) {
            writes.removeIf(write -> write.nanos() == file.writes().getLast().nanos());
        }
        if (writes.isEmpty()) {
            return null;
        }
        int number =
                switch (random.nextInt(5)) {
                    case 0 -> 0;
                    case 1 -> writes.size() - 1;
                    default -> random.nextInt(writes.size());
                };
        return new Target(name, file, writes.get(number));
    }

    private static void zeroPage(Target target, boolean isSealed) {
        long position = target.write().position();
        long start = position - position % SimFile.PAGE_BYTES;
        long end = isSealed ? target.file().size() : position + target.write().length();
        ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(SimFile.PAGE_BYTES, end - start));
        target.file().write(zeros, start, Disk.Access.WRITE_SYNCED, null);
    }

    /**
     * Damages the state machine files that a clean shutdown saved, and returns a description of the
     * damage. They are real files because the tree is memory-mapped. A full disk leaves an empty
     * file.
     */
    String damageKeptState(Path directory) {
        Path kept = directory.resolve(random.nextBoolean() ? "kept.gz" : "kept.tree");
        if (!Files.exists(kept)) {
            return "no " + kept.getFileName();
        }
        try (RandomAccessFile file = new RandomAccessFile(kept.toFile(), "rw")) {
            byte[] bytes = new byte[(int) Math.min(KEPT_BYTES, file.length())];
            file.readFully(bytes);
            if (random.nextBoolean()) {
                file.setLength(random.nextBoolean() ? 0 : random.nextInt(bytes.length));
                return "lost the end of " + kept.getFileName();
            }
            int[] used = IntStream.range(0, bytes.length).filter(at -> bytes[at] != 0).toArray();
            flip(bytes, used[random.nextInt(used.length)]);
            file.seek(0);
            file.write(bytes);
            return "a flipped bit in " + kept.getFileName();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void flip(byte[] bytes, int position) {
        bytes[position] ^= (byte) (1 << random.nextInt(Byte.SIZE));
    }
}
