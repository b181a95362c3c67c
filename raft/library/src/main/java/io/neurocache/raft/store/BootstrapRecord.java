package io.neurocache.raft.store;

import io.neurocache.base.Check;
import io.neurocache.base.Crc32c;
import io.neurocache.raft.Configuration;
import io.neurocache.raft.RaftNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records the cluster name and the initial members in a server's data directory. The record is
 * stored in the file {@code founded}, which is written before the first log entry and never
 * changed.
 *
 * <p>Until the log contains a configuration, the server takes the members from its settings. If
 * those settings changed across a restart, two clusters could form, and one could overwrite entries
 * that the other had acknowledged. This record allows the server to detect such a change and refuse
 * to start.
 *
 * <p>The file is plain text with one field per line, followed by a CRC-32C of the preceding lines.
 * The {@code learners} line is omitted if the cluster has no learners.
 */
public final class BootstrapRecord {
    static final String NAME = "founded";
    private static final int FORMAT_VERSION = 1;
    private static final String KIND = "neurocache founding record ";
    private static final String HEAD = KIND + FORMAT_VERSION + "\ncluster ";
    private static final String MEMBERS = "\nmembers ";
    private static final String LEARNERS = "\nlearners ";
    private static final String CRC = "\ncrc32c ";
    private static final int MAX_BYTES = 64 << 10;

    private BootstrapRecord() {}

    /**
     * Deletes the record if it is corrupt, and returns whether it was deleted. The record contains
     * no votes or entries, so the server can run without it, just as a server that was added to an
     * existing cluster does.
     *
     * @throws IOException if the file cannot be read or deleted
     */
    public static boolean deleteIfCorrupt(Disk disk, Path directory) throws IOException {
        Path file = directory.resolve(NAME);
        boolean isCorrupt = disk.exists(file) && read(disk, file) == null;
        if (isCorrupt) {
            disk.delete(file);
        }
        return isCorrupt;
    }

    /**
     * Verifies that a server's settings match the record. If the record is missing and the log is
     * empty, this method creates the record.
     *
     * @param configured the initial members from the settings, or an empty configuration if the
     *     server is waiting to be added to a cluster
     * @param node the Raft core, freshly created from storage
     * @throws StorageException if the record is corrupt, belongs to another cluster, or lists
     *     different members while the log contains no configuration
     * @throws IOException if the file cannot be read or written
     */
    public static void check(
            Disk disk, Path directory, String cluster, Configuration configured, RaftNode node)
            throws IOException {
        Check.argument(cluster.indexOf('\n') < 0, "the cluster name must be a single line");
        Path file = directory.resolve(NAME);
        boolean isConfigured = !configured.voters().isEmpty();
        String members =
                ids(configured.voters())
                        + (configured.learners().isEmpty()
                                ? ""
                                : LEARNERS + ids(configured.learners()));
        if (!disk.exists(file)) {
            if (node.lastIndex() == 0 && isConfigured) {
                write(disk, file, HEAD + cluster + MEMBERS + members);
            }
            return;
        }
        String text = read(disk, file);
        int membersAt = text == null ? -1 : text.lastIndexOf(MEMBERS);
        if (text == null || !text.startsWith(HEAD) || membersAt < HEAD.length()) {
            throw StorageException.corrupt(
                    file, 0, "the file does not contain a list of initial members");
        }
        String foundCluster = text.substring(HEAD.length(), membersAt);
        if (!foundCluster.equals(cluster)) {
            throw new StorageException(
                    StorageException.Kind.FOREIGN_FILE,
                    directory + " belongs to cluster " + foundCluster + ", not to " + cluster);
        }
        // Compare the members only if the log contains no configuration yet, because once it does,
        // the settings no longer determine who votes. A log under repair may have lost its
        // configuration, but that is harmless because the server cannot be elected.
        boolean settingsCount =
                isConfigured && node.configurationIndex() == 0 && !node.isRepairing();
        String found = text.substring(membersAt + MEMBERS.length());
        if (settingsCount && !found.equals(members)) {
            throw new StorageException(
                    StorageException.Kind.FOREIGN_FILE,
                    "%s was bootstrapped with %s, but the configuration lists %s"
                            .formatted(directory, names(found), names(members)));
        }
    }

    static void checkFormat(Disk disk, Path file) throws IOException {
        String text = Objects.requireNonNullElse(read(disk, file), "");
        Matcher head = Pattern.compile(KIND + "(\\d{1,9})").matcher(text);
        int version = head.lookingAt() ? Integer.parseInt(head.group(1)) : FORMAT_VERSION;
        if (version != FORMAT_VERSION) {
            throw StorageException.otherVersion(file, "record", version, FORMAT_VERSION);
        }
    }

    /** Replaces the file atomically. The new content is on disk when this method returns. */
    private static void write(Disk disk, Path file, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        String end = CRC + crc(bytes, bytes.length) + "\n";
        ByteBuffer buffer = ByteBuffer.allocate(bytes.length + end.length());
        buffer.put(bytes).put(end.getBytes(StandardCharsets.US_ASCII)).flip();
        Path made = file.resolveSibling(file.getFileName() + ".tmp");
        // Delete any temporary file left by a crash, because it may be longer than the new content.
        disk.delete(made);
        try (Disk.DiskFile opened = disk.open(made, Disk.Access.WRITE)) {
            opened.write(buffer, 0);
            opened.sync();
        }
        disk.rename(made, file);
        disk.syncDirectory(Objects.requireNonNull(file.toAbsolutePath().getParent()));
    }

    /** Returns the file's text without the checksum line, or null if the file is corrupt. */
    private static @Nullable String read(Disk disk, Path file) throws IOException {
        byte[] bytes;
        try (Disk.DiskFile opened = disk.open(file, Disk.Access.READ)) {
            if (opened.size() > MAX_BYTES) {
                return null;
            }
            bytes = new byte[(int) opened.size()];
            opened.read(ByteBuffer.wrap(bytes), 0);
        }
        // Decode as ISO 8859-1 so that character offsets equal byte offsets.
        String found = new String(bytes, StandardCharsets.ISO_8859_1);
        int end = found.lastIndexOf(CRC);
        boolean isWhole = end >= 0 && found.substring(end).equals(CRC + crc(bytes, end) + "\n");
        return isWhole ? new String(bytes, 0, end, StandardCharsets.UTF_8) : null;
    }

    private static String crc(byte[] bytes, int length) {
        return "%08x".formatted(Crc32c.of(ByteBuffer.wrap(bytes, 0, length)));
    }

    private static String ids(Collection<Integer> ids) {
        return ids.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    /** Formats the record's member lines as text such as "n1, n2 and the learners n3". */
    private static String names(String members) {
        return "n"
                + members.replace(LEARNERS, "|")
                        .replace(" ", ", n")
                        .replace("|", " and the learners n");
    }
}
