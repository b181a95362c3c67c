package io.neurocache.neuroctl.keys;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.client.CasResult;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.IoConsumer;
import io.neurocache.neuroctl.command.Json;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.neuroctl.command.OutputFiles;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that read and write the cluster's replicated key-value store, which is separate from
 * the HTTP cache.
 */
public sealed interface KeyCommand extends Action {
    /** The {@code get} command, which prints a key's value or saves it to a file. */
    @Command(
            name = "get",
            header = "Print the value of a key.",
            footer = {
                "neuroctl get alpha",
                "neuroctl get alpha --out value.bin",
                "neuroctl get alpha --meta --json"
            })
    final class Get implements KeyCommand {
        @Parameters(paramLabel = "KEY", description = "Key to read.")
        String key = "";

        @Option(
                names = "--out",
                paramLabel = "FILE",
                description = "Write the output to this file atomically.")
        @Nullable Path file;

        @Option(names = "--meta", description = "Print the index and length instead of the value.")
        boolean isMeta;

        @Mixin final ReadOption read = new ReadOption();

        /** The command's JSON or YAML output. The content is null if {@code --meta} is given. */
        private record Entry(
                String key, @JsonUnwrapped @Nullable Value content, long index, int bytes) {}

        @Override
        public void run(Io io) throws IOException {
            Reply.Found found =
                    io.client().get(key(key), read.consistency).orElseThrow(() -> notFound(key));
            ByteString value = found.value();
            if (file != null) {
                OutputFiles.write(file, out -> out.write(value.array()));
            } else if (isMeta || io.format().isObject()) {
                Value content = isMeta ? null : Value.of(value);
                Entry entry = new Entry(key, content, found.index(), value.length());
                List<?> row = List.of(key, entry.index, entry.bytes);
                io.table(entry, List.of(List.of("KEY", "INDEX", "BYTES"), row));
            } else if (io.format() == Format.NAME) {
                io.out().line(key);
            } else {
                io.out().bytes(value);
                io.out().text(io.terminals().out() ? "\n" : "");
            }
        }
    }

    /** The {@code put} command, which creates or overwrites a key. */
    @Command(
            name = "put",
            aliases = "set",
            header = "Set a key to a value, the contents of a file (@FILE) or stdin (-).",
            customSynopsis = "KEY VALUE|-|@FILE [--if-absent]",
            footer = {
                "neuroctl put alpha 123",
                "neuroctl put alpha @value.bin",
                "neuroctl put alpha - --if-absent < value.bin"
            })
    final class Put implements KeyCommand {
        @Parameters(paramLabel = "KEY", description = "Key to set.")
        String key = "";

        @Parameters(
                paramLabel = "VALUE",
                description = "Value to store. Use - to read stdin or @FILE to read a file.")
        String value = "";

        @Option(
                names = "--if-absent",
                description = "If the key already exists, leave it unchanged and exit with 6.")
        boolean isIfAbsent;

        @Override
        public void run(Io io) throws IOException {
            ByteString name = key(key);
            ByteString bytes = value(value, io);
            CasResult result =
                    isIfAbsent
                            ? io.client().cas(name, new Content.Absent(), bytes)
                            : new CasResult.Swapped(io.client().put(name, bytes));
            printWrite(key, result, io);
        }
    }

    /** The {@code del} command, which deletes keys by name or by prefix. */
    @Command(
            name = "del",
            header = "Delete keys. Exits with 3 if a key does not exist.",
            customSynopsis = "KEY... | --prefix P [--dry-run] [--yes]",
            footer = {
                "neuroctl del alpha",
                "neuroctl del alpha beta gamma",
                "neuroctl del --prefix user/ --dry-run"
            })
    final class Del implements KeyCommand {
        private static final int MAX_DELETED = 100_000;

        @Parameters(paramLabel = "KEY", description = "Keys to delete.")
        List<String> keys = List.of();

        @Option(
                names = "--prefix",
                paramLabel = "P",
                description = "Delete up to 100000 keys with this prefix. Asks for confirmation.")
        String prefix = "";

        @Option(names = "--dry-run", description = "Count the matching keys without deleting them.")
        boolean isDryRun;

