package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.DiskSpace;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Gives each node a network, a disk and a clock that a test can break. The disk is an ext4 image
 * that is mounted as the node's data directory. This class is confined to one thread.
 */
final class FaultyHosts implements Ground, AutoCloseable {
    static final String REQUIREMENTS =
            "requires root, loop devices, and the packages xfsprogs and libfaketime";

    /** Leases are short so that they expire during a fault. */
    static final int LEASE_MILLIS = 2_000;

    private static final Path FAKETIME =
            Path.of(
                    "/usr/lib",
                    System.getProperty("os.arch").replace("amd64", "x86_64") + "-linux-gnu",
                    "faketime/libfaketimeMT.so.1");

    private final Path folder;
    private final NetworkNamespaces network;
    private final int size;
    private final Set<Integer> mounted = new HashSet<>();
    private final Set<Link> cuts = new HashSet<>();

    /** The libfaketime variables of the nodes that do not use the real clock. */
    private final Map<Integer, List<String>> clocks = new HashMap<>();

    private record Link(int from, int to) {}

    FaultyHosts(Path folder, NetworkNamespaces network, int size) {
        this.folder = folder;
        this.network = network;
        this.size = size;
    }

    static boolean areAvailable() throws IOException, InterruptedException {
        return NetworkNamespaces.areAllowed()
                && Files.exists(FAKETIME)
                && StartFailuresIT.run("losetup", "--find")
                && StartFailuresIT.run("xfs_io", "-V");
    }

    @Override
    public String host(int node) {
        return network.host(node);
    }

    @Override
    public List<String> command(int node) {
        List<String> command = new ArrayList<>(network.command(node));
        if (clocks.containsKey(node)) {
            command.addAll(
                    List.of(
                            "env",
                            "LD_PRELOAD=" + FAKETIME,
                            "FAKETIME_FORCE_MONOTONIC_FIX=0",
                            "NO_FAKE_STAT=1"));
            command.addAll(clocks.get(node));
        }
        return command;
    }

    @Override
    public String settings() {
        return "timing: { lease: " + LEASE_MILLIS + "ms }\n";
    }

    // ---- The network.

    /** Drops the packets that one node sends to another. */
    void cut(int from, int to) throws IOException {
        if (from != to && cuts.add(new Link(from, to))) {
            network.cut(from, to);
        }
    }

    /** Separates a group of nodes from all other nodes. */
    void isolate(Integer... group) throws IOException {
        for (int inside : group) {
            for (int other = 0; other < size; other++) {
                if (!List.of(group).contains(other)) {
                    cut(inside, other);
                    cut(other, inside);
                }
            }
        }
    }

    void healNetwork() throws IOException {
        for (Link link : cuts) {
            network.heal(link.from(), link.to());
        }
        cuts.clear();
    }

    // ---- The clocks. A node gets a different kind of clock only when it restarts.

    /** Makes all of a node's clocks run at a multiple of the real speed. */
    void useClockRate(int node, double rate) {
        clocks.put(node, List.of("FAKETIME=+0 x" + rate));
    }

    /** Gives a node a wall clock that {@link #stepWallClock} can change while the node runs. */
    void useAdjustableWallClock(int node) throws IOException {
        stepWallClock(0);
        clocks.put(
                node,
                List.of(
                        "FAKETIME_TIMESTAMP_FILE=" + folder.resolve("clock"),
                        "FAKETIME_CACHE_DURATION=1",
                        "FAKETIME_DONT_FAKE_MONOTONIC=1"));
    }

    void stepWallClock(int daysFromNow) throws IOException {
        Path next = Files.writeString(folder.resolve("clock.new"), "%+dd".formatted(daysFromNow));
        Files.move(next, folder.resolve("clock"), StandardCopyOption.ATOMIC_MOVE);
    }

    void useRealClock(int node) {
        clocks.remove(node);
    }

