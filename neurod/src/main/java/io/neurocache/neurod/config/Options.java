package io.neurocache.neurod.config;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgGroupSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.ParameterException;

/**
 * The command-line options of {@code neurod}, combined with the corresponding environment
 * variables. Values are kept as text so that {@link SettingsReader} can validate them and report
 * all errors together. An instance is not modified after {@link #parse} returns.
 */
public final class Options {
    static final String STATE_IN_HOME = ".local/state/neurocache";

    private static final String CHECK = "--check-config";

    private final Map<String, String> environment;
    private final Map<Flag, List<Value>> values = new EnumMap<>(Flag.class);
    private final PositionalParamSpec sites =
            PositionalParamSpec.builder().type(String[].class).index("*").arity("0..*").build();
    private final CommandLine line;

    /** An option's value, and the name of the flag or environment variable that it came from. */
    record Value(String source, String text) {}

    /** The text that surrounds the options in the help. */
    @Command(
            name = "neurod",
            usageHelpWidth = 100,
            sortOptions = false,
            customSynopsis = {
                "neurod [[HOST=]ORIGIN...] [OPTION...]",
                "       neurod replay FILE... [OPTION...]",
                "       neurod train ACCESS_LOG... [OPTION...]"
            },
            description = {
                "Runs a NeuroCache node, an HTTP cache for your own servers.",
                "",
                "Examples:",
                "  neurod localhost:3000                 cache that server and listen on"
                        + " 127.0.0.1:8088",
                "  neurod shop.example=localhost:3000 --acme you@example.com",
                "                                        serve it with HTTPS",
                "  neurod ./public                       serve the files in a directory",
                "  neurod docs.example=s3://bucket/site  serve a static site from a bucket",
                "  neurod localhost:3000 --observe       preview caching without serving cached"
                        + " pages",
                "  neurod --origins origins.yaml         serve the sites defined in a file",
                "  neurod replay access.log              compare cache policies on your traffic",
                "",
                "Every option has an environment variable: --slab-size is NEURO_SLAB_SIZE. Options"
                        + " override",
                "variables, which override files. Sizes look like 512MiB or 1g, durations like"
                        + " 30s.",
            },
            footer = {
                "",
                "Signals: HUP reloads the configuration. TERM and INT stop gracefully, or"
                        + " immediately if repeated.",
                "Exit codes: 0 success, 1 failure, 2 invalid usage or configuration.",
            })
    private static final class Help {}

    private Options(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
        // Annotations and option groups are used only in printHelp, because picocli is slow to
        // process them and would delay every start.
        CommandSpec command = CommandSpec.create().name("neurod");
        command.addPositional(sites);
        sections().values().forEach(section -> section.forEach(command::addOption));
        line = new CommandLine(command).setExpandAtFiles(false).setOverwrittenOptionsAllowed(true);
    }

    /** Prints the output of {@code --help}. */
    public static void printHelp(PrintStream out) {
        CommandSpec command = CommandSpec.forAnnotatedObject(new Help());
        sections().forEach((heading, options) -> command.addArgGroup(group(heading, options)));
        new CommandLine(command).usage(out);
    }

    /** Returns all options, keyed by their heading in the help. */
    private static Map<String, List<OptionSpec>> sections() {
        SequencedMap<String, List<OptionSpec>> sections = new LinkedHashMap<>();
        for (Flag flag : Flag.values()) {
            if (Flag.HEADINGS.containsKey(flag)) {
                sections.put(Flag.HEADINGS.get(flag), new ArrayList<>());
            }
            var option = option(flag.help, flag.toString()).paramLabel(flag.label);
            if (flag == Flag.LIMIT) {
                option.type(String[].class).splitRegex(",").hideParamSyntax(true);
            }
            option.arity(flag.label.isEmpty() ? "0" : "1");
            sections.sequencedValues().getLast().add(option.build());
        }
        String check =
                "Validate the configuration, then exit with 0 if it is valid or 2 if it is not.";
        sections.put(
                "Other",
                List.of(
                        option(check, CHECK).build(),
                        option("Print the version.", "--version").versionHelp(true).build(),
                        option("Print this help.", "-h", "--help").usageHelp(true).build()));
        return sections;
    }

