package io.neurocache.edge.client.files;

import io.neurocache.base.Sha256;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * The attributes that tell the versions of a file apart.
 *
 * @param modified the modification time, which tools such as rsync copy from another file
 * @param changed when the content or the attributes last changed. Programs cannot set this time.
 */
record FileVersion(long inode, long size, Instant modified, Instant changed, int mode) {
    private static final int TYPE_MASK = 0xf000;
    private static final int REGULAR_FILE = 0x8000;
    private static final int READABLE_BY_OTHERS = 4;

    /** Upper bounds for the resolution of timestamps with and without fractions of a second. */
    private static final long FINE_TICK_MILLIS = 50;

    private static final long COARSE_TICK_MILLIS = 2000 + FINE_TICK_MILLIS;

    static FileVersion read(Path file) throws IOException {
        Map<String, Object> all =
                Files.readAttributes(
                        file,
                        "unix:ino,size,lastModifiedTime,ctime,mode",
                        LinkOption.NOFOLLOW_LINKS);
        Function<String, Object> value = name -> Objects.requireNonNull(all.get(name));
        return new FileVersion(
                (long) value.apply("ino"),
                (long) value.apply("size"),
                ((FileTime) value.apply("lastModifiedTime")).toInstant(),
                ((FileTime) value.apply("ctime")).toInstant(),
                (int) value.apply("mode"));
    }

    boolean isRegularFile() {
        return (mode & TYPE_MASK) == REGULAR_FILE;
    }

    boolean isReadableByOthers() {
        return (mode & READABLE_BY_OTHERS) != 0;
    }

    /**
     * Returns whether the content is unchanged since an earlier version of the same inode. The
     * change time says nothing about that, because deployments routinely run chmod and chown.
     */
    boolean hasContentOf(FileVersion earlier) {
        return size == earlier.size && modified.equals(earlier.modified);
    }

    /**
     * Returns the entity tag. A file that has only just changed can change again without getting
     * new timestamps, so its tag does not match any later one.
     */
    String tag(long nowMillis) {
        long tickMillis =
                changed.equals(changed.truncatedTo(ChronoUnit.SECONDS))
                        ? COARSE_TICK_MILLIS
                        : FINE_TICK_MILLIS;
        boolean isRecent = Math.abs(nowMillis - changed.toEpochMilli()) < tickMillis;
        ByteBuffer facts = ByteBuffer.allocate(5 * Long.BYTES + 2 * Integer.BYTES);
        facts.putLong(inode).putLong(size).putLong(isRecent ? nowMillis : 0);
        facts.putLong(modified.getEpochSecond()).putInt(modified.getNano());
        facts.putLong(changed.getEpochSecond()).putInt(changed.getNano());
        return '"' + HexFormat.of().formatHex(Sha256.of(facts.array()), 0, 12) + '"';
    }
}
