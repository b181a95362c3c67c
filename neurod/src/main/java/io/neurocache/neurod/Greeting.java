package io.neurocache.neurod;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.Edge;
import io.neurocache.edge.handler.access.AccessControl;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.config.Route;
import io.neurocache.edge.model.exchange.Outcome;
import io.neurocache.edge.model.exchange.Purpose;
import io.neurocache.edge.model.insight.UrlReport;
import io.neurocache.neurod.admin.OperatorHandler;
import io.neurocache.neurod.admin.OriginsJson;
import io.neurocache.neurod.advice.HomePage;
import io.neurocache.neurod.advice.Lines;
import io.neurocache.neurod.advice.OriginReachability;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.SiteArguments;
import io.neurocache.neurod.presets.recognition.Applications;
import java.io.PrintStream;
import java.util.List;

/**
 * Prints the startup summary for a command such as {@code neurod localhost:3000}. The summary shows
 * the URLs of the sites and the dashboard, and whether each site's home page can be cached. To
 * determine cacheability, this class fetches each home page once.
 */
record Greeting(int node, Edge edge, OperatorHandler handler, Origins origins, PrintStream out) {
    /**
     * Prints the URLs immediately. The result for each home page is printed asynchronously, once
     * its origin has responded or failed.
     *
     * @param operators the address at which the dashboard is served
     * @param applications recognizes the applications, before the home pages are fetched
     * @param arguments the sites on the command line
     */
    void print(HostPort operators, Applications applications, SiteArguments arguments) {
        List<AdminReply.Site> sites =
                origins.routes().sites().values().stream()
                        .map(site -> OriginsJson.site(origins, edge, site.hosts().getFirst()))
                        .toList();
        for (AdminReply.Site site : sites) {
            String servers = String.join(", ", site.origins());
            line("Site", site.url() + (servers.isEmpty() ? "" : " from " + servers));
            if (site.url().startsWith("https")) {
                line("Certificate", site.certificate());
            }
        }
        arguments.keptIn(origins.text()).forEach(sentence -> line("Kept", sentence));
        arguments.dropped().forEach(sentence -> line("Dropped", sentence));
        if (!arguments.dropped().isEmpty()) {
            line("", "The old settings are still in neuroctl config history.");
        }
        printDashboard(operators);
        applications.afterChecks(() -> examine(sites), change -> line("Application", change));
    }

    private void examine(List<AdminReply.Site> sites) {
        for (AdminReply.Site site : sites) {
            printApplication(site.host(), sites.size());
            // Print on another thread, because an event loop must not block on the terminal.
            edge.refresher()
                    .refresh(
                            site.url(),
                            /* variant= */ "",
                            Purpose.PREFETCH,
                            result ->
                                    Thread.startVirtualThread(() ->
                                            printHome(site.url(), sites.size(), result.source())));
        }
    }

    private void printApplication(String host, int siteCount) {
        AdminReply.Application application = OriginsJson.application(edge.routes(), host);
        if (application != null) {
            String where = siteCount == 1 ? "" : " on " + host;
            String how = application.recognized() ? ", recognized from its home page. " : ". ";
            line("Application", application.name() + where + how + application.summary());
        }
    }

    /** Prints a link that signs in to the dashboard at the given address. */
    void printDashboard(HostPort operators) {
        String host = operators.isWildcard() ? "127.0.0.1" : operators.host();
        String authority = new HostPort(host, operators.port()).toString();
        AdminReply.Link link = handler.link(edge.accessControl().ownSignInLink(), authority);
        if (link.needsOwnHost()) {
            String address =
                    operators.isWildcard() ? host : edge.address().getAddress().getHostAddress();
            line(
                    "Dashboard",
                    link.underOwnHost(address, operators.port())
                            + "\n"
                            + AdminReply.Link.ownHostAdvice(address));
        } else {
            // Signing in to the dashboard requires HTTPS, except on a loopback address.
            String scheme = AccessControl.isLoopbackHost(authority) ? "http://" : "https://";
            line("Dashboard", scheme + authority + link.path());
        }
    }

    private void printHome(String url, int siteCount, Outcome fetch) {
        UrlReport report = edge.explain(url, new RequestHead("GET", "http", "", "/", Fields.EMPTY));

        List<String> failures = connectionFailures(report);
        String text =
                failures.isEmpty()
                        ? HomePage.describe(report, fetch)
                        : "Unreachable. "
                                + String.join(". ", failures)
                                + ".\n"
                                + "Check the host and the port, and that the application is"
                                + " running.";
        line("Home page", (siteCount == 1 ? "" : report.key() + "\n") + text);
    }

    /**
     * Tries to connect to the origins unless one has responded, because some routes never prefetch.
     */
    private List<String> connectionFailures(UrlReport report) {
        Route route = report.route();
        if (route == null
                || route.isBucket()
                || route.isDirectory()
                || report.history().response() != null) {
            return List.of();
        }
        try {
            return OriginReachability.check(node, route.origins());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private void line(String label, String text) {
        // Replace unprintable characters, because the text may include data from the origin.
        List<String> lines = Lines.wrapped(text.replaceAll("[^ -~\n…]", "?"));
        // Unlike printf, print makes a single write, so log output cannot be interleaved with it.
        out.print("%-13s%s%n".formatted(label, String.join("\n" + " ".repeat(13), lines)));
    }
}
