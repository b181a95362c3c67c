package io.neurocache.neuroctl.cache;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.base.Quantities;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.admin.AdminReply.Finding;
import io.neurocache.cluster.admin.AdminReply.SiteTraffic;
import io.neurocache.cluster.admin.AdminReply.TopEntry;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.FindingText;
import io.neurocache.neuroctl.command.HostArgument;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Output;
import io.neurocache.neuroctl.command.ShareText;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code top} command, which summarizes recent traffic and suggests ways to improve caching.
 */
@Command(
        name = "top",
        header = "Show cache savings and the busiest paths and clients.",
        footer = {
            "neuroctl top",
            "neuroctl top shop.example --by origin --last 5m -w",
            "neuroctl top shop.example --only status=404 --json"
        })
public final class TopCommand implements Action.OnEdge {
    private static final int MAX_COUNT = 100;
    private static final int REFRESH_SECONDS = 3;

    /** The request attributes that {@code --only} can filter on. */
    enum Field {
        URL,
        CLIENT,
        AGENT,
        STATUS,
        REASON
    }

    /** The command's JSON or YAML output. */
    record Report(@JsonUnwrapped AdminReply.Traffic traffic, List<Finding> findings) {}

    @Parameters(
            arity = "0..1",
            paramLabel = "SITE",
            converter = HostArgument.class,
            description = "Host name of the site to show. Default: all sites.")
    String site = "";

    @Option(
            names = "--last",
            paramLabel = "TIME",
            description = "Time window to show: 5m, 1h (default), 24h, 7d or 30d.")
    String last = "1h";

    @Option(
            names = "--by",
            paramLabel = "WHAT",
            description = "Rank by requests (default), origin, errors, bytes or time.")
    String measure = "requests";

    @Option(
            names = "--only",
            paramLabel = "FIELD=VALUE",
            description = "Count only requests with this url, client, agent, status or reason.")
    Map<Field, String> filters = new EnumMap<>(Field.class);

    @Option(
            names = {"-n", "--count"},
            paramLabel = "N",
            description = "Number of rows per list, up to 100. Default: 5.")
    int count = 5;

    @Option(
            names = {"-w", "--watch"},
            description = "Refresh every 3 seconds until interrupted.")
    boolean isWatching;

    @Override
    public void run(Io io) throws IOException {
        CommandException.requireRange("--count", count, MAX_COUNT);
        List<String> query = new ArrayList<>(List.of("site", site, "window", window()));
        query.addAll(List.of("by", measure, "limit", "" + count));
        filters.forEach((field, value) ->
                query.addAll(List.of(field.name().toLowerCase(Locale.ROOT), value)));
        String path = EdgeClient.query("/admin/traffic", query.toArray(String[]::new));
        EdgeClient client = io.edge();
        print(client, path, io);
        while (isWatching) {
            io.nextScreen(REFRESH_SECONDS);
            print(client, path, io);
        }
    }

    /** Returns the name of the window that is as long as {@code --last}. */
    private String window() throws CommandException {
        try {
            Duration length = Quantities.parseDuration(last);
            return Stream.of("5m", "1h", "24h", "7d", "30d")
                    .filter(window -> Quantities.parseDuration(window).equals(length))
                    .findFirst()
                    .orElseThrow(
                            () -> new IllegalArgumentException("must be 5m, 1h, 24h, 7d or 30d"));
        } catch (IllegalArgumentException e) {
            throw CommandException.usage("--last \"" + last + "\": " + e.getMessage());
        }
    }

    private void print(EdgeClient client, String path, Io io) throws IOException {
        AdminReply.Traffic traffic = client.json(path, AdminReply.Traffic.class);
        String query = EdgeClient.query("/admin/findings", "site", site);
        List<Finding> findings = client.json(query, AdminReply.Findings.class).findings();
        if (io.format().isObject()) {
            io.object(new Report(traffic, findings));
        } else {
            String header =
                    "SITE,CACHED VIEWS,BYTES,CACHED BYTES,TIME SAVED,REQUESTS,CACHED,TO"
                            + " ORIGIN,ERRORS,CERTIFICATE";
            io.out().table(header, traffic.sites(), TopCommand::row);
            io.out().lines(FindingText.obstacles(traffic.sites(), count));
            for (Finding finding : findings) {
                io.out().lines(FindingText.lines("", finding));
            }
            list("PATH", traffic.paths(), io);
            list("CLIENT", traffic.clients(), io);
            list("USER AGENT", traffic.agents(), io);
            list("STATUS", traffic.statuses(), io);
            list("REASON FOR A MISS", traffic.reasons(), io);
            String estimated = traffic.estimated() ? " and are estimated from a sample" : "";
            String sampled = Output.duration(traffic.seconds() * 1000);
            io.info(
                    "\nthe totals cover the last "
                            + window()
                            + "; the obstacles and the lists cover the last "
                            + sampled
                            + estimated);
        }
        io.warnOfMissing(traffic.missingNodes());
    }

    private static List<?> row(SiteTraffic site) {
        return List.of(
                site.site(),
                ShareText.cell(site.share()),
                Output.size(site.bytes()),
                Output.size(site.savedBytes()),
                site.savedMs() == 0 ? "-" : Output.duration(site.savedMs()),
                site.requests(),
                site.cached(),
                site.origin(),
                site.errors(),
                site.hosts().stream()
                        .min(Comparator.comparingLong(AdminReply.Site::expiresMs))
                        .map(AdminReply.Site::certificate)
                        .orElse("-"));
    }

    private static void list(String name, List<TopEntry> entries, Io io) throws IOException {
        if (!entries.isEmpty()) {
            io.out().line("");
            String header = "REQUESTS,CACHED,ORIGIN,ERRORS,BYTES,TIME," + name;
            io.out().table(header, entries, TopCommand::row);
        }
    }

    private static List<?> row(TopEntry entry) {
        return List.of(
                entry.requests(),
                entry.cached(),
                entry.origin(),
                entry.errors(),
                Output.size(entry.bytes()),
                Output.duration(entry.originMs()),
                entry.name().isEmpty() ? "-" : Output.printable(entry.name()));
    }
}
