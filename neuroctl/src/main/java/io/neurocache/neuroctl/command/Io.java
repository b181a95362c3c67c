package io.neurocache.neuroctl.command;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.client.RaftClientException;
import io.neurocache.cluster.protocol.Reply;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The context in which a command runs. It provides the standard streams, the settings, and clients
 * for the Raft port and for the nodes' HTTP ports.
 *
 * @param out stdout, which is used only for data
 * @param err stderr, which is used for messages
 * @param terminals which of the standard streams are terminals
 * @param color the color mode for stdout
 * @param settings the global settings and their sources
 * @param givenEdge the value of {@code --edge}, or an empty string if it was not given
 */
public record Io(
        InputStream in,
        Output out,
        PrintStream err,
        Terminals terminals,
        Color color,
        Settings settings,
        ClientConfig config,
        RaftClient client,
        String givenEdge) {
    private static final String DEFAULT_EDGE = "127.0.0.1:8080";
    private static final String HOME_AND_CLEAR = "\u001b[H\u001b[2J";

    /**
     * Records which standard streams are terminals. The launcher script detects this, because the
     * JVM cannot check each stream separately.
     */
    public record Terminals(boolean in, boolean out, boolean err) {
        public static final Terminals NONE = new Terminals(false, false, false);

        /**
         * Parses a string that lists the file descriptors connected to a terminal, such as "02" for
         * stdin and stderr.
         */
        public static Terminals of(String numbers) {
            return new Terminals(
                    numbers.contains("0"), numbers.contains("1"), numbers.contains("2"));
        }
    }

    public Format format() {
        return settings.options.format();
    }

    /** Prints a message to stderr, unless {@code --quiet} is given. */
    public void info(String message) throws IOException {
        if (!settings.quiet()) {
            out.flush(); // Flush first so that the message appears after the data.
            err.println(message);
        }
    }

    /** Prints a warning to stderr, even if {@code --quiet} is given. */
    public void warn(String message) throws IOException {
        out.flush();
        err.println("warning: " + message);
    }

    /**
     * Warns that a result is incomplete because the given nodes did not reply. Does nothing if the
     * list is empty.
     */
    public void warnOfMissing(List<Integer> nodes) throws IOException {
        if (!nodes.isEmpty()) {
            info("incomplete: " + Output.nodes(nodes) + " did not reply in time");
        }
    }

    /**
     * Opens the content that an argument refers to. A dash means stdin, a leading at sign names a
     * file, and any other argument is used literally. The caller must close the stream.
     *
     * @throws CommandException if the file cannot be opened
     */
    public InputStream content(String argument) throws CommandException {
        if (argument.equals("-")) {
            return in;
        }
        if (!argument.startsWith("@")) {
            return new ByteArrayInputStream(argument.getBytes(StandardCharsets.UTF_8));
        }
        try {
            return Files.newInputStream(Path.of(argument.substring(1)));
        } catch (IOException e) {
            throw CommandException.failed(
                    "cannot read the file (" + e.getMessage() + ")",
                    "a value that starts with @ names a file; to use such a value literally,"
                            + " specify - and pass it on stdin");
        }
    }

    /** Flushes stdout, sleeps, and then clears the terminal for the next refresh. */
    public void nextScreen(int seconds) throws IOException {
        pause(seconds);
        if (terminals.out()) {
            out.text(HOME_AND_CLEAR);
        }
    }

    /** Flushes stdout and sleeps for the given number of seconds. */
    public void pause(int seconds) throws IOException {
        out.flush();
        sleep(seconds * 1000L);
    }

    /**
     * Sleeps for the given number of milliseconds.
     *
     * @throws ClosedByInterruptException if the thread is interrupted
     */
    public static void sleep(long millis) throws ClosedByInterruptException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
    }

    /** Prints a record or map as JSON if that format is selected, and as YAML otherwise. */
    public void object(Object object) throws IOException {
        out.text(format() == Format.JSON ? Json.line(object) + "\n" : Json.yaml(object));
    }

    /**
     * Reports the outcome of a change. Prints {@code object} if the format is JSON or YAML, and
     * otherwise prints {@code message} to stderr.
     */
    public void result(Object object, String message) throws IOException {
        if (format().isObject()) {
            object(object);
        } else {
            info(message);
        }
    }

    /**
     * Prints {@code object} if the format is JSON or YAML, and otherwise prints a table whose first
     * row is the header.
     */
    public void table(Object object, List<? extends List<?>> rows) throws IOException {
        data(object, Output.aligned(rows));
    }

    /** Prints {@code object} if the format is JSON or YAML, and otherwise prints {@code lines}. */
    public void data(Object object, List<String> lines) throws IOException {
        if (format().isObject()) {
            object(object);
        } else {
            out.lines(lines);
        }
    }

    /**
     * Prints a list. Depending on the format, the output is an object with a single field, a table,
     * or only the table's first column.
     *
     * @param name the name of the field in JSON and YAML
     * @param header the comma-separated column names
     * @param row converts an item to its table cells
     */
    public <T> void list(String name, List<T> items, String header, Function<T, List<?>> row)
            throws IOException {
        switch (format()) {
            case JSON, YAML -> object(Map.of(name, items));
            case NAME ->
                    out.lines(items.stream().map(row).map(cells -> "" + cells.getFirst()).toList());
            case TABLE, RAW -> out.table(header, items, row);
        }
    }

    /** Returns the members' HTTP addresses, skipping members whose address is unknown. */
    public List<String> edges() throws IOException {
        List<String> edges =
                client.members().stream()
                        .map(Reply.Member::edge)
                        .filter(edge -> !edge.isEmpty())
                        .toList();
        for (String edge : edges) {
            settings.checkEdgeOfMember(edge);
        }
        return edges;
    }

    /**
     * Returns a client for the node given by {@code --edge}, or for the first healthy node by
     * default.
     */
    public EdgeClient edge() throws IOException {
        return givenEdge.isEmpty() && config.relay() instanceof NodeRelay relay
                ? relay.node()
                : EdgeClient.firstHealthy(edgeChoices(), settings);
    }

    /**
     * Returns a client for a cluster-wide change that any node can make. The client bypasses a
     * stalled node unless {@code --edge} explicitly selects that node.
     */
    public EdgeClient edgeForWrites() throws IOException {
        return givenEdge.isEmpty() ? edge().bypassingStall() : edge();
    }

    /** Returns the addresses from which {@link #edge} chooses. */
    public List<String> edgeChoices() throws IOException {
        List<String> known = givenEdge.isEmpty() ? settings.urls() : List.of(givenEdge);
        if (!known.isEmpty()) {
            return known;
        }
        try {
            return edges();
        } catch (RaftClientException e) {
            // Fall back to the default address if that is safe. Listing the members requires a
            // credential, but a purge or upload may succeed without one.
            if (e.reason() != RaftClientException.Reason.UNAUTHORIZED || !settings.mayGuessEdge()) {
                throw e;
            }
            return List.of(DEFAULT_EDGE);
        }
    }

    /**
     * Returns a client for the node given by {@code --edge}, or for the node on this host by
     * default. The addresses in the saved login are never used.
     *
     * @throws CommandException if no local node is found
     */
    public EdgeClient localEdge() throws IOException {
        String local = givenEdge.isEmpty() ? settings.localAddress() : givenEdge;
        if (local.isEmpty()) {
            // Do not guess a port, because another user could be listening there and would receive
            // the token or invitation.
            throw CommandException.usage(
                    "no running node was found on this host",
                    "run this as the user who started neurod, set NEURO_DATA_DIR, or use --edge");
        }
        return new EdgeClient(local, settings);
    }

    /** Returns whether {@link #confirm} would ask its question. */
    public boolean mayAsk() {
        return terminals.in() && !settings.options.isConfirmed;
    }

    /**
     * Asks the user to confirm a destructive command, unless {@code --yes} was given.
     *
     * @param what a description of the effect, such as "member n3 would be removed from the
     *     cluster"
     * @throws CommandException if the user declines or stdin is not a terminal
     */
    public void confirm(String what) throws IOException {
        if (settings.options.isConfirmed) {
            return;
        }
        String hint = "use --yes to skip the confirmation";
        if (!terminals.in()) {
            throw CommandException.usage(
                    what + "; cannot ask for confirmation without a terminal", hint);
        }
        err.print(what + ". Continue? [y/N] ");
        err.flush();
        String reply =
                new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8)).readLine();
        if (reply == null || !reply.strip().equalsIgnoreCase("y")) {
            throw CommandException.usage("not confirmed, so nothing was changed", hint);
        }
    }
}
