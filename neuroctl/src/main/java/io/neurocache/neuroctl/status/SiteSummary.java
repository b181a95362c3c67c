package io.neurocache.neuroctl.status;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.admin.AdminReply.SiteTraffic;
import io.neurocache.cluster.admin.BodySavings;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.neuroctl.command.ShareText;
import java.util.ArrayList;
import java.util.List;

/** Formats the lines about the last day's traffic with which {@code status} begins. */
final class SiteSummary {
    private static final int MAX_SITES = 5;

    private SiteSummary() {}

    /** Returns the lines and an empty one, or an empty string if there are no sites. */
    static String of(AdminReply.Traffic traffic) {
        if (traffic.sites().isEmpty()) {
            return "";
        }
        String missing =
                traffic.missingNodes().isEmpty()
                        ? ""
                        : " This excludes " + Output.nodes(traffic.missingNodes()) + ".";
        List<String> lines = new ArrayList<>();
        lines.add(ShareText.sentence(traffic.share()) + missing);
        var sites = traffic.sites().stream().filter(site -> !site.hosts().isEmpty()).toList();
        if (sites.size() != 1 || traffic.sites().size() != 1) {
            lines.addAll(savings("", traffic.sites()));
        }
        sites.stream().limit(MAX_SITES).forEach(site -> lines.addAll(linesOf(site)));
        if (sites.size() > MAX_SITES) {
            lines.add("and " + (sites.size() - MAX_SITES) + " more");
        }
        return String.join("\n", lines) + "\n\n";
    }

    private static List<String> linesOf(SiteTraffic site) {
        String name = site.site().equals("*") ? "Default site" : "Site " + site.site();
        List<String> lines = new ArrayList<>();
        lines.add(name + ": " + ShareText.cell(site.share()));
        lines.addAll(savings("  ", List.of(site)));
        AdminReply.Finding obstacle = site.pages().obstacle();
        if (obstacle != null) {
            lines.add(
                    "  Largest obstacle: "
                            + obstacle.title()
                            + ". Run neuroctl site list for the fix.");
        }
        AdminReply.Finding images = site.imageAdvice();
        if (images != null) {
            for (AdminReply.Fix fix : images.fixes()) {
                lines.add("  " + images.title() + ". " + fix.saving());
                lines.add("  " + fix.risk());
                lines.add("    " + fix.command());
            }
        }
        return lines.stream().map(Output::printable).toList();
    }

    /** Returns the line about the saved bytes, or no line if the sites have saved none. */
    private static List<String> savings(String indent, List<SiteTraffic> sites) {
        BodySavings saved =
                sites.stream()
                        .map(SiteTraffic::bodySavings)
                        .reduce(BodySavings.NONE, BodySavings::plus);
        if (saved.total() == 0) {
            return List.of();
        }
        return List.of(
                "%sSent %s and saved %s: %s by compression, %s by deltas and %s by images."
                        .formatted(
                                indent,
                                Output.size(sites.stream().mapToLong(SiteTraffic::bytes).sum()),
                                Output.size(saved.total()),
                                Output.size(saved.compression()),
                                Output.size(saved.deltas()),
                                Output.size(saved.images())));
    }
}
