package io.neurocache.edge.http;

import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The {@linkplain FieldKind#SELECTOR selectors} that one library sends together. Applications
 * usually list only one of them in Vary, although the others also choose which part of a page they
 * return. Listing one therefore counts as listing all of them. All names are in lower case.
 *
 * @param prefix the start of the library's own header names
 * @param selecting the headers that choose a part of the page
 * @param incidental the headers that select a variant only if Vary really lists them
 */
public record SelectorFamily(String prefix, List<String> selecting, List<String> incidental) {
    private static final List<SelectorFamily> ALL =
            List.of(
                    new SelectorFamily(
                            "hx-",
                            List.of(
                                    "hx-request",
                                    "hx-request-type",
                                    "hx-boosted",
                                    "hx-history-restore-request",
                                    "hx-target",
                                    "hx-source",
                                    "hx-trigger",
                                    "hx-trigger-name",
                                    "hx-prompt"),
                            List.of("hx-current-url", "hx-preloaded")),
                    new SelectorFamily(
                            "x-inertia",
                            List.of(
                                    "x-inertia",
                                    "x-inertia-version",
                                    "x-inertia-partial-component",
                                    "x-inertia-partial-data",
                                    "x-inertia-partial-except",
                                    "x-inertia-reset",
                                    "x-inertia-except-once-props",
                                    "x-inertia-infinite-scroll-merge-intent",
                                    "x-requested-with"),
                            List.of()));

    /** Adds the headers that the given names from Vary imply. */
    public static void addImplied(Set<String> vary) {
        for (SelectorFamily family : ALL) {
            if (family.isNamedIn(vary)) {
                vary.addAll(family.selecting);
            }
        }
    }

    /** Returns whether an origin that has listed these names can be trusted to ignore a header. */
    static boolean isIgnored(String name, Collection<String> vary) {
        return ALL.stream()
                .anyMatch(family -> family.incidental.contains(name) && family.isNamedIn(vary));
    }

    private boolean isNamedIn(Collection<String> vary) {
        return !vary.isEmpty() && vary.stream().anyMatch(name -> name.startsWith(prefix));
    }
}
