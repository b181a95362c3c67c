package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A purge or PUT to which an edge has responded 202: some nodes may still serve the old content.
 * Confined to one thread.
 */
final class PendingWrite {
    /** The status of such a response. */
    static final int ACCEPTED = 202;

    private static final int MAX_REPLY_BYTES = 64 << 10;

    /** While waiting, this many questions in a row may fail, as during an election. */
    private static final int MAX_FAILURES = 60;

    private PendingWrite() {}

    /**
     * Waits until the write is confirmed if {@code --wait} is given, and else fails with {@link
     * ExitCode#PENDING}.
     *
     * @return the body of the response
     */
    static Json follow(EdgeClient.Response accepted, Arguments arguments, Io io)
            throws IOException {
        Json reply = read(accepted);
        if (!arguments.has("--wait")) {
            throw pending(reply, io);
        }
        io.info("waiting for " + describe(reply));
        String path = accepted.fields().getOrDefault("location", "/purge/" + reply.text("/index"));
        int failures = 0;
        while (true) {
            try (EdgeClient edge = EdgeClient.connect(arguments.value("--edge"), io)) {
                EdgeClient.Response response = edge.get(path);
                if (response.status() == 200) {
                    return reply;
                } else if (response.status() != ACCEPTED) {
                    throw edge.failure(response);
                }
                failures = 0;
            } catch (CommandException e) {
                if (e.exitCode() != ExitCode.TRY_LATER || ++failures == MAX_FAILURES) {
                    throw e;
                }
            }
            io.pause(1);
        }
    }

    private static Json read(EdgeClient.Response response) throws IOException {
        return Json.parse(new String(response.body().readNBytes(MAX_REPLY_BYTES), UTF_8));
    }

    private static CommandException pending(Json reply, Io io) throws IOException {
        long index = (long) reply.number("/index");
        if (io.format().isObject()) {
            List<JsonObject> nodes =
                    reply.objects("/pending", "node").stream()
                            .map(each ->
                                    new JsonObject()
                                            .put("node", (long) reply.number(each + "/node"))
                                            .put("until", reply.text(each + "/until")))
                            .toList();
            io.object(new JsonObject().put("index", index).put("pending", nodes));
        }
        return new CommandException(
                ExitCode.PENDING,
                "Pending: the old content may still be served by " + describe(reply),
                "--wait waits for that; if a node is dead, run neuroctl cluster fence ID");
    }

    private static String describe(Json reply) {
        return reply.objects("/pending", "node").stream()
                .map(each ->
                        "n" + reply.text(each + "/node") + " until " + reply.text(each + "/until"))
                .collect(Collectors.joining(", "));
    }
}
