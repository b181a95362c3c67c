package io.neurocache.neuroctl.cluster;

import io.neurocache.base.AtomicFiles;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.recovery.ClusterRecovery;
import io.neurocache.cluster.recovery.ClusterRecovery.Restored;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.OutputFiles;
import io.neurocache.neuroctl.command.Progress;
import io.neurocache.raft.HardState;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The commands that back up and restore the cluster's replicated state. */
public sealed interface SnapshotCommand extends Action {
    /**
     * The {@code snapshot save} command, which takes a snapshot on the leader and optionally
     * downloads it.
     */
    @Command(
            name = "snapshot save",
            header = "Take a snapshot on the leader and save it to a file.",
            footer = {
                "neuroctl snapshot save backup.snap",
                "neuroctl snapshot save backup.snap --timeout 20m"
            })
    @Action.Timeout("5m") // Servers write the whole snapshot before they reply.
    final class Save implements SnapshotCommand {
        private static final int MAX_DOWNLOADS = 3;

        @Parameters(
                arity = "0..1",
                paramLabel = "FILE",
                description =
                        "File to write, as gzipped JSON. If omitted, the snapshot stays on the"
                                + " leader.")
        @Nullable Path file;

        /** The number of bytes received in the current download attempt. */
        private long bytes;

        /**
         * The command's JSON or YAML output. The file and size are null if the snapshot was not
         * downloaded.
         */
        private record Saved(long index, @Nullable String file, @Nullable Long bytes) {}

        @Override
        public void run(Io io) throws IOException {
            if (io.client().status().leader() == HardState.NONE) {
                io.info(
                        "waiting for a leader; run neuroctl status to see which nodes are"
                                + " missing");
            }
            Saved saved =
                    file == null ? new Saved(io.client().snapshot(), null, null) : save(file, io);
            if (!Path.of("/dev/stdout").equals(file)) {
                io.data(saved, List.of(String.valueOf(saved.index())));
            }
        }

        private Saved save(Path to, Io io) throws IOException {
            // Retry only when writing to a regular file, because data sent to a pipe or device
            // cannot be taken back.
            boolean mayStartOver = !Files.exists(to) || Files.isRegularFile(to);
            for (int attempt = 1; ; attempt++) {
                long index = io.client().snapshot();
                try {
                    // Make the file private, because a snapshot contains every value stored in the
                    // cluster.
                    OutputFiles.write(
                            to, out -> download(index, out, io), AtomicFiles.mode("rw-------"));
                    io.info("saved " + bytes + " bytes to " + to);
                    return new Saved(index, to.toString(), bytes);
                } catch (RaftClientException e) {
                    if (!mayStartOver
                            || attempt == MAX_DOWNLOADS
                            || e.reason() == RaftClientException.Reason.TIMEOUT) {
                        throw downloadFailed(e);
                    }
                    // A retry can succeed, because the leader replaces a snapshot that it finds to
                    // be corrupt.
                    io.info("starting over: " + e.getMessage());
                }
            }
        }

        private void download(long index, OutputStream out, Io io) throws IOException {
            bytes = 0;
            try (Progress progress = new Progress(io)) {
                Reply.Piece piece;
                do {
                    piece = io.client().readSnapshot(index, bytes);
                    if (piece.data().length() == 0 && !piece.done()) {
                        throw CommandException.failed(
                                "the node sent an incomplete snapshot", "try again");
                    }
                    out.write(piece.data().array());
                    bytes += piece.data().length();
                    progress.add(piece.data().length());
                } while (!piece.done());
            }
        }

        private static IOException downloadFailed(RaftClientException e) {
            return switch (e.reason()) {
                case REJECTED, NOT_FOUND ->
                        CommandException.failed(
                                e.getMessage() + " (" + e.endpoint() + ")",
                                "try again; if it fails again, check the node's log and disk");
                case UNREACHABLE, TIMEOUT, NO_LEADER, OVERLOADED, UNAUTHORIZED, PROTOCOL_ERROR -> e;
            };
        }
    }

