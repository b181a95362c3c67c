package io.neurocache.neuroctl.config;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.neurocache.base.HostNames;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.admin.CachedShare;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.FindingText;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.HostArgument;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.ShareText;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that manage individual sites in origins.yaml. They ask a node to edit the file
 * instead of editing it themselves.
 */
public sealed interface SiteCommand extends Action.OnEdge {
    /** The {@code site add} command, which adds a site and prints the remaining setup steps. */
    @Command(
            name = "site add",
            header = "Add a website and serve it on ports 80 and 443 of every node.",
            footer = "neuroctl site add shop.example http://10.0.0.5:3000 --acme you@example.com")
    @Action.Timeout("30s")
    final class Add implements SiteCommand {
        @Parameters(index = "0", paramLabel = "NAME", description = "Host name of the site.")
        String name = "";

        @Parameters(
                index = "1",
                paramLabel = "ORIGIN",
                description = "URL of the site's origin server.")
        String origin = "";

        @Option(
                names = "--acme",
                paramLabel = "EMAIL",
                description =
                        "Accept the Let's Encrypt terms and obtain certificates for all sites.")
        String email = "";

        @Option(
                names = "--listen",
                paramLabel = "URL",
                split = ",",
                description =
                        "Listen on this URL instead of the default ports, such as"
                                + " http://127.0.0.1:8088.")
        List<String> listeners = new ArrayList<>();

        @Override
        public void run(Io io) throws IOException {
            EdgeClient node = io.edgeForWrites();
            String listen = listeners.isEmpty() ? "" : "listen=" + String.join(",", listeners);
            new ClusterOrigins(node, io)
                    .edit("add", name, "origin", origin, "acme", email, "set", listen);
            for (AdminReply.Site site : node.sites()) {
                if (site.host().equalsIgnoreCase(HostNames.toAscii(name))) {
                    io.info("certificate: " + site.certificate());
                }
            }
            io.info(
                    "next: point the DNS records for "
                            + name
                            + " to the nodes"
                            + (listeners.isEmpty()
                                    ? " and open ports 80 (TCP) and 443 (TCP and UDP)"
                                    : ", unless the site is only for this machine"));
            io.info(
                    "check the certificate with neuroctl site list and look for problems with"
                            + " neuroctl status");
        }
    }

    /**
     * The {@code site list} command, which shows each site's page views, origins and certificate
     * status.
     */
    @Command(
            name = "site list",
            header = "List the sites with their origins and certificates.",
            footer = {"neuroctl site list", "neuroctl site list --json"})
    final class Ls implements SiteCommand {
        private static final int MAX_OBSTACLES = 5;

        /** A host, with the page views of its whole site. */
        record Row(
                @JsonUnwrapped AdminReply.Site site,
                AdminReply.Pages pages,
                @JsonIgnore CachedShare share) {}

        @Override
        public void run(Io io) throws IOException {
            AdminReply.Traffic traffic = io.edge().lastDay();
            List<Row> rows =
                    traffic.sites().stream()
                            .flatMap(site ->
                                    site.hosts().stream()
                                            .map(host -> new Row(host, site.pages(), site.share())))
                            .sorted(Comparator.comparing(row -> row.site.host()))
                            .toList();
            io.list(
                    "sites",
                    rows,
                    "HOST,CACHED VIEWS,ORIGINS,APPLICATION,CERTIFICATE",
                    row ->
                            List.of(
                                    row.site.host(),
                                    ShareText.cell(row.share),
                                    String.join(",", row.site.origins()),
                                    describe(row.site.application()),
                                    row.site.certificate()));
            if (io.format() == Format.TABLE) {
                io.out().lines(FindingText.obstacles(traffic.sites(), MAX_OBSTACLES));
            }
            io.warnOfMissing(traffic.missingNodes());
        }

        private static String describe(AdminReply.@Nullable Application application) {
            if (application == null) {
                return "-";
            }
            return application.name() + (application.recognized() ? " (recognized)" : "");
        }
    }