    private static ArgGroupSpec group(String heading, List<OptionSpec> options) {
        var group = ArgGroupSpec.builder().validate(false).heading("%n" + heading + ":%n");
        options.forEach(group::addArg);
        return group.build();
    }

    private static OptionSpec.Builder option(String help, String... names) {
        return OptionSpec.builder(names).description(help);
    }

    /**
     * Parses a command line. Flags take precedence over environment variables, and an empty
     * variable is treated as unset.
     *
     * @throws ParameterException if an option is unknown, is missing its value, or is repeated
     */
    public static Options parse(List<String> args, Map<String, String> environment) {
        Options options = new Options(environment);
        options.line.parseArgs(args.toArray(String[]::new));
        for (Flag flag : Flag.values()) {
            options.values.put(flag, options.read(flag));
        }
        return options;
    }

    private List<Value> read(Flag flag) {
        OptionSpec option = line.getCommandSpec().findOption(flag.toString());
        boolean isSwitchedOn =
                flag.label.isEmpty()
                        && line.getParseResult().matchedOptionValue(flag.toString(), false);
        List<String> given = isSwitchedOn ? List.of("on") : option.stringValues();
        if (given.size() > 1 && !option.isMultiValue()) {
            throw new ParameterException(
                    line,
                    flag + " was given " + given.size() + " times but may only be given once");
        }
        String variable = "NEURO_" + flag.name();
        String inherited = environment(variable);
        List<Value> all = new ArrayList<>();
        if (!inherited.isEmpty()) {
            for (String text : inherited.split(",", option.isMultiValue() ? -1 : 1)) {
                all.add(new Value(variable, text));
            }
        }
        given.forEach(text -> all.add(new Value(flag.toString(), text)));
        return all;
    }

    /** Returns all values of a flag, in increasing order of precedence. */
    List<Value> all(Flag flag) {
        return Objects.requireNonNull(values.get(flag));
    }

    boolean has(Flag flag) {
        return !all(flag).isEmpty();
    }

    /** Returns the effective value of a flag, or an empty string if it is not set. */
    String text(Flag flag) {
        return has(flag) ? all(flag).getLast().text() : "";
    }

    /**
     * Returns the name to use for an option in error messages. This is the name of the environment
     * variable if one supplied the value, and the name of the flag otherwise.
     */
    String source(Flag flag) {
        return has(flag) ? all(flag).getLast().source() : flag.toString();
    }

    /** Returns an environment variable, or "" if it is not set. */
    String environment(String variable) {
        return environment.getOrDefault(variable, "");
    }

    /**
     * Returns the user's NeuroCache state directory, following the XDG Base Directory
     * Specification. The result is empty if neither {@code XDG_STATE_HOME} nor {@code HOME} is an
     * absolute path.
     */
    public Optional<Path> stateDirectory() {
        String state = environment("XDG_STATE_HOME");
        String home = environment("HOME");
        if (state.startsWith("/")) {
            return Optional.of(Path.of(state, "neurocache").normalize());
        }
        return home.startsWith("/")
                ? Optional.of(Path.of(home, STATE_IN_HOME).normalize())
                : Optional.empty();
    }

    /** Returns the sites that were given as command-line arguments. */
    List<String> sites() {
        return sites.stringValues();
    }

    /** Returns whether sites were given as command-line arguments. */
    public boolean hasSites() {
        return !sites().isEmpty();
    }

    /**
     * Returns whether a person is probably watching the node start, because the sites were given as
     * arguments or {@code --origins} was used in a terminal. Such a node prints a summary instead
     * of informational log messages. A node that a service manager starts with {@code --origins}
     * prints no summary, because the summary's sign-in link would end up in its log.
     */
    public boolean isInteractive() {
        return hasSites() || (has(Flag.ORIGINS) && isInTerminal());
    }

    /** Returns whether the output goes to a terminal, and not to a log. */
    @SuppressWarnings("SystemConsoleNull") // On JDK 25, console() is null without a terminal.
    public static boolean isInTerminal() {
        return System.console() != null;
    }

    public boolean hasZone() {
        return has(Flag.ZONE);
    }

    public boolean isCheck() {
        return line.getParseResult().matchedOptionValue(CHECK, false);
    }

    public CommandLine line() {
        return line;
    }
}