    /**
     * The {@code snapshot restore} command, which creates the data directory for the first node of
     * a new cluster.
     */
    @Command(
            name = "snapshot restore",
            header = "Create a new cluster's data directory from a snapshot or a stopped node.",
            footer = {
                "neuroctl snapshot restore backup.snap --data-dir /var/lib/neurocache",
                "neuroctl snapshot restore /mnt/n2 --data-dir /var/lib/neurocache --id 2"
            })
    @Action.Offline
    final class Restore implements SnapshotCommand {
        /** The subdirectory of a node's data directory that holds its Raft data. */
        private static final String RAFT = "raft";

        private static final String NEXT_STEPS =
                """
                Tokens and unexpired invitations that were revoked after the backup are valid again,
                and uploaded objects are lost.
                Restore only one node, because each restore creates a separate cluster. Next:
                1. Unless you use --raft-secret-file, copy "secret" from a backup or an old node.
                2. Start this node with the restored directory, and the others with empty ones.
                   If you use a nodes.yaml, first set "role: joins" for the other nodes.
                3. Add the other nodes with neuroctl invite (or cluster add, with a nodes.yaml).
                4. Check neuroctl token list and revoke any tokens that should no longer be valid.\
                """;

        @Parameters(
                paramLabel = "SOURCE",
                description =
                        "File written by \"snapshot save\", or a stopped node's data directory.")
        Path source = Path.of("");

        @Option(
                names = "--data-dir",
                required = true,
                paramLabel = "DIR",
                description = "New or empty data directory. Required.")
        Path dataDir = Path.of("");

        @Option(
                names = "--id",
                paramLabel = "ID",
                description =
                        "ID of the restored node, the new cluster's first member. Default: 1.")
        int id = 1;

        @Override
        public void run(Io io) throws IOException {
            CommandException.requireRange("--id", id, MemberCommand.MemberId.MAX);
            if (!Files.exists(source)) {
                throw CommandException.notFound(source + " does not exist", "check the path");
            }
            Path directory = dataDir.toAbsolutePath();
            create(directory);
            Restored restored = restore(directory);
            io.info(
                    "restored "
                            + restored.keys()
                            + " keys to "
                            + directory
                            + "; start the node with --id "
                            + id);
            io.info(
                    "The restored data ends at term %d, index %d. Later writes are not included in the new cluster."
                                    .formatted(restored.term(), restored.index())
                            + " Do not start the old cluster again.");
            io.info(NEXT_STEPS);
        }

        private static void create(Path directory) throws IOException {
            if (!Files.exists(directory)) {
                Files.createDirectories(directory, AtomicFiles.mode("rwx------"));
            }
            try (Stream<Path> files = Files.list(directory)) {
                // Ignore the temporary directory left behind by an interrupted restore, because a
                // container may have no shell with which to delete it. Also ignore lost+found,
                // which exists on a newly formatted disk.
                if (files.anyMatch(
                        file -> !file.endsWith(RAFT + ".tmp") && !file.endsWith("lost+found"))) {
                    throw CommandException.failed(
                            directory + " is not empty",
                            "choose a new directory so that nothing is overwritten");
                }
            }
        }

        private Restored restore(Path directory) throws IOException {
            Path data = Files.isDirectory(source.resolve(RAFT)) ? source.resolve(RAFT) : source;
            try {
                return ClusterRecovery.restore(data, directory.resolve(RAFT), id);
            } catch (ZipException e) {
                throw CommandException.failed(
                        source + " is not a complete snapshot: " + e.getMessage(),
                        "use a file from \"neuroctl snapshot save\"");
            } catch (IOException e) {
                if (!Files.isDirectory(source)) {
                    throw e;
                }
                String hint =
                        "use the data directory of a stopped node; if it is corrupt, restore from"
                                + " another node's directory, a backup, or raft/raft-ID.snap if it"
                                + " exists";
                throw CommandException.failed(String.valueOf(e.getMessage()), hint).causedBy(e);
            }
        }
    }
}
