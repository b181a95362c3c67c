package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.protocol.Limits;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cache prefetch",
        header = "Fetch objects into the edges' caches before clients request them.",
        footer = {
            "neuroctl cache prefetch img/logo.png",
            "neuroctl cache prefetch https://example.com/index.html --member 2"
        })
public final class CachePrefetchCommand implements Action {
    @Parameters(
            arity = "1..*",
            paramLabel = "KEY",
            description = "URL of a page, or key as in /cache/KEY.")
    List<String> keys = List.of();

    @Option(
            names = "--member",
            paramLabel = "ID",
            description = "Only on this member's edge. Repeatable.")
    List<Integer> members = List.of();

    @Override
    public void run(Io io) throws IOException {
        for (int id : members) {
            CommandException.requireRange("--member", id, Integer.MAX_VALUE);
        }
        long index =
                io.client().prefetch(names(keys), members.stream().map(Long::valueOf).toList());
        io.result(
                Map.of("index", index),
                "prefetch requested: edges fetch the objects they do not have");
    }

    /** Converts the names of objects for one request. */
    static List<ByteString> names(List<String> texts) throws CommandException {
        List<ByteString> names = texts.stream().map(ByteString::utf8).toList();
        if (names.size() > Limits.MAX_PURGE_NAMES
                || !names.stream().allMatch(Limits::isPurgeName)) {
            throw CommandException.usage(
                    "a prefetch takes 1 to %d names of 1 to %d bytes without control characters"
                            .formatted(Limits.MAX_PURGE_NAMES, Limits.MAX_PURGE_NAME_BYTES));
        }
        return names;
    }
}
