package io.neurocache.neuroctl.cluster;

import io.neurocache.base.AtomicFiles;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.OutputFiles;
import io.neurocache.neuroctl.command.Progress;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

@Command(
        name = "snapshot save",
        header = "Take a snapshot on the leader, and save it to a file.",
        footer = {
            "neuroctl snapshot save backup.snap",
            "neuroctl snapshot save backup.snap --timeout 20m"
        })
@Action.Timeout("5m") // Servers write the whole snapshot before they reply.
public final class SnapshotSaveCommand implements Action {
    private static final int MAX_DOWNLOADS = 3;

    @Parameters(
            arity = "0..1",
            paramLabel = "FILE",
            description =
                    "Destination, gzipped JSON. Without it, the snapshot stays on the leader.")
    @Nullable Path file;

    /** How much of the current download has arrived. */
    private long bytes;

    private record Saved(long index, @Nullable String file, @Nullable Long bytes) {}

    @Override
    public void run(Io io) throws IOException {
        Saved saved = file == null ? new Saved(io.client().snapshot(), null, null) : save(file, io);
        if (!Path.of("/dev/stdout").equals(file)) {
            io.data(saved, List.of(String.valueOf(saved.index())));
        }
    }

    private Saved save(Path to, Io io) throws IOException {
        // A pipe or a device cannot take back what it has received.
        boolean mayStartOver = !Files.exists(to) || Files.isRegularFile(to);
        for (int attempt = 1; ; attempt++) {
            long index = io.client().snapshot();
            try {
                // A snapshot contains all values of the cluster.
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
                // The leader replaces a snapshot that it has found damaged.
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
                            "the server sent an incomplete snapshot", "try again");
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
                            "try again; if it fails again, check the log and the disk of that"
                                    + " node");
            case UNREACHABLE, TIMEOUT, NO_LEADER, OVERLOADED, UNAUTHORIZED, PROTOCOL_ERROR -> e;
        };
    }
}
