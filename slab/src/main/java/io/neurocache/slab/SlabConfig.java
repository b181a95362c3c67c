package io.neurocache.slab;

import io.neurocache.base.Check;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The configuration of a {@link Slab}, including its files and their sizes.
 *
 * @param home the path prefix for auxiliary files that belong to the slab; its parent directory is
 *     created if necessary
 * @param disks the slab's 1 to {@value #MAX_DISKS} files, in any order
 * @param verifyInterval how long a verified checksum is trusted, at least one second. A short
 *     interval costs CPU time when large bodies are served, while a long interval delays the
 *     detection of corrupt disk blocks.
 * @param clock the wall clock that supplies write and access times
 * @param sync a function that syncs a mapped range to disk. Simulations replace it to model power
 *     failures.
 * @param isLoaded a function that tests whether a mapped range is in memory. Simulations can
 *     replace it as well.
 */
public record SlabConfig(
        Path home,
        List<Disk> disks,
        Duration verifyInterval,
        InstantSource clock,
        Consumer<MemorySegment> sync,
        Predicate<MemorySegment> isLoaded) {
    /** The minimum size of a slab file, which is 8 MiB. */
    public static final long MIN_SIZE_BYTES = 8L << 20;

    /** The maximum size of a slab file. The file format can address at most 8 TiB. */
    public static final long MAX_SIZE_BYTES = 8L << 40;

    /**
     * The maximum number of files. The limit ensures that an object ID, which includes the file
     * number, fits into a positive int.
     */
    public static final int MAX_DISKS = 32;

    public static final Duration DEFAULT_VERIFY_INTERVAL = Duration.ofSeconds(60);

    /**
     * The location and size of one slab file. A lock file named {@code <file>.lock} is created next
     * to it.
     *
     * @param file the path of the file. Its directory must already exist, because a missing
     *     directory may mean that the disk is not mounted.
     * @param sizeBytes the size of the file, which is rounded down to a whole number of pages
     * @param isSparse whether disk blocks are allocated on first write instead of in advance
     */
    public record Disk(Path file, long sizeBytes, boolean isSparse) {
        public Disk {
            Check.argument(
                    sizeBytes >= MIN_SIZE_BYTES && sizeBytes <= MAX_SIZE_BYTES,
                    "the slab size must be between 8 MiB and 8 TiB",
                    sizeBytes);
        }
    }

    public SlabConfig {
        disks = List.copyOf(disks);
        Check.argument(
                !disks.isEmpty() && disks.size() <= MAX_DISKS,
                "the number of disks must be between 1 and 32",
                disks.size());
        Check.argument(
                verifyInterval.toSeconds() >= 1 && verifyInterval.toSeconds() < Integer.MAX_VALUE,
                "the verify interval must be at least one second",
                verifyInterval.toSeconds());
    }

    /**
     * Returns the number of bytes of anonymous memory that the indexes of all files can need. They
     * use an eighth of it until they hold one object for every 7 KiB of the slab, and soon use all
     * of it after that.
     */
    public long indexBytes() {
        return disks.stream()
                .mapToLong(disk -> Geometry.of(disk.sizeBytes).buckets * Geometry.BUCKET_BYTES)
                .sum();
    }

    /** Returns the maximum length of a body that can be stored in a file of the given size. */
    public static long maxBodyBytes(long sizeBytes) {
        return sizeBytes / 4;
    }

    /**
     * Returns the default configuration for a slab that consists of a single, preallocated file.
     */
    public static SlabConfig of(Path file, long sizeBytes) {
        return of(file, List.of(new Disk(file, sizeBytes, false)));
    }

    /**
     * Returns the default configuration for the given files, which uses the system clock and real
     * disk I/O.
     */
    public static SlabConfig of(Path home, List<Disk> disks) {
        return new SlabConfig(
                home,
                disks,
                DEFAULT_VERIFY_INTERVAL,
                InstantSource.system(),
                MemorySegment::force,
                MemorySegment::isLoaded);
    }
}