    // ---- The disks. Except for freezing and filling, the node must not be running.

    void createDisks() throws IOException {
        for (int node = 0; node < size; node++) {
            format(node);
        }
    }

    /** Replaces a disk with an empty one. */
    void replaceDisk(int node) throws IOException {
        unmount(node);
        Files.delete(image(node));
        format(node);
    }

    /** Discards the writes that have not reached the disk, and empties the disk's page cache. */
    void losePower(int node) throws IOException {
        run("xfs_io", "-x", "-c", "shutdown", data(node));
        unmount(node);
        // Continue with a copy, because other mount namespaces may keep the old file system alive.
        Path copy = folder.resolve("copy.img");
        run("cp", "--sparse=always", image(node), copy);
        Files.move(copy, image(node), StandardCopyOption.REPLACE_EXISTING);
        mount(node);
        forgetLease(node);
    }

    /** Deletes the saved lease, which a real reboot would invalidate. */
    private void forgetLease(int node) throws IOException {
        Files.deleteIfExists(data(node).resolve("raft/lease"));
    }

    /** Blocks all writes to a disk for a while. */
    void freezeDisk(int node, int millis) throws IOException {
        run("fsfreeze", "--freeze", data(node));
        PurgeTraffic.pass(millis);
        run("fsfreeze", "--unfreeze", data(node));
    }

    /** Occupies a disk's free space for a while. */
    void fillDisk(int node, int millis) throws IOException, InterruptedException {
        Path filler = data(node).resolve("filler");
        // The file does not fit, but it keeps the blocks that were allocated before the failure.
        if (StartFailuresIT.run("fallocate", "--length", "1g", filler.toString())
                || DiskSpace.usableBytes(filler) > 1 << 20) {
            throw new IOException("cannot fill " + data(node));
        }
        PurgeTraffic.pass(millis);
        Files.delete(filler);
    }

    /** Flips a byte near the start of each log segment and snapshot. */
    void damageRaftFiles(int node) throws IOException {
        try (Stream<Path> files = Files.list(data(node).resolve("raft"))) {
            for (Path path : files.filter(Files::isRegularFile).toList()) {
                if (path.getFileName().toString().matches("log-.*|.*\\.snap")) {
                    try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
                        long position = Math.min(4_200, file.length() / 2);
                        file.seek(position);
                        int old = file.read();
                        file.seek(position);
                        file.write(~old);
                    }
                }
            }
        }
    }

    /** Copies a file or directory out of a node's data directory. */
    void backUp(int node, String name) throws IOException {
        run("cp", "--archive", data(node).resolve(name), folder.resolve("backup-" + name));
    }

    /** Puts back the copy that {@link #backUp} made. */
    void restore(int node, String name) throws IOException {
        run("rm", "-rf", data(node).resolve(name));
        run("mv", folder.resolve("backup-" + name), data(node).resolve(name));
    }

    private void format(int node) throws IOException {
        run("mkfs.ext4", "-q", "-m", "0", image(node), "1g");
        mount(node);
        Files.delete(data(node).resolve("lost+found"));
    }

    private void mount(int node) throws IOException {
        run("mount", "-o", "loop", image(node), Files.createDirectories(data(node)));
        mounted.add(node);
    }

    private void unmount(int node) throws IOException {
        run("umount", "--lazy", data(node));
        mounted.remove(node);
    }

    private Path data(int node) {
        return folder.resolve("node-" + (node + 1));
    }

    private Path image(int node) {
        return folder.resolve("disk-" + (node + 1) + ".img");
    }

    private static void run(Object... words) throws IOException {
        List<String> command =
                Stream.concat(Stream.of("timeout", "2m"), Stream.of(words).map(Object::toString))
                        .toList();
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(String.join(" ", command) + ": " + output);
        }
    }

    @Override
    public void close() throws IOException {
        for (int node : List.copyOf(mounted)) {
            unmount(node);
        }
    }
}
