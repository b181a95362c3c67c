package io.neurocache.neuroctl.keys;

import io.neurocache.cluster.protocol.Content;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "cas",
        header = "Set a key if it has the expected value. Exits with 6 if it does not.",
        customSynopsis = "KEY EXPECT VALUE | KEY --absent VALUE",
        footer = {
            "neuroctl cas alpha 123 124",
            "neuroctl cas lock --absent me",
            "neuroctl cas alpha @old.bin @new.bin"
        })
public final class CasCommand implements Action {
    @Parameters(index = "0", paramLabel = "KEY", description = "Key to set.")
    String key = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "VALUE",
            description = "Expected value, then new value. Reads stdin for -, a file for @FILE.")
    List<String> values = List.of();

    @Option(names = "--absent", description = "Set the key only if it does not exist.")
    boolean isAbsent;

    @Override
    public void run(Io io) throws IOException {
        if (values.size() != (isAbsent ? 1 : 2)) {
            throw CommandException.usage("cas takes KEY EXPECT VALUE, or KEY --absent VALUE");
        }
        ByteString name = Keys.key(key);
        Content expect =
                isAbsent
                        ? new Content.Absent()
                        : new Content.Value(Keys.value(values.getFirst(), io));
        Keys.printWrite(key, io.client().cas(name, expect, Keys.value(values.getLast(), io)), io);
    }
}
