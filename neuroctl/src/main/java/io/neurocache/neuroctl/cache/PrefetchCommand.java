package io.neurocache.neuroctl.cache;

import static java.util.stream.Gatherers.windowFixed;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CacheName;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.raft.ByteString;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands that load objects into the cache ahead of demand. The prefetch requests are
 * distributed to the nodes through the Raft log.
 */
public sealed interface PrefetchCommand extends Action {
    /**
     * The {@code cache prefetch} command, which prefetches the objects named on the command line.
     */
    @Command(
            name = "cache prefetch",
            header = "Fetch objects into the cache before clients request them.",
            footer = {
                "neuroctl cache prefetch img/logo.png",
                "neuroctl cache prefetch https://example.com/index.html --member 2"
            })
    final class Prefetch implements PrefetchCommand {
        @Parameters(
                arity = "1..*",
                paramLabel = "KEY",
                description = "Page URL or path, or the key of an object under /cache/.")
        List<String> keys = List.of();

        @Option(
                names = "--member",
                paramLabel = "ID",
                description = "Prefetch only on this node. Can be repeated.")
        List<Integer> members = List.of();

        @Override
        public void run(Io io) throws IOException {
            for (int id : members) {
                CommandException.requireRange("--member", id, Integer.MAX_VALUE);
            }
            List<String> urls = new ArrayList<>();
            for (String key : keys) {
                urls.add(new OnlySite(io).url(key));
            }
            long index =
                    io.client().prefetch(names(urls), members.stream().map(Long::valueOf).toList());
            io.result(
                    Map.of("index", index),
                    "prefetch requested; run neuroctl cache ls to see what has been cached");
        }
    }

    /** The {@code cache warm} command, which prefetches the most popular URLs in an access log. */
    @Command(
            name = "cache warm",
            header = "Warm the cache by prefetching the most requested pages in an access log.",
            footer = {
                "neuroctl cache warm --from-log /var/lib/neurocache/access.log",
                "neuroctl cache warm --from-log nginx.log.gz --site https://example.com --dry-run"
            })
    final class Warm implements PrefetchCommand {

        /**
         * The maximum value of {@code --top}, which matches the capacity of a node's prefetch
         * queue.
         */
        private static final int MAX_TOP = 10_000;

        /**
         * The maximum number of distinct URLs to count. Once it is reached, new URLs are ignored.
         */
        private static final int MAX_PAGES = 1_000_000;

        private static final Set<String> NEVER_STORED = Set.of("operator", "local", "pass");

        private static final Pattern COMBINED = Pattern.compile("\"GET (/\\S*) HTTP/[^\"]*\" 200 ");

        /** Matches the start of a line in the combined format that follows a host and a port. */
        private static final Pattern VHOST = Pattern.compile("(\\S+):(\\d+) \\S+ \\S+ \\S+ \\[");

        @Option(
                names = "--from-log",
                required = true,
                paramLabel = "FILE",
                description =
                        "Access log in NeuroCache, combined or vhost-combined format, optionally"
                                + " gzipped. Use - for stdin.")
        String file = "";

        @Option(
                names = "--site",
                paramLabel = "URL",
                description =
                        "Warm only this site. Required if the node has several hosts and the log"
                                + " names none. The default scheme is HTTPS.")
        String siteUrl = "";

        @Option(
                names = "--top",
                paramLabel = "N",
                description = "Number of pages to fetch, up to 10000. Default: 1000.")
        int top = 1000;

        @Option(names = "--dry-run", description = "Print the URLs without fetching them.")
        boolean isDryRun;

        /** The relevant fields of a line in a node's JSON access log. */
        private record Logged(String method, String host, String uri, int status, String cache) {}

