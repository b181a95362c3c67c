package io.neurocache.neuroctl.keys;

import io.neurocache.cluster.client.CasResult;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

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
public final class PutCommand implements Action {
    @Parameters(paramLabel = "KEY", description = "Key to set.")
    String key = "";

    @Parameters(paramLabel = "VALUE", description = "Value. Reads stdin for -, a file for @FILE.")
    String value = "";

    @Option(
            names = "--if-absent",
            description = "Exit with 6 if the key exists, and keep its value.")
    boolean isIfAbsent;

    @Override
    public void run(Io io) throws IOException {
        ByteString name = Keys.key(key);
        ByteString bytes = Keys.value(value, io);
        CasResult result =
                isIfAbsent
                        ? io.client().cas(name, new Content.Absent(), bytes)
                        : new CasResult.Swapped(io.client().put(name, bytes));
        Keys.printWrite(key, result, io);
    }
}
