package io.neurocache.neuroctl;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Properties;

/** Help texts. Safe from any thread. */
final class Help {
    /** The options that every command has. They also define how these options are parsed. */
    static final String GLOBAL_OPTIONS =
            """
            Global options:
              --endpoints LIST       Raft addresses of nodes, HOST:PORT,...
              --timeout TIME         Timeout of each call. Default: 5s.
              -o, --output FORMAT    Output format: table, json, yaml, raw or name.
              --json                 Same as --output json.
              --yes                  Do not ask for confirmation.
              -q, --quiet            Print only data and errors.
              --color WHEN           Color messages: auto, always or never.
              --context NAME         Use the settings of this context.
              --secret-file FILE     File with the cluster's secret.
              --tls-cert FILE        Client certificate, PEM.
              --tls-key FILE         Private key of the certificate, PKCS#8 PEM.
              --tls-ca FILE          CA certificate of the cluster, PEM.
              --token-file FILE      File with a token, for edges that need one.
              --debug                Print a stack trace for errors.
              -h, --help             Show this help.
            """;

    /** Present in the jar, which Maven builds, but not among loose class files. */
    private static final String RESOURCE = "/META-INF/maven/io.neurocache/neuroctl/pom.properties";

    private Help() {}

    /** Returns whether a word is a global option whose value is the next word. */
    static boolean takesValue(String word) {
        return word.startsWith("-")
                && Arguments.parameters(GLOBAL_OPTIONS).stream()
                        .anyMatch(option -> option.takesValue() && option.names().contains(word));
    }

    /** Handles help, version and a missing command. */
    static int root(CommandLookup lookup, Output out) throws IOException {
        List<String> words = lookup.rest().stream().filter(word -> !word.startsWith("-")).toList();
        if (lookup.rest().contains("--version") || words.equals(List.of("version"))) {
            out.line("neuroctl " + version());
            return ExitCode.OK;
        }
        boolean isHelp = lookup.rest().stream().anyMatch(List.of("help", "--help", "-h")::contains);
        if (!isHelp && !lookup.rest().isEmpty()) {
            throw CommandException.usage("missing command", "neuroctl help lists the commands");
        }
        String name = String.join(" ", words.subList(Math.min(1, words.size()), words.size()));
        List<Command> group = CommandLookup.group(name);
        if (name.isEmpty()) {
            out.text(overview());
        } else if (group.isEmpty()) {
            out.text(of(CommandLookup.find(name)));
        } else {
            out.text(group(name, group));
        }
        return ExitCode.OK;
    }

    private static String overview() {
        StringBuilder text =
                new StringBuilder(
                        """
                        Command-line client for NeuroCache.

                        Usage: neuroctl COMMAND [ARGUMENT...] [OPTION...]

                        Examples:
                          neuroctl status                                Is everything well?
                          neuroctl explain http://127.0.0.1:8080/        Why is this page cached, or not?
                          neuroctl cache origins                         Which origin is slow?
                          neuroctl events --since 14:00 --until 14:10    What happened then?
                          neuroctl cache purge --tag product-7           Purge all pages of a product.
                        """);
        for (CommandLookup.Section section : CommandLookup.SECTIONS) {
            text.append('\n').append(section.heading()).append(":\n");
            section.commands().get().forEach(command -> text.append(line(command)));
        }
        return text.append(
                        """

                        neuroctl help COMMAND describes a command; neuroctl version prints the version.

                        Flags override NEURO_* environment variables, which override the current context.
                        neuroctl context view --origin shows where each setting comes from.

                        Exit codes:
                          0    success
                          1    failure
                          2    wrong usage, or not confirmed
                          3    not found
                          4    temporary failure: try again later
                          5    unauthorized
                          6    unexpected current value (cas, put --if-absent)
                          7    unhealthy (status --check, doctor)
                          8    pending: some nodes may still serve the old content
                          130  interrupted
                          141  stdout closed by its reader
                        """)
                .toString();
    }

    private static String line(Command command) {
        return "  %-24s %s%n".formatted(command.name(), command.summary());
    }

    /** Returns the help text of commands that start with the same word. */
    private static String group(String name, List<Command> commands) {
        StringBuilder text =
                new StringBuilder("Usage: neuroctl " + name + " COMMAND\n\nCommands:\n");
        commands.forEach(command -> text.append(line(command)));
        text.append("\nExamples:\n");
        for (Command command : commands.subList(0, Math.min(3, commands.size()))) {
            int start = command.help().indexOf("\n  neuroctl ") + 1;
            text.append(command.help(), start, command.help().indexOf('\n', start) + 1);
        }
        return text.append("\nneuroctl " + name + " COMMAND --help describes a command.\n")
                .toString();
    }

    /** Returns the help text of a command. */
    static String of(Command command) {
        return command.help()
                + "\n"
                + GLOBAL_OPTIONS.replace("Default: 5s", "Default: " + command.timeout());
    }

    private static String version() {
        try (InputStream in = Help.class.getResourceAsStream(RESOURCE)) {
            if (in == null) {
                return "development";
            }
            Properties properties = new Properties();
            properties.load(in);
            return properties.getProperty("version", "development");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the version from the jar", e);
        }
    }
}
