package io.neurocache.neurod.advice;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.reasons.Reason;
import io.neurocache.edge.http.reasons.Remedy;
import io.neurocache.edge.http.rules.Label.Difference;
import io.neurocache.edge.model.config.PrecedingText;
import io.neurocache.edge.model.exchange.Obstacle;
import io.neurocache.edge.model.insight.PageProblems;
import io.neurocache.edge.model.insight.PageProblems.Everywhere;
import io.neurocache.edge.model.insight.PageProblems.Unfit;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fills in the remedies for pages that the node has read, and has not found fit for everyone. It
 * withholds a setting that would not be safe or would not help.
 */
public final class UnfitPages {
    /** The usual names of a parameter that says what to do, for which no command is offered. */
    private static final Set<String> ACTIONS =
            Set.of("action", "act", "cmd", "do", "mode", "op", "task");

    private UnfitPages() {}

    /** Returns the advice for an obstacle that nearly all of a site's pages have. */
    public static Advice advise(Everywhere pages) {
        Obstacle obstacle = Obstacle.of(pages.cause(), usable(pages.names()));
        return new Advice(obstacle, forAll(pages), pages.site(), "");
    }

    /** Returns the advice for a page. Its command also covers the forms that most pages have. */
    public static Advice advise(Unfit page) {
        Remedy remedy = forDifference(page.reason(), page.difference());
        if (page.reason() == Reason.RANDOM_VALUE && page.hasForms() && !remedy.lines().isEmpty()) {
            remedy =
                    remedy.risking(
                                    remedy.risk()
                                            + " Most pages also have a form that may need a"
                                            + " session. Leave out the last setting unless guests"
                                            + " do nothing but read and sign in.")
                            .withLines(
                                    Stream.concat(
                                                    remedy.lines().stream(),
                                                    Stream.of("ignore-forms+=/**"))
                                            .toList());
        }
        return new Advice(Obstacle.of(page.reason(), page.difference()), remedy, page.site(), "");
    }

    static Remedy forAll(Everywhere pages) {
        List<String> names = pages.names();
        if (pages.cause() == Reason.FORM && names.stream().anyMatch(UnfitPages::needsSession)) {
            return Remedy.none(
                    "No setting can safely cache these pages, because their form seems to belong to"
                        + " a login, a cart or an account. Have the application show the form only"
                        + " on a page of its own.");
        }
        return filled(pages.cause(), names);
    }

    /** Returns the remedy for one page's parameters. A visitor chose them, so some are unsafe. */
    static Remedy forParameters(List<String> names) {
        return filled(Reason.QUERY, names.stream().map(PageProblems::plain).toList()).forPage();
    }

    private static Remedy filled(Reason cause, List<String> names) {
        boolean isAction = names.stream().map(Tokens::lower).anyMatch(ACTIONS::contains);
        return cause.remedy().with(isAction ? List.of() : usable(names));
    }

    private static boolean needsSession(String action) {
        return action.equals(PageProblems.ESSENTIAL) || PageRole.of(action) != PageRole.CONTENT;
    }

    /** A setting helps only if it names all of them. */
    private static List<String> usable(List<String> names) {
        return names.contains("") ? List.of() : names;
    }

    /** The words come from a page, so nothing else in them reaches the command. */
    static Remedy forDifference(Reason kind, Difference difference) {
        List<String> words = difference.textsBefore().stream().map(PrecedingText::wordsOf).toList();
        Remedy accept = Reason.RANDOM_VALUE.remedy().with(words);
        Remedy row = kind.remedy();
        if (kind == Reason.RANDOM_VALUE) {
            return difference.canBeIgnored()
                    ? accept
                    : Remedy.none(
                            "No setting can cache the page, because it contains the guest's"
                                + " session, more than single values differ, or no ASCII word comes"
                                + " just before a value. Have the application send all guests the"
                                + " same page, and let a script load the rest.");
        }
        return difference.canBeIgnored()
                ? accept.saying(
                                Advice.sentences(
                                        row.text(),
                                        row.risk(),
                                        "Only single values differ, which may depend on a visitor's"
                                                + " address or language."))
                        .risking(
                                "With ignore-random, all guests get the node's values instead of"
                                        + " their own.")
                : row;
    }
}
