package io.neurocache.neuroctl.keys;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "watch",
        header = "Print a key, or all keys with a prefix, whenever they change.",
        customSynopsis = "KEY | --prefix P [--exec CMD]",
        description =
                """
                Environment of CMD, which also gets the value on stdin:
                  NEURO_WATCH_EVENT      put or del.
                  NEURO_WATCH_KEY        The key.
                  NEURO_WATCH_VALUE      The value, if it is text of at most 64 KiB.
                If CMD fails, the watch ends with 1.
                """,
        footer = {
            "neuroctl watch alpha",
            "neuroctl watch --prefix user/ --json",
            "neuroctl watch site/banner --exec 'cat > banner.txt'"
        })
public final class WatchCommand implements Action {

    private static final int MAX_KEYS = 1000;
    private static final int MAX_VARIABLE_BYTES = 64 << 10;

    @Parameters(arity = "0..1", paramLabel = "KEY", description = "Key to watch.")
    @Nullable String key;

    @Option(
            names = "--prefix",
            paramLabel = "P",
            description = "Watch up to 1000 keys with this prefix.")
    @Nullable String prefix;

    @Option(
            names = "--exec",
            paramLabel = "CMD",
            description = "Run a shell command for each change, one at a time, instead.")
    @Nullable String command;

    private record Change(String change, String key, @JsonUnwrapped Keys.@Nullable Value content) {}

    @Override
    public void run(Io io) throws IOException {
        if ((key == null) == (prefix == null)) {
            throw CommandException.usage("watch takes either KEY or --prefix P");
        }
        if (command != null && command.isBlank()) {
            throw CommandException.usage("--exec needs a command");
        }
        Map<ByteString, ByteString> known = read(io);
        while (true) {
            io.pause(1);
            Map<ByteString, ByteString> current = read(io);
            Set<ByteString> deleted = new HashSet<>(known.keySet());
            deleted.removeAll(current.keySet());
            for (Map.Entry<ByteString, ByteString> each : current.entrySet()) {
                ByteString before = known.get(each.getKey());
                if (before == null || !before.equals(each.getValue())) {
                    report("put", each.getKey(), each.getValue(), io);
                }
            }
            for (ByteString each : deleted) {
                report("del", each, ByteString.EMPTY, io);
            }
            known = current;
        }
    }

    private Map<ByteString, ByteString> read(Io io) throws IOException {
        Map<ByteString, ByteString> values = new LinkedHashMap<>();
        if (key != null) {
            ByteString name = Keys.key(key);
            io.client()
                    .get(name, Consistency.LINEARIZABLE)
                    .ifPresent(found -> values.put(name, found.value()));
        } else if (prefix != null) {
            KeyPager pager =
                    new KeyPager(
                            ByteString.utf8(prefix),
                            ByteString.EMPTY,
                            false,
                            Consistency.LINEARIZABLE);
            pager.forEach(
                    io.client(),
                    MAX_KEYS,
                    item -> {
                        if (item.value() instanceof Content.Value(ByteString value)) {
                            values.put(item.key(), value);
                        }
                    });
        }
        return values;
    }

    private void report(String change, ByteString name, ByteString value, Io io)
            throws IOException {
        if (command != null) {
            execute(command, change, name, value);
        } else {
            Change json =
                    new Change(
                            change,
                            name.text(),
                            change.equals("put") ? Keys.Value.of(value) : null);
            io.data(json, List.of(change + "\t" + json.key() + "\t" + Output.printable(value)));
        }
    }

    /** Runs a command and waits for its end, so that commands see the changes in their order. */
    private static void execute(String command, String change, ByteString key, ByteString value)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command);
        builder.inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
        builder.environment().put("NEURO_WATCH_EVENT", change);
        builder.environment().put("NEURO_WATCH_KEY", key.text());
        // Linux limits a variable to 128 KiB, and it cannot contain a zero.
        builder.environment().remove("NEURO_WATCH_VALUE");
        if (value.length() <= MAX_VARIABLE_BYTES && value.text().indexOf('\0') < 0) {
            builder.environment().put("NEURO_WATCH_VALUE", value.text());
        }
        Process process = builder.start();
        try (OutputStream in = process.getOutputStream()) {
            in.write(value.array());
        } catch (IOException _) {
            // The command need not read its input.
        }
        int status;
        try {
            status = process.waitFor();
        } catch (InterruptedException _) {
            process.destroy();
            Thread.currentThread().interrupt();
            throw new ClosedByInterruptException();
        }
        if (status != 0) {
            throw CommandException.failed(
                    "the command exited with " + status + " for " + Output.printable(key),
                    "add \"|| true\" to it to continue after a failure");
        }
    }
}
