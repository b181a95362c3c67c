package io.neurocache.neuroctl;

import io.neurocache.base.Suggestion;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.GlobalOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * A command line that has been split into the command name and the remaining arguments. Global
 * options may appear before the name.
 *
 * @param name the command name, or an empty string if the line contains only options
 * @param global the picocli model of the global options, which {@link #parse} populates
 */
record Invocation(String name, List<String> rest, CommandSpec global) {
    /** The etcdctl and redis-cli commands for features that NeuroCache does not support. */
    private static final Set<String> UNSUPPORTED =
            Set.of("expire", "ttl", "setex", "persist", "lease", "txn", "multi", "exec");

    /** The etcdctl command groups that contain aliases for neuroctl commands. */
    private static final Set<String> OTHER_GROUPS = Set.of("member", "endpoint");

    /**
     * The options that are never suggested as a correction for a typo, because they make a command
     * apply to everything or skip the confirmation prompt.
     */
    private static final Set<String> NEVER_SUGGESTED = Set.of("--all", "--yes");

    static Invocation of(List<String> args, GlobalOptions options) {
        CommandSpec global = CommandSpec.forAnnotatedObject(options);
        List<String> rest = new ArrayList<>(args);
        String name = removeFirstWord(rest, global);
        if (name.equals("help")) {
            rest.add("--help");
            name = removeFirstWord(rest, global);
        }
        if (name.equals("get") && removeOption(rest, "--prefix")) {
            name = "get --prefix";
        } else if (Commands.find(name).isEmpty()
                && (OTHER_GROUPS.contains(name) || !Commands.group(name).isEmpty())) {
            name = (name + " " + removeFirstWord(rest, global)).strip();
        }
        return new Invocation(name, rest, global);
    }

    /**
     * Returns whether the arguments select JSON output. The rest of the command line may be
     * invalid, so that a usage error can be reported as JSON too.
     */
    static boolean asksForJson(List<String> args) {
        GlobalOptions options = new GlobalOptions();
        CommandLine line =
                parser(CommandSpec.forAnnotatedObject(options)).setUnmatchedArgumentsAllowed(true);
        line.getCommandSpec().parser().collectErrors(true);
        line.parseArgs(args.toArray(String[]::new));
        return options.format() == Format.JSON;
    }

    private static CommandLine parser(CommandSpec spec) {
        return new CommandLine(spec)
                .setExpandAtFiles(false) // The commands interpret @FILE arguments themselves.
                .setOverwrittenOptionsAllowed(true)
                .setCaseInsensitiveEnumValuesAllowed(true);
    }

    /** Removes an option unless it appears after {@code --}, and returns whether it was removed. */
    private static boolean removeOption(List<String> rest, String option) {
        return rest.subList(0, rest.contains("--") ? rest.indexOf("--") : rest.size())
                .remove(option);
    }

    /** Removes and returns the first argument that is neither an option nor an option's value. */
    private static String removeFirstWord(List<String> rest, CommandSpec global) {
        for (int i = 0; i < rest.size(); i++) {
            OptionSpec option = global.optionsMap().get(rest.get(i));
            if (option != null) {
                i += option.arity().min();
            } else if (!rest.get(i).startsWith("-")) {
                return rest.remove(i);
            }
        }
        return "";
    }

    CommandException unknownCommand() {
        if (UNSUPPORTED.contains(name)) {
            return CommandException.usage(
                    "\"" + name + "\": key expiration, leases and transactions are not supported",
                    "use neuroctl cas to change a key only if it has the expected value");
        }
        List<String> known =
                Stream.concat(Stream.of("help", "version"), Commands.all().map(Commands::name))
                        // Suggest only two-word commands for a two-word name. Otherwise "cache
                        // delete" could suggest "del", which does something else.
                        .filter(each -> each.contains(" ") || !name.contains(" "))
                        .toList();
        return CommandException.usage(
                "unknown command \"" + name + "\"",
                Suggestion.nearest(name, known)
                        .map(Invocation::didYouMean)
                        .orElse("run neuroctl help to list the commands"));
    }

    CommandLine parse(Class<? extends Action> type) throws CommandException {
        CommandLine line = parser(Commands.spec(type).addMixin("global", global));
        try {
            line.parseArgs(rest.toArray(String[]::new));
            if (!line.getUnmatchedArguments().isEmpty()) {
                // Report the unmatched arguments here, because picocli mistakes a value such as
                // -hX3 for -h and then silently ignores the rest.
                throw new UnmatchedArgumentException(line, line.getUnmatchedArguments());
            }
            return line;
        } catch (UnmatchedArgumentException e) {
            throw unmatched(e);
        } catch (ParameterException e) {
            if (e instanceof MissingParameterException && !line.getUnmatchedArguments().isEmpty()) {
                throw unmatched(new UnmatchedArgumentException(line, line.getUnmatchedArguments()));
            }
            throw CommandException.usage(reword(e)).causedBy(e);
        }
    }

    private static CommandException unmatched(UnmatchedArgumentException e) {
        String word = e.getUnmatched().getFirst();
        if (!e.isUnknownOption()) {
            return CommandException.usage("unexpected argument \"" + word + "\"");
        }
        String option = word.split("=", 2)[0];
        List<String> known =
                e.getCommandLine().getCommandSpec().optionsMap().keySet().stream()
                        .filter(each -> !NEVER_SUGGESTED.contains(each))
                        .toList();
        return CommandException.usage(
                "unknown option \"" + option + "\"",
                Suggestion.nearest(option, known).map(Invocation::didYouMean).orElse(""));
    }

    private static String didYouMean(String word) {
        return "did you mean \"" + word + "\"?";
    }

    /**
     * Rewords a picocli error message, because the original mentions Java types and argument
     * indexes.
     */
    private static String reword(ParameterException e) {
        if (e instanceof MissingParameterException missing) {
            ArgSpec first = missing.getMissing().getFirst();
            boolean lacksValue = String.valueOf(e.getMessage()).contains("parameter for option");
            return nameOf(first)
                    + (lacksValue ? " requires a value: " + first.paramLabel() : " is missing");
        }
        ArgSpec argument = e.getArgSpec();
        if (argument == null || e.getValue() == null) {
            return String.valueOf(e.getMessage());
        }
        Class<?> type = argument.auxiliaryTypes()[0];
        if (type == boolean.class) {
            return nameOf(argument) + " does not take a value";
        }
        String expected =
                type.isEnum() ? choices(type) : type == Path.class ? "a file name" : "an integer";
        return "%s must be %s, not \"%s\"".formatted(nameOf(argument), expected, e.getValue());
    }

    private static String nameOf(ArgSpec argument) {
        return argument instanceof OptionSpec option ? option.longestName() : argument.paramLabel();
    }

    /** Returns the names of an enum's constants in lowercase, as users type them. */
    static List<String> constants(Class<?> type) {
        return Stream.of(type.getEnumConstants())
                .map(each -> each.toString().toLowerCase(Locale.ROOT))
                .toList();
    }

    private static String choices(Class<?> type) {
        List<String> names = constants(type);
        return String.join(", ", names.subList(0, names.size() - 1)) + " or " + names.getLast();
    }
}
