package io.neurocache.cluster.sim;

import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.store.Disk;
import io.neurocache.raft.store.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The disk of a simulated host. A process that is killed leaves everything that it wrote. A power
 * loss also discards a random part of what was not synced: pages of files, and the latest
 * creations, renames and deletions of names.
 *
 * <p>A process can crash during any disk operation, which leaves that operation incomplete.
 * Single-threaded.
 */
final class SimDisk {
    private final World world;

    private final SimRandom random;
    private final boolean isUnreliable;
    private final Map<String, SimFile> files = new TreeMap<>();

    /** The actions that undo the directory changes since the last sync, oldest first. */
    private final List<Runnable> unsyncedNames = new ArrayList<>();

    private long changesLeft = Long.MAX_VALUE;
    private boolean isFull;
    private long fileId;

    /**
     * Creates an empty disk.
     *
     * @param isUnreliable whether it records its writes, so that {@link DiskCorruption} can corrupt
     *     them
     */
    SimDisk(World world, SimRandom random, boolean isUnreliable) {
        this.world = world;
        this.isUnreliable = isUnreliable;
        this.random = random;
    }

    /** Crashes the process after the given number of disk changes, or never if the number is 0. */
    void endAfter(int changes) {
        changesLeft = changes == 0 ? Long.MAX_VALUE : changes;
    }

    /** Sets whether files can grow. */
    void setFull(boolean full) {
        isFull = full;
    }

    /** Drops what was not synced. */
    void losePower() {
        int kept = random.nextInt(unsyncedNames.size() + 1);
        for (int i = unsyncedNames.size() - 1; i >= kept; i--) {
            unsyncedNames.get(i).run();
        }
        unsyncedNames.clear();
        files.values().forEach(file -> file.losePower(random));
    }

    /** Returns the files by path, for {@link DiskCorruption}. */
    Map<String, SimFile> files() {
        return Collections.unmodifiableMap(files);
    }

    /** Replaces the disk by an empty one. */
    void replace() {
        files.clear();
        unsyncedNames.clear();
    }

    /** Returns a copy of all files. */
    Map<String, SimFile> backUp() {
        Map<String, SimFile> copies = new TreeMap<>();
        files.forEach((name, file) -> copies.put(name, file.copy()));
        return copies;
    }

    /** Replaces all files by a backup, as an image of the whole disk does. */
    void restore(Map<String, SimFile> backup) {
        replace();
        files.putAll(backup);
    }

    /** Gives all files new IDs, as if they had been copied one by one. */
    void renumber() {
        fileId++;
    }

    /** The disk as a process sees it. */
    abstract class View implements Disk {
        /** Returns whether the process still exists. */
        abstract boolean isAlive();

        /** Ends the process, which may be in the middle of anything. */
        abstract void end();

        /** Counts a disk change, and returns whether the process should crash during it. */
        private boolean isLastChange() throws IOException {
            if (!isAlive()) {
                throw new IOException("the process has ended");
            }
            return --changesLeft == 0;
        }

        private void endIf(boolean isLast) throws IOException {
            if (isLast) {
                changesLeft = Long.MAX_VALUE;
                end();
                throw new IOException("the process ends here");
            }
        }

        private void changeName(Runnable change, Runnable undo) throws IOException {
            boolean isLast = isLastChange();
            change.run();
            unsyncedNames.add(undo);
            endIf(isLast);
        }

        @Override
        public DiskFile open(Path path, Access access) throws IOException {
            String name = path.toString();
            SimFile found = files.get(name);
            if (found != null) {
                return new File(path, found, access);
            }
            if (access == Access.READ) {
                throw new NoSuchFileException(name);
            }
            SimFile created = new SimFile();
            changeName(() -> files.put(name, created), () -> files.remove(name));
            return new File(path, created, access);
        }

        @Override
        public boolean exists(Path file) {
            return files.containsKey(file.toString());
        }

        @Override
        public void rename(Path from, Path to) throws IOException {
            SimFile moved = files.get(from.toString());
            if (moved == null) {
                throw new NoSuchFileException(from.toString());
            }
            SimFile replaced = files.get(to.toString());
            if (DiskCorruption.isSegment(from.toString())) {
                // A recycled segment is overwritten from the start, so its old writes no longer
                // matter.
                moved.writes().clear();
            }
            changeName(
                    () -> {
                        files.remove(from.toString());
                        files.put(to.toString(), moved);
                    },
                    () -> {
                        files.put(from.toString(), moved);
                        put(to.toString(), replaced);
                    });
        }

        @Override
        public void delete(Path file) throws IOException {
            SimFile deleted = files.get(file.toString());
            if (deleted != null) {
                changeName(
                        () -> files.remove(file.toString()), () -> put(file.toString(), deleted));
            }
        }

        private void put(String name, @Nullable SimFile content) {
            if (content == null) {
                files.remove(name);
            } else {
                files.put(name, content);
            }
        }

        @Override
        public void syncDirectory(Path directory) throws IOException {
            boolean isLast = isLastChange();
            unsyncedNames.clear();
            endIf(isLast);
        }

        @Override
        public List<String> names(Path directory) {
            String prefix = directory + "/";
            return files.keySet().stream()
                    .filter(name -> name.startsWith(prefix))
                    .map(name -> name.substring(prefix.length()))
                    .filter(name -> name.indexOf('/') < 0)
                    .toList();
        }

        @Override
        public long usableBytes(Path directory) {
            return isFull && isAlive() ? 0 : Long.MAX_VALUE;
        }

        @Override
        public long fileId(Path file) {
            return fileId;
        }

        @Override
        public long newId() {
            return random.nextLong();
        }

        private final class File implements DiskFile {
            private final Path path;
            private final SimFile content;
            private final Access access;

            File(Path path, SimFile content, Access access) {
                this.path = path;
                this.content = content;
                this.access = access;
            }

            @Override
            public void read(ByteBuffer target, long position) {
                content.read(target, position);
            }

            @Override
            public void write(ByteBuffer source, long position) throws IOException {
                // The writer of a process that has ended must not wait for space.
                if (isFull && isAlive() && position + source.remaining() > content.size()) {
                    throw StorageException.diskFull(path, source.remaining());
                }
                boolean isLast = isLastChange();
                if (isUnreliable) {
                    content.record(position, source, isLast ? SimFile.TORN : world.nowNanos());
                }
                content.write(source, position, access, isLast ? random : null);
                endIf(isLast);
            }

            @Override
            public void sync() throws IOException {
                boolean isLast = isLastChange();
                if (!isLast) {
                    content.sync();
                }
                endIf(isLast);
            }

            @Override
            public long size() {
                return content.size();
            }

            @Override
            public void close() {}
        }
    }
}
