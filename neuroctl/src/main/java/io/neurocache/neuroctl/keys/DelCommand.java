package io.neurocache.neuroctl.keys;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "del",
        header = "Delete keys. Exits with 3 if a key does not exist.",
        customSynopsis = "KEY... | --prefix P [--dry-run] [--yes]",
        footer = {
            "neuroctl del alpha",
            "neuroctl del alpha beta gamma",
            "neuroctl del --prefix user/ --dry-run"
        })
public final class DelCommand implements Action {
    private static final int MAX_DELETED = 100_000;

    @Parameters(paramLabel = "KEY", description = "Keys to delete.")
    List<String> keys = List.of();

    @Option(
            names = "--prefix",
            paramLabel = "P",
            description = "Delete up to 100000 keys with this prefix. Asks for confirmation.")
    String prefix = "";

    @Option(names = "--dry-run", description = "Count the keys, but delete none.")
    boolean isDryRun;

    private record Result(List<String> deleted, List<String> missing) {}

    @Override
    public void run(Io io) throws IOException {
        if (keys.isEmpty() == prefix.isEmpty() || (isDryRun && prefix.isEmpty())) {
            throw CommandException.usage(
                    "del takes KEY..., or --prefix P and optionally --dry-run");
        }
        if (!prefix.isEmpty()) {
            deletePrefix(io);
            return;
        }
        List<ByteString> checked = new ArrayList<>();
        for (String key : keys) {
            checked.add(Keys.key(key));
        }
        List<String> missing = delete(checked, io);
        if (!missing.isEmpty()) {
            throw Keys.notFound(String.join(", ", missing));
        }
    }

    /** Keys that others delete concurrently are not an error. */
    private void deletePrefix(Io io) throws IOException {
        List<ByteString> found = new ArrayList<>();
        KeyPager pager =
                new KeyPager(
                        ByteString.utf8(prefix), ByteString.EMPTY, true, Consistency.LINEARIZABLE);
        boolean hasMore = pager.forEach(io.client(), MAX_DELETED, item -> found.add(item.key()));
        String effect = found.size() + (found.size() == 1 ? " key" : " keys") + " would be deleted";
        if (isDryRun) {
            io.out().line(effect + (hasMore ? "; more keys have this prefix" : ""));
            return;
        }
        if (!found.isEmpty()) {
            io.confirm(effect);
        }
        List<String> missing = delete(found, io);
        if (!missing.isEmpty()) {
            io.info("already deleted by others: " + missing.size());
        }
        if (hasMore) {
            io.info("more keys have this prefix; run the command again to delete them");
        }
    }

    /** Deletes keys, prints the result and returns the keys that did not exist. */
    private static List<String> delete(List<ByteString> keys, Io io) throws IOException {
        List<String> deleted = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        for (ByteString key : keys) {
            (io.client().del(key) ? deleted : missing).add(Output.printable(key));
        }
        if (io.format() == Format.NAME) {
            io.out().lines(deleted);
        } else {
            io.result(new Result(deleted, missing), "deleted: " + deleted.size());
        }
        return missing;
    }
}
