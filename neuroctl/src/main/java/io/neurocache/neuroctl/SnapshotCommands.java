package io.neurocache.neuroctl;

import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.recovery.ClusterRecovery;
import io.neurocache.cluster.recovery.ClusterRecovery.Restored;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.stream.Stream;
import java.util.zip.ZipException;

/** The commands for backups. Safe from any thread. */
final class SnapshotCommands {
    static final Command SAVE =
            new Command(
                    """
                    Take a snapshot on the leader, and save it to a file.

                    Usage: neuroctl snapshot save [FILE]

                    Examples:
                      neuroctl snapshot save backup.snap
                      neuroctl snapshot save backup.snap --timeout 20m

                    Arguments:
                      [FILE]                 Destination, gzipped JSON. Without it, the snapshot stays on the leader.
                    """,
                    // Servers write the whole snapshot before they reply.
                    "5m",
                    false,
                    SnapshotCommands::save);

    static final Command RESTORE =
            Command.offline(
                    """
                    Create the data directory of a new cluster from a snapshot or a stopped node.

                    Usage: neuroctl snapshot restore SOURCE --data-dir DIR [--id ID]

                    Examples:
                      neuroctl snapshot restore backup.snap --data-dir /var/lib/neurocache
                      neuroctl snapshot restore /mnt/n2 --data-dir /var/lib/neurocache --id 2

                    Arguments:
                      SOURCE                 File of "snapshot save", or a stopped node's data directory.

                    Options:
                      --data-dir DIR         New or empty data directory. Required.
                      --id ID                Id of the one node to restore; the others join it. Default: 1.
                    """,
                    SnapshotCommands::restore);

    /** A snapshot contains all values of the cluster. */
    static final FileAttribute<?> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"));

    /** Where a node keeps its Raft data within its data directory. */
    private static final String RAFT = "raft";

    private static final int MAX_DOWNLOADS = 3;

    private static final String NEXT_STEPS =
            """
            Tokens that were revoked later are valid again. Objects without an origin are lost.
            Restore on one node only: each restored directory is a cluster of its own. Next:
              1. In nodes.yaml, give all other nodes "role: joins".
              2. Start this node with the restored directory, and the others with empty ones.
              3. Add each of the others: neuroctl cluster add --help. Then remove "role: joins".
              4. Check neuroctl token list, and revoke those tokens again.\
            """;

    private SnapshotCommands() {}

    private static int save(Arguments arguments, Io io) throws IOException {
        Path file = Path.of(arguments.at(0));
        // A pipe or a device cannot take back what it has received.
        boolean mayStartOver = !Files.exists(file) || Files.isRegularFile(file);
        for (int attempt = 1; ; attempt++) {
            long index = io.client().snapshot();
            try {
                return save(index, arguments, io);
            } catch (RaftClientException e) {
                if (!mayStartOver
                        || attempt == MAX_DOWNLOADS
                        || e.reason() == RaftClientException.Reason.TIMEOUT) {
                    throw downloadFailed(e);
                }
                // The leader replaces a snapshot that it has found damaged.
                io.info("starting over: " + e.getMessage());
            }
        }
    }

    private static IOException downloadFailed(RaftClientException e) {
        return switch (e.reason()) {
            case REJECTED, NOT_FOUND ->
                    new CommandException(
                            ExitCode.FAILED,
                            e.getMessage() + " (" + e.endpoint() + ")",
                            "try again; if it fails again, check the log and the disk of that"
                                    + " node");
            case UNREACHABLE, TIMEOUT, NO_LEADER, OVERLOADED, UNAUTHORIZED, PROTOCOL_ERROR -> e;
        };
    }

    private static int save(long index, Arguments arguments, Io io) throws IOException {
        JsonObject json = new JsonObject().put("index", index);
        if (!arguments.at(0).isEmpty()) {
            long[] bytes = {0};
            Path file = Path.of(arguments.at(0));
            AtomicFiles.write(file, out -> bytes[0] = download(index, out, io), OWNER_ONLY);
            io.info("saved " + bytes[0] + " bytes to " + file);
            json.put("file", arguments.at(0)).put("bytes", bytes[0]);
        }
        if (io.format().isObject()) {
            io.object(json);
        } else {
            io.out().line(String.valueOf(index));
        }
        return ExitCode.OK;
    }

    private static long download(long index, OutputStream out, Io io) throws IOException {
        long offset = 0;
        try (Progress progress = new Progress(io)) {
            while (true) {
                Reply.Piece piece = io.client().readSnapshot(index, offset);
                out.write(piece.data().array());
                offset += piece.data().length();
                progress.add(piece.data().length());
                if (piece.done()) {
                    return offset;
                }
                if (piece.data().length() == 0) {
                    throw new CommandException(
                            ExitCode.FAILED, "the server sent an incomplete snapshot", "try again");
                }
            }
        }
    }

    private static int restore(Arguments arguments, Io io) throws IOException {
        if (!arguments.has("--data-dir")) {
            throw CommandException.usage(
                    "--data-dir is missing", "name the data directory that neurod will use");
        }
        Path source = Path.of(arguments.at(0));
        Path directory = Path.of(arguments.value("--data-dir")).toAbsolutePath();
        int id = arguments.number("--id", 1, 1, Arguments.MAX_ID);
        if (!Files.exists(source)) {
            throw CommandException.notFound(source + " does not exist", "check the path");
        }
        create(directory);
        Path data = Files.isDirectory(source.resolve(RAFT)) ? source.resolve(RAFT) : source;
        try {
            Restored restored = ClusterRecovery.restore(data, directory.resolve(RAFT), id);
            io.info("restored " + restored.keys() + " keys to " + directory + ", for --id " + id);
            io.info(
                    "This copy ends at term %d, index %d. The new cluster lacks what was written later."
                                    .formatted(restored.term(), restored.index())
                            + " Do not start the old cluster again.");
            io.info(NEXT_STEPS);
        } catch (ZipException e) {
            throw new CommandException(
                    ExitCode.FAILED,
                    source + " is not a complete snapshot: " + e.getMessage(),
                    "use a file from \"neuroctl snapshot save\"");
        } catch (IOException e) {
            if (!Files.isDirectory(source)) {
                throw e;
            }
            CommandException failure =
                    new CommandException(
                            ExitCode.FAILED,
                            String.valueOf(e.getMessage()),
                            "use the data directory of a stopped node; if it is damaged, restore"
                                + " another node's, a backup, or raft/raft-ID.snap if it exists");
            failure.initCause(e);
            throw failure;
        }
        return ExitCode.OK;
    }

    private static void create(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            Files.createDirectories(
                    directory,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
        }
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new CommandException(
                        ExitCode.FAILED,
                        directory + " is not empty",
                        "choose a new directory, so that nothing is overwritten");
            }
        }
    }
}
