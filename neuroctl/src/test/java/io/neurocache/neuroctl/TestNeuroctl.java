package io.neurocache.neuroctl;

import io.neurocache.neuroctl.command.Io;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;

/** Creates the program for tests that connect it to a server. */
final class TestNeuroctl {
    private TestNeuroctl() {}

    /**
     * Creates the program with a timeout of one minute, unless the test sets its own. The first
     * request in a test JVM loads the classes of both the client and the server, which can take
     * longer than the default timeout on a busy machine.
     */
    static Neuroctl create(
            InputStream in,
            OutputStream out,
            PrintStream err,
            Io.Terminals terminals,
            Map<String, String> environment) {
        Map<String, String> variables = new HashMap<>(environment);
        variables.putIfAbsent("NEURO_TIMEOUT", "1m");
        return new Neuroctl(in, out, err, terminals, variables);
    }
}
