package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.neurocache.base.AtomicFiles;
import io.neurocache.base.LockFile;
import io.neurocache.base.Sha256;
import io.neurocache.cluster.recovery.DataFormats;
import io.neurocache.edge.handler.access.AccessToken;
import io.neurocache.edge.handler.access.AccessTokens;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.neurod.config.Identity;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.SiteArguments;
import io.neurocache.neurod.config.StartException;
import io.neurocache.raft.server.VersionRange;
import io.neurocache.raft.store.Disk;
import io.neurocache.raft.store.RaftStorage;
import io.neurocache.raft.store.StorageException;
import io.neurocache.slab.Slab;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's data directory, which this process keeps locked until {@link #close} is called. The
 * files in it are listed in docs/reference/neurod.md.
 *
 * <p>This class is confined to the daemon's main thread, except that any thread may call the
 * methods that return paths.
 */
public final class DataDirectory implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    private static final String VERSION_FILE = "VERSION";
    private static final String VERSION_PREFIX = "neurocache-data ";
    private static final String LOCK_FILE = "lock";
    private static final int MAX_SMALL_FILE_BYTES = 256;

    private static final String RAFT = "raft";

    /**
     * The subdirectory into which a snapshot can be restored while the node is running. This is
     * needed in containers, where the operator cannot run a command once the node has stopped. The
     * node switches to the restored data the next time it starts.
     */
    private static final String RESTORED = "restored";

    private static final String OTHER_BUILD =
            "nothing was changed; run the version of neurod that wrote this data (see"
                    + " docs/guides/upgrade.md)";

    /**
     * The files that may already exist in an uninitialized data directory. They can come from an
     * interrupted first start, the file system itself, {@code neuroctl snapshot restore}, or a
     * secret that was copied from a backup.
     */
    private static final Set<String> IGNORED_FILES =
            Set.of(LOCK_FILE, VERSION_FILE + ".tmp", "lost+found", RAFT, Settings.SECRET_FILE);

    private final Path path;
    private final FileChannel lockChannel;
    private int version;

    private DataDirectory(Path path, FileChannel lockChannel) {
        this.path = path;
        this.lockChannel = lockChannel;
    }

    /**
     * Opens and locks the directory, creating it with mode 0700 if it does not exist. The caller
     * must close the result.
     *
     * @throws StartException if another process has locked the directory, if it contains another
     *     program's files, if this build cannot read its format, or if an I/O error occurs. In the
     *     first three cases, the existing data is left untouched.
     */
    public static DataDirectory open(Path path) throws StartException {
        try {
            create(path);
            DataDirectory data = new DataDirectory(path, lock(path));
            try {
                data.version = checkVersion(path);
                data.checkFormats();
                data.writeOwner();
                repairModes(path);
            } catch (IOException | StartException e) {
                data.close();
                throw e;
            }
            return data;
        } catch (IOException e) {
            throw StartException.of(
                    "cannot use the data directory " + path,
                    "grant write permission to the user running neurod, or choose another directory"
                            + " with --data-dir",
                    e);
        }
    }

    public Path path() {
        return path;
    }

    public Path raft() {
        return path.resolve(RAFT);
    }

    public Path tls() {
        return path.resolve(Settings.TLS_DIRECTORY);
    }

    public Path events() {
        return path.resolve("events");
    }

    public Path token() {
        return path.resolve("token");
    }

    /**
     * Reads this node's admin token, creating it on the first start. Operators may replace it with
     * a token of their choice, but the file must be accessible only to its owner.
     */
    static AccessToken ensureToken(Path file) throws StartException {
        try {
            if (!Files.exists(file)) {
                AtomicFiles.writeSecret(file, (AccessTokens.generate() + "\n").getBytes(US_ASCII));
                LOG.info("created an admin token in {}", file);
            }
            return readToken(file);
        } catch (IOException e) {
            throw StartException.of(
                    "cannot use the token file " + file,
                    "grant read and write permission to the user running neurod",
                    e);
        }
    }

    private static AccessToken readToken(Path file) throws IOException, StartException {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        if (!mode.endsWith("------")) {
            throw new StartException(
                    "the token file " + file + " is accessible to other users",
                    "chmod 600 "
                            + file
                            + "; if other users may have read the token, delete the file to get a"
                            + " new token");
        }
        try (InputStream in = Files.newInputStream(file)) {
            byte[] text = in.readNBytes(AccessToken.MAX_CHARS + 2);
            return AccessToken.of(new String(text, US_ASCII).strip());
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "the token file " + file + " does not contain a valid token: " + e.getMessage(),
                    "delete the file; neurod creates a new token on the next start",
                    e);
        }
    }

    /**
     * Prepares the directory at startup by completing any pending snapshot restore or change of the
     * node's {@link Identity} (its ID and cluster membership). If the identity has changed, the
     * previous cluster's data is deleted. The change is marked as complete last, so that it is
     * repeated after a crash. A node that has peers but no Raft data waits to join their cluster
     * instead of starting a new one.
     *
     * @return whether the settings must be reread
     */
    boolean settle(Settings settings) throws IOException {
        if (Files.isDirectory(path.resolve(RESTORED).resolve(RAFT))) {
            adoptRestored(settings);
            return true;
        }
        Identity identity = Identity.read(path).orElse(settings.join().identity());
        if (identity.reset() == null) {
            boolean hasPeers = settings.join().name() != null || !identity.peers().isEmpty();
            if (identity.state() == Identity.State.WAITING) {
                identity = hasPeers ? identity : identity.founding();
            } else if (hasPeers && entries(raft()).isEmpty()) {
                identity = identity.waiting();
            }
        }
        Identity.Reset reset = identity.reset();
        if (reset == null) {
            return !identity.equals(settings.join().identity());
        }
        identity.write(path);
        deleteContent(tls());
        deleteClusterData(settings);
        version = VersionRange.OF_BUILD.min();
        writeVersion(path, version);
        Path secret = path.resolve(Settings.SECRET_FILE);
        if (!reset.secret().isEmpty()) {
            AtomicFiles.writeSecret(secret, reset.secret().getBytes(US_ASCII));
        } else if (identity.hasFounded()) {
            Files.deleteIfExists(secret);
        }
        if (reset.directoryId() != 0) {
            RaftStorage.create(Disk.real(), raft(), identity.id(), reset.directoryId());
        }
        identity.with(identity.host(), identity.peers(), "").write(path);
        return true;
    }

    /**
     * Replaces the node's data with a restored snapshot. The restored files are moved last, so that
     * the restore starts over if the node crashes partway through.
     */
    private void adoptRestored(Settings settings) throws IOException {
        Path restored = path.resolve(RESTORED).resolve(RAFT);
        LOG.warn(
                "replacing this node's data with the snapshot in {} and starting a new cluster",
                restored);
        Identity old = settings.join().identity();
        int id = RaftStorage.nodeId(restored);
        new Identity(
                        Identity.State.FOUNDER,
                        id,
                        old.host(),
                        List.of(),
                        "",
                        null,
                        old.zone(),
                        old.open())
                .write(path);
        deleteClusterData(settings);
        Files.move(restored, raft(), StandardCopyOption.REPLACE_EXISTING);
        Disk.real().syncDirectory(path);
    }

    private void deleteClusterData(Settings settings) throws IOException {
        for (Path each : List.of(raft(), path.resolve("slab"), events())) {
            deleteContent(each);
        }
        Files.deleteIfExists(settings.clusterOrigins());
        SiteArguments.deleteRecord(settings.dataDirectory());
    }

    /**
     * Recursively deletes a directory's contents. The directory itself is kept, because it may be a
     * symbolic link to another disk.
     */
    private static void deleteContent(Path directory) throws IOException {
        List<Path> entries = entries(directory);
        for (Path each : entries) {
            if (Files.isDirectory(each, LinkOption.NOFOLLOW_LINKS)) {
                deleteContent(each);
            }
            Files.delete(each);
        }
        if (!entries.isEmpty()) {
            Disk.real().syncDirectory(directory);
        }
    }

    private static List<Path> entries(Path directory) throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.toList();
        } catch (NoSuchFileException _) {
            return List.of();
        }
    }

    /**
     * Writes the addresses and the token that neuroctl uses to reach the node from this host.
     *
     * @param token a temporary token that expires when the node closes its HTTP port. A permanent
     *     token would be unsafe, because another local user could then bind that port and receive
     *     the token from neuroctl.
     */
    void writeAddresses(InetSocketAddress edge, InetSocketAddress raft, String token) {
        String host = edge.getAddress().isAnyLocalAddress() ? "127.0.0.1" : literal(edge).host();
        try {
            // Write the addresses first, so that neuroctl never sends the new token to an old
            // address.
            writeIfChanged("address", new HostPort(host, edge.getPort()) + "\n");
            writeIfChanged("bound", literal(edge) + "," + literal(raft) + "\n");
            try (FileChannel out =
                    FileChannel.open(
                            path.resolve("local-token"),
                            Set.of(CREATE, WRITE),
                            AtomicFiles.mode("rw-------"))) {
                // Overwrite the file in place, because that works even on a full disk.
                out.write(ByteBuffer.wrap((token + "\n").getBytes(US_ASCII)));
            }
        } catch (IOException e) {
            LOG.warn(
                    "cannot write this node's addresses and local token, so neuroctl may not find"
                            + " the node automatically: {}",
                    StartException.reason(e));
        }
    }

    private static HostPort literal(InetSocketAddress address) {
        return new HostPort(address.getAddress().getHostAddress(), address.getPort());
    }

    private void writeIfChanged(String name, String text) throws IOException {
        Path file = path.resolve(name);
        byte[] content = text.getBytes(US_ASCII);
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            AtomicFiles.writePublic(file, content);
        }
    }

    /**
     * Creates a link to this directory in the user's state directory, so that neuroctl can find the
     * node regardless of {@code --data-dir}. Links to directories that no longer exist are removed.
     */
    void register(Path stateDirectory) {
        Path links = stateDirectory.resolve("nodes");
        if (links.startsWith(path)) {
            return; // A service account's home is the data directory, so no link is needed.
        }
        try {
            Files.createDirectories(links, AtomicFiles.mode("rwx------"));
            for (Path link : entries(links)) {
                if (Files.notExists(link)) {
                    Files.deleteIfExists(link);
                }
            }
            Path own = links.resolve(Sha256.hex(path.toString()).substring(0, 16));
            if (!Files.isSymbolicLink(own)) {
                Files.createSymbolicLink(own, path);
            }
        } catch (IOException e) {
            // This is normal for a system service, which has no writable home directory.
            LOG.debug(
                    "cannot register the data directory, so neuroctl needs NEURO_DATA_DIR to find"
                            + " this node: {}",
                    StartException.reason(e));
        }
    }

    /**
     * Releases the lock. The lock file is kept, because deleting it would race with another process
     * that is acquiring the lock.
     */
    @Override
    public void close() throws IOException {
        lockChannel.close();
    }

    private static void create(Path path) throws IOException, StartException {
        if (!Files.exists(path)) {
            Files.createDirectories(path, AtomicFiles.mode("rwx------"));
        }
        if (!Files.isDirectory(path)) {
            throw new StartException(
                    "the data directory " + path + " is not a directory",
                    "choose another directory with --data-dir");
        }
        if (Files.getPosixFilePermissions(path).contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new StartException(
                    "data directory " + path + " is writable by all users",
                    "chmod 700 " + path + ", or choose another directory with --data-dir");
        }
    }

    private static FileChannel lock(Path path) throws IOException, StartException {
        Path file = path.resolve(LOCK_FILE);
        String owner = Files.isRegularFile(file) ? readSmall(file).strip() : "";
        String message = "the data directory " + path + " is in use by process " + owner;
        String hint = "stop that process, or use a different --data-dir or --id";
        return LockFile.take(
                file, _ -> new StartException(message, hint), AtomicFiles.mode("rw-------"));
    }

    private void writeOwner() throws IOException {
        byte[] owner = (ProcessHandle.current().pid() + "\n").getBytes(US_ASCII);
        // Write before truncating, because a full disk might be unable to allocate a new block for
        // an emptied file.
        lockChannel.write(ByteBuffer.wrap(owner), 0);
        lockChannel.truncate(owner.length);
    }

    private static int checkVersion(Path path) throws IOException, StartException {
        VersionRange supported = VersionRange.OF_BUILD;
        Path file = path.resolve(VERSION_FILE);
        if (!Files.exists(file)) {
            rejectForeignContent(path);
            writeVersion(path, supported.min());
        }
        String found = readSmall(file).strip();
        String text =
                found.startsWith(VERSION_PREFIX)
                        ? found.substring(VERSION_PREFIX.length())
                        : "\"" + found + "\"";
        int version = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
        if (version < supported.min() || version > supported.max()) {
            throw new StartException(
                    "the data directory %s has cluster version %s, but this neurod supports %s (%s)"
                            .formatted(path, text, supported.describe(), file),
                    OTHER_BUILD);
        }
        return version;
    }

    private static void writeVersion(Path path, int version) throws IOException {
        AtomicFiles.writePublic(
                path.resolve(VERSION_FILE), (VERSION_PREFIX + version + "\n").getBytes(US_ASCII));
    }

    /**
     * Records the cluster version in the data directory if it has increased, so that an older
     * neurod that does not support this version refuses to start.
     */
    void raiseVersion(int clusterVersion) throws IOException {
        if (clusterVersion > version) {
            writeVersion(path, clusterVersion);
            version = clusterVersion;
        }
    }

    /**
     * Checks that this build can read the Raft data and the cache file. This must happen before any
     * component opens its files, because opening them also writes to them.
     */
    private void checkFormats() throws StartException {
        try {
            DataFormats.check(raft());
        } catch (IOException e) {
            throw unusableRaftData(e);
        }
        try {
            Slab.checkFormat(Settings.slabFile(path));
        } catch (IOException e) {
            throw StartException.of("cannot open the slab", OTHER_BUILD, e);
        }
    }

    /**
     * Restores the file permissions that Kubernetes loosens whenever it mounts a volume: {@code
     * fsGroup} makes every file readable and writable by the group. This method removes group write
     * permission, and also removes group read permission unless the file is world-readable.
     */
    private static void repairModes(Path path) throws IOException {
        UserPrincipal user = Files.getOwner(path.resolve(LOCK_FILE));
        Files.walkFileTree(
                path.toRealPath(),
                new SimpleFileVisitor<>() {
                    @Override
                    public FileVisitResult visitFile(Path file, BasicFileAttributes found)
                            throws IOException {
                        if (found.isRegularFile() && Files.getOwner(file).equals(user)) {
                            repairMode(file);
                        }
                        return FileVisitResult.CONTINUE;
                    }

                    // Skip unreadable directories such as lost+found, which belong to another user.
                    @Override
                    public FileVisitResult visitFileFailed(Path file, IOException e) {
                        return FileVisitResult.CONTINUE;
                    }
                });
    }

    private static void repairMode(Path file) throws IOException {
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (mode.remove(PosixFilePermission.GROUP_WRITE)) {
            if (!mode.contains(PosixFilePermission.OTHERS_READ)) {
                mode.remove(PosixFilePermission.GROUP_READ);
            }
            Files.setPosixFilePermissions(file, mode);
        }
    }

    /**
     * Rejects a directory that contains unrelated files, so that a mistyped path cannot turn a home
     * directory, for example, into a data directory.
     */
    private static void rejectForeignContent(Path path) throws IOException, StartException {
        Optional<String> foreign =
                entries(path).stream()
                        .map(entry -> String.valueOf(entry.getFileName()))
                        .filter(name -> !IGNORED_FILES.contains(name))
                        .min(Comparator.naturalOrder());
        if (foreign.isPresent()) {
            throw new StartException(
                    String.format(
                            "%s is not a data directory: it contains \"%s\" but no %s file",
                            path, foreign.get(), VERSION_FILE),
                    "choose an empty or new directory with --data-dir");
        }
    }

    private static String readSmall(Path file) throws IOException {
        try (var in = Files.newInputStream(file)) {
            String text = new String(in.readNBytes(MAX_SMALL_FILE_BYTES), US_ASCII);
            return text.replaceAll("\\p{Cntrl}", " ");
        }
    }

    static StartException unusableRaftData(IOException e) {
        StorageException.Kind kind = e instanceof StorageException storage ? storage.kind() : null;
        String hint =
                (kind == StorageException.Kind.FOREIGN_FILE
                                ? "check --id, --data-dir and nodes.yaml; "
                                : "")
                        + "docs/internals/raft.md explains how to recover from corrupt Raft"
                        + " data";
        boolean isOtherVersion = kind == StorageException.Kind.OTHER_VERSION;
        return StartException.of(
                "cannot open the Raft data", isOtherVersion ? OTHER_BUILD : hint, e);
    }

    /**
     * Works like {@link #raiseVersion}, but logs errors instead of throwing them. The node calls
     * this method periodically, so a failed write is retried.
     */
    void recordVersion(int clusterVersion) {
        try {
            raiseVersion(clusterVersion);
        } catch (IOException e) {
            LOG.warn("cannot record the cluster version: {}", StartException.reason(e));
        }
    }

    /**
     * Returns the marker file that is created once the node has received the cluster's
     * configuration and certificates. The marker is in the Raft directory, so it disappears if the
     * Raft data is lost.
     */
    Path configuredMarker() {
        return raft().resolve("configured");
    }
}