        /**
         * The JSON or YAML output, which lists the deleted keys and the keys that did not exist.
         */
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
                checked.add(key(key));
            }
            List<String> missing = delete(checked, io);
            if (!missing.isEmpty()) {
                throw notFound(String.join(", ", missing));
            }
        }

        /**
         * Deletes the keys with the prefix. It is not an error if another client deletes some of
         * them first.
         */
        private void deletePrefix(Io io) throws IOException {
            List<ByteString> found = new ArrayList<>();
            KeyPager pager = new KeyPager(prefix, "", true, Consistency.LINEARIZABLE);
            boolean hasMore =
                    pager.forEach(io.client(), MAX_DELETED, item -> found.add(item.key()));
            String effect =
                    found.size() + (found.size() == 1 ? " key" : " keys") + " would be deleted";
            if (isDryRun) {
                io.out().line(effect + (hasMore ? "; more keys have this prefix" : ""));
                return;
            }
            if (!found.isEmpty()) {
                io.confirm(effect);
            }
            List<String> missing = delete(found, io);
            if (!missing.isEmpty()) {
                io.info("already deleted by other clients: " + missing.size());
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

    /** The {@code cas} command, which performs an atomic compare-and-swap on a key. */
    @Command(
            name = "cas",
            header = "Set a key if it has the expected value. Exits with 6 if it does not.",
            customSynopsis = "KEY EXPECT VALUE | KEY --absent VALUE",
            footer = {
                "neuroctl cas alpha 123 124",
                "neuroctl cas lock --absent me",
                "neuroctl cas alpha @old.bin @new.bin"
            })
    final class Cas implements KeyCommand {
        @Parameters(index = "0", paramLabel = "KEY", description = "Key to set.")
        String key = "";

        @Parameters(
                index = "1..*",
                arity = "1..*",
                paramLabel = "VALUE",
                description =
                        "Expected value followed by the new value. Use - for stdin or @FILE for a"
                                + " file.")
        List<String> values = List.of();

        @Option(names = "--absent", description = "Set the key only if it does not exist.")
        boolean isAbsent;

        @Override
        public void run(Io io) throws IOException {
            if (values.size() != (isAbsent ? 1 : 2)) {
                throw CommandException.usage("cas takes KEY EXPECT VALUE, or KEY --absent VALUE");
            }
            ByteString name = key(key);
            Content expect =
                    isAbsent
                            ? new Content.Absent()
                            : new Content.Value(value(values.getFirst(), io));
            printWrite(key, io.client().cas(name, expect, value(values.getLast(), io)), io);
        }
    }

    /** The {@code scan} command, which lists keys and their values in byte order. */
    @Command(
            name = "scan",
            aliases = {"keys", "get --prefix"},
            header = "List keys and values in byte order.",
            footer = {
                "neuroctl scan user/ --limit 20",
                "neuroctl scan --keys-only",
                "neuroctl scan user/ --after user/7 --json"
            })
    final class Scan implements KeyCommand {
        private static final int MAX_LIMIT = 1_000_000_000;
        private static final String JSON_START = "{\"items\":[";
        private static final String YAML_START = "items:\n";

        @Parameters(
                arity = "0..1",
                paramLabel = "PREFIX",
                description = "List only the keys with this prefix.")
        String prefix = "";

        @Option(
                names = "--limit",
                paramLabel = "N",
                description = "Maximum number of keys, up to 1000000000. Default: 1000.")
        int limit = 1000;

        @Option(names = "--after", paramLabel = "KEY", description = "Start after this key.")
        String after = "";

        @Option(names = "--keys-only", description = "Omit the values.")
        boolean isKeysOnly;

        @Mixin final ReadOption read = new ReadOption();

        /** The most recently printed key, or null if nothing has been printed yet. */
        private @Nullable String last;

        /** One entry in the JSON or YAML output. The content is null if values are omitted. */
        private record Item(String key, @JsonUnwrapped @Nullable Value content) {}

        /**
         * Prints each item as it arrives, even in JSON and YAML, because the full result may not
         * fit in memory.
         */
        @Override
        public void run(Io io) throws IOException {
            CommandException.requireRange("--limit", limit, MAX_LIMIT);
            boolean omitsValues = isKeysOnly || io.format() == Format.NAME;
            KeyPager pager = new KeyPager(prefix, after, omitsValues, read.consistency);
            boolean hasMore = pager.forEach(io.client(), limit, item -> print(item, io));
            if (io.format() == Format.JSON) {
                io.out().line((last == null ? JSON_START : "") + "],\"more\":" + hasMore + "}");
            } else if (io.format() == Format.YAML) {
                io.out().line((last == null ? YAML_START : "") + "more: " + hasMore);
            } else if (hasMore && last != null) {
                io.info("there are more keys; continue with --after \"" + last + "\"");
            }
        }

        private void print(Reply.Item item, Io io) throws IOException {
            Output out = io.out();
            String key = Output.printable(item.key());
            ByteString value =
                    item.value() instanceof Content.Value(ByteString bytes) ? bytes : null;
            Item object =
                    new Item(
                            key, value == null || !io.format().isObject() ? null : Value.of(value));
            if (io.format() == Format.JSON) {
                out.text((last == null ? JSON_START : ",") + Json.line(object));
            } else if (io.format() == Format.YAML) {
                out.text((last == null ? YAML_START : "") + Json.yaml(List.of(object)));
            } else if (value != null && io.format() == Format.RAW) {
                out.text(key + "\t");
                out.bytes(value);
                out.line("");
            } else {
                out.line(value == null ? key : key + "\t" + Output.printable(value));
            }
            last = key;
        }
    }

    /** The {@code watch} command, which polls keys once per second and reports any changes. */
    @Command(
            name = "watch",
            header = "Watch a key or a key prefix and print each change.",
            customSynopsis = "KEY | --prefix P [--exec CMD]",
            description =
                    """
                    CMD receives the value on stdin, along with these environment variables:
                      NEURO_WATCH_EVENT      The kind of change, either put or del.
                      NEURO_WATCH_KEY        The key that changed.
                      NEURO_WATCH_VALUE      The value, if it is text of at most 64 KiB.
                    If CMD fails, neuroctl stops watching and exits with 1.
                    """,
            footer = {
                "neuroctl watch alpha",
                "neuroctl watch --prefix user/ --json",
                "neuroctl watch site/banner --exec 'cat > banner.txt'"
            })
    final class Watch implements KeyCommand {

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
                description =
                        "Run a shell command for each change, in order, instead of printing it.")
        @Nullable String command;

        /** The JSON or YAML output for one change. The content is null for a deletion. */
        private record Change(String change, String key, @JsonUnwrapped @Nullable Value content) {}

        @Override
        public void run(Io io) throws IOException {
            if ((key == null) == (prefix == null)) {
                throw CommandException.usage("watch takes either KEY or --prefix P");
            }
            if (command != null && command.isBlank()) {
                throw CommandException.usage("--exec requires a command");
            }
            Reply.Counted counted = countWrites(0, io);
            Map<ByteString, ByteString> known = read(io);
            // The balance is negative if a write arrives between counting and reading, because that
            // write is then reported one round before it is counted.
            long unreported = 0;
            while (true) {
                io.pause(1);
                counted = countWrites(counted.index(), io);
                Map<ByteString, ByteString> current = read(io);
                unreported += counted.writes() - reportDifferences(known, current, io);
                known = current;
                if (!counted.complete()) {
                    io.warn(
                            "may have skipped changes; the cluster no longer remembers all writes"
                                    + " since the last check");
                    unreported = 0;
                } else if (unreported > 0) {
                    io.warn(
                            "skipped %d %s; watch sees only the latest value of each key"
                                    .formatted(unreported, unreported == 1 ? "change" : "changes"));
                    unreported = 0;
                }
            }
        }

        private Reply.Counted countWrites(long since, Io io) throws IOException {
            ByteString start =
                    key != null ? key(key) : ByteString.utf8(Objects.requireNonNull(prefix));
            return io.client().countWrites(start, key != null, since);
        }

        /** Reports each key that differs between two reads, and returns the number of such keys. */
        private int reportDifferences(
                Map<ByteString, ByteString> known, Map<ByteString, ByteString> current, Io io)
                throws IOException {
            int count = 0;
            for (Map.Entry<ByteString, ByteString> each : current.entrySet()) {
                if (!each.getValue().equals(known.get(each.getKey()))) {
                    report("put", each.getKey(), each.getValue(), io);
                    count++;
                }
            }
            for (ByteString name : known.keySet()) {
                if (!current.containsKey(name)) {
                    report("del", name, ByteString.EMPTY, io);
                    count++;
                }
            }
            return count;
        }

        private Map<ByteString, ByteString> read(Io io) throws IOException {
            Map<ByteString, ByteString> values = new LinkedHashMap<>();
            if (key != null) {
                ByteString name = key(key);
                io.client()
                        .get(name, Consistency.LINEARIZABLE)
                        .ifPresent(found -> values.put(name, found.value()));
            } else if (prefix != null) {
                KeyPager pager = new KeyPager(prefix, "", false, Consistency.LINEARIZABLE);
                boolean hasMore =
                        pager.forEach(
                                io.client(),
                                MAX_KEYS,
                                item -> {
                                    if (item.value() instanceof Content.Value(ByteString value)) {
                                        values.put(item.key(), value);
                                    }
                                });
                // Stop watching, because a key that no longer fits within the limit would be
                // reported as deleted.
                if (hasMore) {
                    throw CommandException.failed(
                            "cannot watch more than " + MAX_KEYS + " keys", "use a longer prefix");
                }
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
                                change, name.text(), change.equals("put") ? Value.of(value) : null);
                io.data(json, List.of(change + "\t" + json.key() + "\t" + Output.printable(value)));
            }
        }

        /**
         * Runs the shell command and waits for it to exit, so that changes are handled in order.
         */
        private static void execute(String command, String change, ByteString key, ByteString value)
                throws IOException {
            ProcessBuilder builder = new ProcessBuilder("/bin/sh", "-c", command);
            builder.inheritIO().redirectInput(ProcessBuilder.Redirect.PIPE);
            builder.environment().put("NEURO_WATCH_EVENT", change);
            builder.environment().put("NEURO_WATCH_KEY", key.text());
            // Set the variable only if the value fits, because Linux limits an environment variable
            // to 128 KiB and does not allow NUL bytes in it.
            builder.environment().remove("NEURO_WATCH_VALUE");
            if (value.length() <= MAX_VARIABLE_BYTES && value.text().indexOf('\0') < 0) {
                builder.environment().put("NEURO_WATCH_VALUE", value.text());
            }
            Process process = builder.start();
            try (OutputStream in = process.getOutputStream()) {
                in.write(value.array());
            } catch (IOException _) {
                // Ignore the error, because the command may exit without reading its input.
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
                        "add \"|| true\" to the command to keep watching after a failure");
            }
        }
    }

    /**
     * The JSON representation of a value. As in the client protocol, a value that is not valid
     * UTF-8 is base64-encoded and marked with an "encoding" field.
     */
    record Value(String value, @Nullable String encoding) {
        static Value of(ByteString bytes) {
            String text = bytes.text();
            return ByteString.utf8(text).equals(bytes)
                    ? new Value(text, null)
                    : new Value(Base64.getEncoder().encodeToString(bytes.array()), "base64");
        }
    }

    private static ByteString key(String text) throws CommandException {
        ByteString key = ByteString.utf8(text);
        if (!Limits.isKey(key)) {
            throw CommandException.failed(
                    "InvalidKey: a key must be 1 to 1024 bytes of UTF-8 without control characters",
                    "quote the key and check it for line breaks");
        }
        return key;
    }

    /** Returns a value given literally, on stdin ({@code -}) or in a file ({@code @FILE}). */
    private static ByteString value(String text, Io io) throws IOException {
        try (InputStream in = io.content(text)) {
            byte[] bytes = in.readNBytes(Limits.MAX_VALUE_BYTES + 1);
            if (bytes.length > Limits.MAX_VALUE_BYTES) {
                throw CommandException.failed(
                        "TooLarge: a value must not exceed 1 MiB",
                        "use neuroctl cache put for larger objects");
            }
            return ByteString.wrap(bytes);
        }
    }

    private static CommandException notFound(String keys) {
        return CommandException.notFound(
                "no such key: " + keys, "run neuroctl scan to list the keys");
    }

    /**
     * Prints the result of a write. If a compare-and-swap failed, throws an error that reports the
     * key's current value.
     */
    private static void printWrite(String key, CasResult result, Io io) throws IOException {
        long index =
                switch (result) {
                    case CasResult.Swapped swapped -> swapped.index();
                    case CasResult.Mismatch(Content.Absent()) ->
                            throw mismatch("the key does not exist");
                    case CasResult.Mismatch(Content.Value(ByteString value)) ->
                            throw mismatch(
                                    "the current value is \"" + Output.printable(value) + "\"");
                    case CasResult.MismatchUnknownValue() ->
                            throw mismatch("the key has a different value");
                };
        if (io.format() == Format.NAME) {
            io.out().line(key);
        } else {
            io.result(new Written(key, index), "written at index " + index);
        }
    }

    /** The JSON or YAML output for a successful write. */
    record Written(String key, long index) {}

    private static CommandException mismatch(String actual) {
        return new CommandException(
                ExitCode.CAS_FAILED,
                "CasFailed: " + actual,
                "nothing was written; read the key again before retrying");
    }

    /**
     * Reads a range of keys one page at a time. Each page is a separate read, so concurrent changes
     * may or may not be visible. See {@link RaftClient#scan} for the meaning of the parameters.
     */
    record KeyPager(String prefix, String after, boolean keysOnly, Consistency read) {
        /**
         * Passes up to {@code limit} items to the consumer in key order, and returns whether more
         * items remain.
         */
        boolean forEach(RaftClient client, int limit, IoConsumer<Reply.Item> consumer)
                throws IOException {
            ByteString start = ByteString.utf8(prefix);
            ByteString last = ByteString.utf8(after);
            int left = limit;
            while (true) {
                int pageSize = Math.min(left, Limits.MAX_SCAN_ITEMS);
                Reply.Scanned page = client.scan(start, last, pageSize, keysOnly, read);
                for (Reply.Item item : page.items()) {
                    consumer.accept(item);
                }
                left -= page.items().size();
                if (!page.more() || left <= 0 || page.items().isEmpty()) {
                    return page.more();
                }
                last = page.items().getLast().key();
            }
        }
    }

    /** A mixin that adds the {@code --read} option, which selects the consistency level. */
    final class ReadOption {
        @Option(
                names = "--read",
                paramLabel = "HOW",
                description =
                        "Read consistency: linearizable (default) or stale, which may return old"
                                + " data.")
        Consistency consistency = Consistency.LINEARIZABLE;
    }
}