    /**
     * The {@code site set} command, which changes settings for a whole site or for some of its
     * paths.
     */
    @Command(
            name = "site set",
            header = "Change a site's settings on all nodes. Use \"config rollback\" to undo.",
            customSynopsis = "[NAME | --all] [SETTING...] [--unset KEY]... [--path PATTERN]...",
            footer = {
                "neuroctl site set preset=generic",
                "neuroctl site set example.com ttl=1h --path '/img/**'",
                "neuroctl site set --all deny+=203.0.113.7",
                "neuroctl site set --unset preset"
            })
    @Action.Timeout("30s")
    final class Set implements SiteCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "SETTING",
                description =
                        "Use KEY=VALUE to replace a value or a whole list, or KEY+=VALUE to append"
                            + " to a list. If there are several sites, put the host name first.")
        List<String> arguments = new ArrayList<>();

        @Option(names = "--all", description = "Change the defaults of all sites.")
        boolean isAll;

        @Option(names = "--unset", paramLabel = "KEY", description = "Remove this setting.")
        List<String> removed = new ArrayList<>();

        @Option(
                names = "--path",
                paramLabel = "PATTERN",
                description = "Apply the settings only to paths that match this pattern.")
        List<String> paths = new ArrayList<>();

        @Override
        public void run(Io io) throws IOException {
            if (paths.contains("")) {
                throw CommandException.usage("--path must not be empty");
            }
            if (removed.contains("") || arguments.stream().skip(1).anyMatch(String::isEmpty)) {
                throw CommandException.usage("a setting must not be empty");
            }
            boolean isNamed = !arguments.isEmpty() && !arguments.getFirst().contains("=");
            if (isAll && isNamed) {
                throw CommandException.usage("site set accepts either NAME or --all, but not both");
            }
            String name = isNamed ? arguments.getFirst() : "";
            List<String> settings = arguments.subList(isNamed ? 1 : 0, arguments.size());
            if (settings.isEmpty() && removed.isEmpty()) {
                throw CommandException.usage("site set requires a SETTING, such as default-ttl=1m");
            }
            String path = String.join("\n", paths);
            String set = String.join("\n", settings);
            String unset = String.join("\n", removed);
            new ClusterOrigins(io.edgeForWrites(), io)
                    .edit(
                            isAll ? "defaults" : "site",
                            isAll ? "true" : name,
                            "path",
                            path,
                            "set",
                            set,
                            "unset",
                            unset);
        }
    }

    /** The {@code site cookies} command, which shows or clears the learned cookies. */
    @Command(
            name = "site cookies",
            header = "List the cookies that were learned to be possible logins.",
            footer = {"neuroctl site cookies", "neuroctl site cookies --clear example.com"})
    @Action.Timeout("30s")
    final class Cookies implements SiteCommand {
        @Option(
                names = "--clear",
                arity = "0..1",
                paramLabel = "NAME",
                converter = HostArgument.class,
                description =
                        "Clear the list of this site, or of the only one, on all nodes. Asks for"
                                + " confirmation.")
        @Nullable String cleared;

        @Override
        public void run(Io io) throws IOException {
            EdgeClient node = cleared == null ? io.edge() : io.edgeForWrites();
            if (cleared != null) {
                io.confirm(
                        "the learned cookies of "
                                + (cleared.isEmpty() ? "the site" : cleared)
                                + " would not count as logins until the origin sets them again");
                node.post(EdgeClient.query("/admin/cookies/clear", "site", cleared), "")
                        .require(200);
            }
            io.list(
                    "sites",
                    node.json("/admin/cookies", AdminReply.Cookies.class).sites(),
                    "SITE,LEARNED COOKIES",
                    site -> List.of(site.site(), describe(site)));
        }

        private static String describe(AdminReply.SiteCookies site) {
            String names = site.names().isEmpty() ? "-" : String.join(" ", site.names());
            return site.overflowed() ? "too many, so all cookies count: " + names : names;
        }
    }

    /** The {@code site remove} command, which removes a site after asking for confirmation. */
    @Command(
            name = "site remove",
            header = "Remove a site from all nodes. Asks for confirmation.",
            footer = "neuroctl site remove example.com")
    @Action.Timeout("30s")
    final class Remove implements SiteCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                description = "Host name of the site, if there are several.")
        @Nullable String name;

        @Override
        public void run(Io io) throws IOException {
            // An unset variable in a script must not remove the only site.
            if ("".equals(name)) {
                throw CommandException.usage("NAME must not be empty");
            }
            io.confirm(
                    (name == null ? "the only site" : "the site " + name)
                            + " would be removed from all nodes");
            new ClusterOrigins(io.edgeForWrites(), io).edit("remove", name == null ? "" : name);
        }
    }
}
