package io.neurocache.neuroctl.keys;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.ObjectStream;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.neuroctl.command.ReadOption;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "scan",
        aliases = {"keys", "get --prefix"},
        header = "List keys and values in byte order.",
        footer = {
            "neuroctl scan user/ --limit 20",
            "neuroctl scan --keys-only",
            "neuroctl scan user/ --after user/7 --json"
        })
public final class ScanCommand implements Action {
    @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "Only keys with this prefix.")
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

    private record Item(String key, @JsonUnwrapped Keys.@Nullable Value content) {}

    @Override
    public void run(Io io) throws IOException {
        CommandException.requireRange("--limit", limit, ObjectStream.MAX_ITEMS);
        KeyPager pager =
                new KeyPager(
                        ByteString.utf8(prefix),
                        ByteString.utf8(after),
                        isKeysOnly || io.format() == Format.NAME,
                        read.consistency);
        ObjectStream items = new ObjectStream(io);
        items.end(pager.forEach(io.client(), limit, item -> print(item, items, io)));
    }

    private static void print(Reply.Item item, ObjectStream items, Io io) throws IOException {
        String key = Output.printable(item.key());
        ByteString value = item.value() instanceof Content.Value(ByteString bytes) ? bytes : null;
        if (io.format().isObject()) {
            items.object(key, new Item(key, value == null ? null : Keys.Value.of(value)));
        } else if (value != null && io.format() == Format.RAW) {
            io.out().text(key + "\t");
            io.out().bytes(value);
            items.line(key, "");
        } else {
            items.line(key, value == null ? key : key + "\t" + Output.printable(value));
        }
    }
}
