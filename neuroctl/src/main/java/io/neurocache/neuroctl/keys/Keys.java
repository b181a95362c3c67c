package io.neurocache.neuroctl.keys;

import io.neurocache.cluster.client.CasResult;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** Converts and prints keys and values. */
final class Keys {
    /** A value in JSON: text or, if it is not UTF-8, base64 with an "encoding", as on the wire. */
    record Value(String value, @Nullable String encoding) {
        static Value of(ByteString bytes) {
            String text = bytes.text();
            return ByteString.utf8(text).equals(bytes)
                    ? new Value(text, null)
                    : new Value(Base64.getEncoder().encodeToString(bytes.array()), "base64");
        }
    }

    private record Written(String key, long index) {}

    private Keys() {}

    /** Converts an argument to a key. */
    static ByteString key(String text) throws CommandException {
        ByteString key = ByteString.utf8(text);
        if (!Limits.isKey(key)) {
            throw CommandException.failed(
                    "InvalidKey: a key must be 1 to 1024 bytes of UTF-8 without control characters",
                    "quote the key, and check it for line breaks");
        }
        return key;
    }

    /** Returns a value given literally, on stdin ({@code -}) or in a file ({@code @FILE}). */
    static ByteString value(String text, Io io) throws IOException {
        try (InputStream in = io.content(text)) {
            byte[] bytes = in.readNBytes(Limits.MAX_VALUE_BYTES + 1);
            if (bytes.length > Limits.MAX_VALUE_BYTES) {
                throw CommandException.failed(
                        "TooLarge: a value can have up to 1 MiB",
                        "use neuroctl cache put for larger objects");
            }
            return ByteString.wrap(bytes);
        }
    }

    static CommandException notFound(String keys) {
        return CommandException.notFound("no such key: " + keys, "neuroctl scan lists the keys");
    }

    /** Prints the result of a write, or fails with the value that prevented it. */
    static void printWrite(String key, CasResult result, Io io) throws IOException {
        long index =
                switch (result) {
                    case CasResult.Swapped swapped -> swapped.index();
                    case CasResult.Mismatch(Content.Absent()) ->
                            throw mismatch("the key does not exist");
                    case CasResult.Mismatch(Content.Value(ByteString value)) ->
                            throw mismatch(
                                    "the current value is \"" + Output.printable(value) + "\"");
                    case CasResult.MismatchUnknownValue() ->
                            throw mismatch("the key has another value");
                };
        if (io.format() == Format.NAME) {
            io.out().line(key);
        } else {
            io.result(new Written(key, index), "written at index " + index);
        }
    }

    private static CommandException mismatch(String actual) {
        return new CommandException(
                ExitCode.CAS_FAILED,
                "CasFailed: " + actual,
                "nothing was written; read the key again before you retry");
    }
}
