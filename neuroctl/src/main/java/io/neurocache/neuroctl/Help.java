package io.neurocache.neuroctl;

import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.GlobalOptions;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Renders the help output from the commands' annotations. */
final class Help {
    private static final String INTRODUCTION =
            """
            Command-line client for NeuroCache.

            Usage: neuroctl COMMAND [ARGUMENT...] [OPTION...]

            Examples:
              neuroctl site add shop.example localhost:3000  Serve a website.
              neuroctl top                                   Show the top paths and clients.
              neuroctl explain https://shop.example/         Explain how a page is cached.
              neuroctl cache purge --tag product-7           Purge all pages with a tag.
              neuroctl events --since 14:00 --until 14:10    Show the events in a time range.
            """;

    private static final String SETTINGS =
            """

            Run "neuroctl help COMMAND" for details, or "neuroctl version" for the version.

            Flags override NEURO_* environment variables, which override the saved login.
            Run "neuroctl settings" to see where each setting comes from.

            Exit codes:
            """;

    /** Matches as many comma-separated names as fit on one line. */
    private static final Pattern NAMES = Pattern.compile("\\S.{0,75}(,|$)");

    private Help() {}

    /**
     * Returns the top-level help, which describes the most common commands and lists the rest by
     * name.
     */
    static String overview() {
        Commands.Section first = Commands.SECTIONS.getFirst();
        StringBuilder text = new StringBuilder(INTRODUCTION);
        text.append(block(first.heading(), first.commands().stream().map(Help::summary)));
        for (Commands.Section section : Commands.SECTIONS.subList(1, Commands.SECTIONS.size())) {
            String names =
                    section.commands().stream()
                            .map(Commands::name)
                            .collect(Collectors.joining(", "));
            text.append(
                    block(
                            section.heading(),
                            NAMES.matcher(names).results().map(MatchResult::group)));
        }
        return text + SETTINGS + ExitCode.table();
    }

    static String group(String word) {
        List<Class<? extends Action>> commands = Commands.group(word);
        Stream<String> examples = commands.stream().map(type -> Commands.about(type).footer()[0]);
        return "Usage: neuroctl %s COMMAND\n".formatted(word)
                + block("Commands", commands.stream().map(Help::summary))
                + block("Examples", examples.limit(3))
                + "\nRun \"neuroctl %s COMMAND --help\" for details about a command.\n"
                        .formatted(word);
    }

    static String of(Class<? extends Action> type) {
        Command about = Commands.about(type);
        CommandSpec spec = Commands.spec(type);
        List<OptionSpec> global = CommandSpec.forAnnotatedObject(new GlobalOptions()).options();
        return about.header()[0]
                + "\n\nUsage: "
                + synopsis(spec)
                + "\n"
                + block("Examples", Stream.of(about.footer()))
                + block("Arguments", spec.positionalParameters().stream().map(Help::line))
                + block("Options", spec.options().stream().map(Help::line))
                + Stream.of(about.description())
                        .map(text -> "\n" + text)
                        .collect(Collectors.joining())
                + block("Global options", global.stream().map(Help::line))
                        .replace("Default: 5s", "Default: " + Commands.timeout(type));
    }

    /** Returns a command's usage line, including its arguments but not the global options. */
    static String synopsis(CommandSpec spec) {
        List<String> words = new ArrayList<>(List.of("neuroctl", spec.name()));
        words.addAll(List.of(spec.usageMessage().customSynopsis()));
        if (spec.usageMessage().customSynopsis().length == 0) {
            spec.positionalParameters().forEach(argument -> words.add(label(argument)));
            for (OptionSpec option : spec.options()) {
                String word = option.shortestName() + value(option);
                words.add((option.required() ? word : "[" + word + "]") + dots(option));
            }
        }
        return String.join(" ", words);
    }

    /**
     * Returns the label of an argument, such as "[KEY...]", or of an option, such as "-n, --count
     * N".
     */
    static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names()) + value(option) + dots(option);
        }
        String label = argument.paramLabel() + dots(argument);
        return argument.arity().min() == 0 ? "[" + label + "]" : label;
    }

    private static String value(OptionSpec option) {
        return option.arity().max() == 0 ? "" : " " + option.paramLabel();
    }

    private static String dots(ArgSpec argument) {
        return argument.isMultiValue() && !argument.hideParamSyntax() ? "..." : "";
    }

    private static String line(ArgSpec argument) {
        return "%-22s %s".formatted(label(argument), argument.description()[0]);
    }

    private static String summary(Class<? extends Action> type) {
        return "%-24s %s".formatted(Commands.name(type), Commands.about(type).header()[0]);
    }

    /** Returns a heading followed by indented lines, or an empty string if there are no lines. */
    private static String block(String heading, Stream<String> lines) {
        String text = lines.map(line -> "  " + line + "\n").collect(Collectors.joining());
        return text.isEmpty() ? "" : "\n" + heading + ":\n" + text;
    }
}
