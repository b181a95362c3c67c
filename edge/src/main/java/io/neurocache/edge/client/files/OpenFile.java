package io.neurocache.edge.client.files;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.address.Directory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One version of a file that visitors may read. Opening, reading and closing it can block, and only
 * one thread may do so at a time.
 */
final class OpenFile implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OpenFile.class);

    private final Path path;
    private final FileChannel channel;
    private final FileVersion version;

    /** Reports that a file has changed while it was being opened or read. */
    static final class ChangedException extends IOException {
        private static final long serialVersionUID = 1;

        ChangedException(Path file) {
            super(file + " changed while it was being read");
        }
    }

    private OpenFile(Path path, FileChannel channel, FileVersion version) {
        this.path = path;
        this.channel = channel;
        this.version = version;
    }

    /**
     * Opens the file that a request target names, or returns null if there is no such regular file
     * or its name keeps it from being published.
     *
     * @throws NoSuchFileException if the directory itself is missing
     * @throws AccessDeniedException if permissions or the directory's limits keep the file from
     *     being served
     * @throws IOException if the file system fails
     */
    static @Nullable OpenFile open(Directory directory, String target) throws IOException {
        Path root = resolveRoot(directory);
        Path file = resolve(root, target);
        if (file == null) {
            return null;
        }
        try {
            FileVersion version = publishedVersion(directory, root, file);
            return version == null
                    ? null
                    : new OpenFile(file, openBelow(root, root.relativize(file)), version);
        } catch (NoSuchFileException | NotDirectoryException _) {
            throw new ChangedException(file);
        }
    }

    /** Returns the version of the file that {@link #open} would open, or null if there is none. */
    static @Nullable FileVersion versionOf(Directory directory, String target) throws IOException {
        Path root = resolveRoot(directory);
        Path file = resolve(root, target);
        if (file == null) {
            return null;
        }
        for (Path part = file; part != null && part.startsWith(root); part = part.getParent()) {
            if (!Files.isReadable(part)) {
                return null;
            }
        }
        return publishedVersion(directory, root, file);
    }

    /** Applies the rules for a path without links, and returns null if the file is not served. */
    private static @Nullable FileVersion publishedVersion(Directory directory, Path root, Path file)
            throws IOException {
        if (!file.startsWith(root) || Directory.isHidden(root.relativize(file).toString())) {
            throw denied(
                    file, "a link leads to this path, which is hidden or outside the directory");
        }
        FileVersion version = FileVersion.read(file);
        // Opening a FIFO or a device could block forever.
        if (!version.isRegularFile() || isWithheld(file)) {
            return null;
        }
        if (directory.isConfined() && !version.isReadableByOthers()) {
            throw denied(
                    file, "the shared configuration serves only files that all users may read");
        }
        return version;
    }

    private static Path resolveRoot(Directory directory) throws IOException {
        Path named = Path.of(directory.path());
        Path root = named.toRealPath();
        for (String each : directory.bounds()) {
            Path bound = Path.of(each);
            // Do not resolve unrelated bounds, because their disks may hang.
            if (root.startsWith(bound)
                    || (named.startsWith(bound) && root.startsWith(bound.toRealPath()))) {
                return root;
            }
        }
        if (directory.isConfined()) {
            throw denied(root, "a link leads to this directory, which is outside --file-dirs");
        }
        return root;
    }

    /** Returns the path without links that a target leads to, or null if there is none. */
    private static @Nullable Path resolve(Path root, String target) throws IOException {
        UrlPath url = UrlPath.of(target);
        try {
            // Routes match the same reading of the path, so their rules apply to this file.
            String name = url.literal();
            return url.isFile() && !Directory.isHidden(name) && !isWithheld(Path.of(name))
                    ? root.resolve(name).toRealPath()
                    : null;
        } catch (AccessDeniedException e) {
            throw e;
        } catch (FileSystemException | InvalidPathException e) {
            // Java has no specific exceptions for a name that is too long, a loop of links, or a
            // path that continues after a file. Any visitor can cause these errors.
            LOG.debug("no such file: {}", e.getMessage());
            return null;
        }
    }

    /** Returns whether a file is meant for another kind of server, and not for its visitors. */
    private static boolean isWithheld(Path file) {
        String name = String.valueOf(file.getFileName());
        return PhpSource.isName(name) || Directory.isRuleFile(name);
    }

    private static AccessDeniedException denied(Path file, String reason) {
        return new AccessDeniedException(file.toString(), null, reason);
    }

    /**
     * Opens each part of a path relative to its parent, without following links. Otherwise, a
     * program could replace a part with a link after the path has been checked.
     */
    static FileChannel openBelow(Path root, Path relative) throws IOException {
        try (DirectoryStream<Path> top = Files.newDirectoryStream(root)) {
            if (!(top instanceof SecureDirectoryStream<Path> secure)) {
                throw new IOException("this operating system cannot open files safely");
            }
            SecureDirectoryStream<Path> parent = secure;
            int last = relative.getNameCount() - 1;
            for (int i = 0; i < last; i++) {
                try (SecureDirectoryStream<Path> outer = parent) {
                    parent =
                            outer.newDirectoryStream(
                                    relative.getName(i), LinkOption.NOFOLLOW_LINKS);
                }
            }
            try (SecureDirectoryStream<Path> innermost = parent) {
                return (FileChannel)
                        innermost.newByteChannel(
                                relative.getName(last),
                                Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
            }
        }
    }

    /** Returns whether the file is a PHP script although its name does not say so. */
    boolean startsLikeScript() throws IOException {
        if (version.size() == 0 || !PhpSource.needsReading(String.valueOf(path.getFileName()))) {
            return false;
        }
        ByteBuf start = read(0, (int) Math.min(version.size(), PhpSource.START_BYTES));
        try {
            return PhpSource.isStart(start);
        } finally {
            start.release();
        }
    }

    FileVersion version() {
        return version;
    }

    /** Checks that the file was not replaced between reading its attributes and opening it. */
    void checkIdentity() throws IOException {
        if (currentVersion() == null) {
            throw new ChangedException(path);
        }
    }

    /**
     * Reads a part of the file into a buffer that the caller must release. A file that has been
     * deleted or replaced by another one remains readable.
     *
     * @throws ChangedException if the file has been written to since it was opened
     */
    ByteBuf read(long position, int length) throws IOException {
        ByteBuf data = ByteBufAllocator.DEFAULT.directBuffer(length, length);
        try {
            while (data.isWritable()) {
                if (data.writeBytes(channel, position + data.writerIndex(), data.writableBytes())
                        < 0) {
                    throw new ChangedException(path);
                }
            }
            FileVersion current = Objects.requireNonNullElse(currentVersion(), version);
            if (!current.hasContentOf(version)) {
                throw new ChangedException(path);
            }
            return data.retain();
        } finally {
            data.release();
        }
    }

    /** Returns null if the path no longer leads to this file. */
    private @Nullable FileVersion currentVersion() throws IOException {
        try {
            FileVersion current = FileVersion.read(path);
            return current.inode() == version.inode() ? current : null;
        } catch (NoSuchFileException _) {
            return null;
        }
    }

    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException e) {
            LOG.warn("cannot close {}: {}", path, e.getMessage());
        }
    }
}
