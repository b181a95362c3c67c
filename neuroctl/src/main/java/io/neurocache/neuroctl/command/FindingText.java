package io.neurocache.neuroctl.command;

import io.neurocache.cluster.admin.AdminReply;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Formats findings for a terminal. They quote visitors, so control characters are escaped. */
public final class FindingText {
    private FindingText() {}

    /**
     * Returns the largest obstacle of the first {@code limit} sites that have one, with its fixes.
     */
    public static List<String> obstacles(List<AdminReply.SiteTraffic> sites, int limit) {
        return sites.stream()
                .map(site -> site.pages().obstacle())
                .filter(Objects::nonNull)
                .limit(limit)
                .flatMap(each ->
                        lines("Largest obstacle for " + siteName(each.site()) + ": ", each)
                                .stream())
                .toList();
    }

    private static String siteName(String site) {
        return site.equals("*") ? "the default site" : site;
    }

    /** Returns an empty line, followed by a finding whose title has the given prefix. */
    public static List<String> lines(String prefix, AdminReply.Finding finding) {
        List<String> lines =
                new ArrayList<>(List.of("", prefix + finding.title(), "  " + finding.text()));
        for (AdminReply.Fix fix : finding.fixes()) {
            lines.add("  " + fix.label() + ": " + fix.saving() + " " + fix.risk());
            lines.add("    " + fix.command());
        }
        return lines.stream().map(Output::printable).toList();
    }
}
