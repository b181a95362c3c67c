package io.neurocache.neuroctl.keys;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.OutputFiles;
import io.neurocache.neuroctl.command.ReadOption;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "get",
        header = "Print the value of a key.",
        footer = {
            "neuroctl get alpha",
            "neuroctl get alpha --out value.bin",
            "neuroctl get alpha --meta --json"
        })
public final class GetCommand implements Action {
    @Parameters(paramLabel = "KEY", description = "Key to read.")
    String key = "";

    @Option(names = "--out", paramLabel = "FILE", description = "Write to a file, atomically.")
    @Nullable Path file;

    @Option(names = "--meta", description = "Print the index and length instead of the value.")
    boolean isMeta;

    @Mixin final ReadOption read = new ReadOption();

    private record Entry(
            String key, @JsonUnwrapped Keys.@Nullable Value content, long index, int bytes) {}

    @Override
    public void run(Io io) throws IOException {
        Reply.Found found =
                io.client()
                        .get(Keys.key(key), read.consistency)
                        .orElseThrow(() -> Keys.notFound(key));
        ByteString value = found.value();
        if (file != null) {
            OutputFiles.write(file, out -> out.write(value.array()));
        } else if (io.format().isObject()) {
            io.object(
                    new Entry(
                            key,
                            isMeta ? null : Keys.Value.of(value),
                            found.index(),
                            value.length()));
        } else if (isMeta) {
            io.out()
                    .table(
                            List.of(
                                    List.of("KEY", "INDEX", "BYTES"),
                                    List.of(key, found.index(), value.length())));
        } else if (io.format() == Format.NAME) {
            io.out().line(key);
        } else {
            io.out().bytes(value);
            io.out().text(io.terminals().out() ? "\n" : "");
        }
    }
}