        @Override
        public void run(Io io) throws IOException {
            CommandException.requireRange("--top", top, MAX_TOP);
            Map<String, Integer> counts = new HashMap<>();
            try (InputStream in = io.content(file.equals("-") ? file : "@" + file);
                    BufferedReader lines =
                            new BufferedReader(
                                    new InputStreamReader(
                                            file.endsWith(".gz") ? new GZIPInputStream(in) : in,
                                            StandardCharsets.UTF_8))) {
                CacheName site = CacheName.of(siteUrl);
                for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                    if (!site.isPage() && lacksHost(line)) {
                        site = onlySite(io);
                    }
                    String page = page(line, site);
                    if (!page.isEmpty()
                            && (counts.size() < MAX_PAGES || counts.containsKey(page))) {
                        counts.merge(page, 1, Integer::sum);
                    }
                }
            }
            List<String> pages =
                    counts.entrySet().stream()
                            .sorted(Map.Entry.<String, Integer>comparingByValue().reversed())
                            .limit(top)
                            .map(Map.Entry::getKey)
                            .toList();
            if (pages.isEmpty()) {
                throw CommandException.notFound(
                        "the log has no successful GET requests", "check --from-log and --site");
            }
            if (isDryRun) {
                io.out().lines(pages);
                return;
            }
            for (var some : pages.stream().gather(windowFixed(Limits.MAX_PURGE_NAMES)).toList()) {
                io.client().prefetch(names(some), List.of());
            }
            io.info(
                    "requested "
                            + pages.size()
                            + " pages; run neuroctl cache ls to see what has been cached");
        }

        private static boolean lacksHost(String line) {
            return !line.startsWith("{")
                    && COMBINED.matcher(line).find()
                    && !VHOST.matcher(line).lookingAt();
        }

        private static CacheName onlySite(Io io) throws IOException {
            if (io.edge().sites().size() != 1) {
                throw CommandException.usage(
                        "the log does not contain host names", "add --site https://example.com");
            }
            String home = new OnlySite(io).url("/");
            io.info("using " + home);
            return CacheName.of(home);
        }

        /**
         * Returns the URL in a log line, or an empty string unless the line is a successful GET
         * request for the selected site.
         */
        private static String page(String line, CacheName site) throws IOException {
            if (line.startsWith("{")) {
                Logged request;
                try {
                    request = AdminJson.read(line, Logged.class);
                } catch (IOException _) {
                    // Skip the line, because a log that is still being written may end with an
                    // incomplete line.
                    return "";
                }
                boolean isWanted =
                        request.method().equals("GET")
                                && request.status() == 200
                                && !NEVER_STORED.contains(request.cache())
                                && (!site.isPage() || request.host().equalsIgnoreCase(site.host()))
                                && !request.uri().contains("=REDACTED");
                String scheme = site.isPage() ? site.scheme() : "https";
                return isWanted ? scheme + "://" + request.host() + request.uri() : "";
            }
            Matcher request = COMBINED.matcher(line);
            if (!request.find() || request.group(1).contains("=REDACTED")) {
                return "";
            }
            String start = schemeAndHost(line, site);
            return start.isEmpty() ? "" : start + request.group(1);
        }

        /**
         * Returns the start of the URL for a line in a combined format, or an empty string if the
         * line is not for the selected site.
         */
        private static String schemeAndHost(String line, CacheName site) {
            Matcher logged = VHOST.matcher(line);
            if (!logged.lookingAt()) {
                return site.scheme() + "://" + site.host();
            }
            String host = logged.group(1);
            if (site.isPage()) {
                // Ignore the port, because the log may come from a server behind a proxy.
                boolean isWanted = host.equalsIgnoreCase(site.host().replaceFirst(":\\d+$", ""));
                return isWanted ? site.scheme() + "://" + site.host() : "";
            }
            String scheme = logged.group(2).equals("80") ? "http://" : "https://";
            return scheme + CacheName.of(scheme + host + ":" + logged.group(2)).host();
        }
    }

    private static List<ByteString> names(List<String> texts) throws CommandException {
        List<ByteString> names = texts.stream().map(ByteString::utf8).toList();
        if (names.size() > Limits.MAX_PURGE_NAMES
                || !names.stream().allMatch(Limits::isPurgeName)) {
            throw CommandException.usage(
                    "a prefetch requires between 1 and %d names, each between 1 and %d bytes long with no control characters"
                            .formatted(Limits.MAX_PURGE_NAMES, Limits.MAX_PURGE_NAME_BYTES));
        }
        return names;
    }
}
