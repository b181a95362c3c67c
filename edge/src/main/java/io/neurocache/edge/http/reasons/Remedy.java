package io.neurocache.edge.http.reasons;

import java.util.List;

/**
 * What an operator can do about a {@link Reason}.
 *
 * @param text says when the remedy is right, and what to do unless the lines say that
 * @param risk what the remedy could break, or an empty string
 * @param lines the header, the option, the command, or the settings in the syntax of {@code
 *     neuroctl site set}. A dollar sign stands for a {@linkplain #with value} that depends on the
 *     page.
 * @param button the label of a button that applies the settings, or an empty string. A remedy that
 *     could share a session has none.
 */
public record Remedy(Place place, String text, String risk, List<String> lines, String button) {
    /** The header for a response that needs a lifetime. Browsers ignore it. */
    public static final String LIFETIME = "CDN-Cache-Control: max-age=60";

    /** The remedy for a reason that needs no change. */
    public static final Remedy NOT_NEEDED = none("No change is needed.");

    private static final String VALUE = "$";

    /** Where a remedy is applied. */
    public enum Place {
        /** Nothing needs to be done, or nothing can be. */
        NOWHERE,
        /** The text describes the steps, and there is no line to copy. */
        BY_HAND,
        /** The line is a header for the origin to send. */
        RESPONSE,
        /** The lines are settings for the path of the affected page. */
        PAGE,
        /** The lines are settings for the whole site. */
        SITE,
        /** The line is an option of the daemon. */
        OPTIONS,
        /** The line is a command. */
        SHELL
    }

    public Remedy {
        lines = List.copyOf(lines);
    }

    /** Returns a remedy that only says why nothing is to be done. */
    public static Remedy none(String text) {
        return at(Place.NOWHERE, text);
    }

    /** Returns a remedy whose steps are in its text. */
    public static Remedy byHand(String text) {
        return at(Place.BY_HAND, text);
    }

    /** Returns a remedy with lines to copy to the given place. */
    public static Remedy at(Place place, String text, String... lines) {
        return new Remedy(place, text, "", List.of(lines), "");
    }

    /** Returns this remedy with the given risk. */
    public Remedy risking(String other) {
        return new Remedy(place, text, other, lines, button);
    }

    Remedy withButton(String label) {
        return new Remedy(place, text, risk, lines, label);
    }

    /** Returns this remedy with its settings limited to the affected page. */
    public Remedy forPage() {
        return new Remedy(Place.PAGE, text, risk, lines, button);
    }

    /** Returns this remedy with another text. */
    public Remedy saying(String other) {
        return new Remedy(place, other, risk, lines, button);
    }

    /** Returns this remedy with other lines. */
    public Remedy withLines(List<String> others) {
        return new Remedy(place, text, risk, others, button);
    }

    /**
     * Returns this remedy with one line for each value in place of a line that needs one. The
     * caller must have made sure that no value can do harm in a command.
     */
    public Remedy with(List<String> values) {
        return withLines(
                lines.stream()
                        .flatMap(line -> values.stream().map(each -> line.replace(VALUE, each)))
                        .distinct()
                        .toList());
    }

    /** Returns this remedy without its lines if they need a value. */
    public Remedy withoutValues() {
        return lines.stream().anyMatch(line -> line.contains(VALUE)) ? with(List.of()) : this;
    }
}
