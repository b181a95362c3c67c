package io.neurocache.cluster.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The response bodies of the admin API, which neurod writes and neuroctl reads. Their fields are
 * described in docs/reference/api.md.
 */
public interface AdminReply {
    /**
     * The header that a 503 response carries when the node is about to restart. The client must
     * repeat its request after the restart.
     */
    String RESTARTS = "NeuroCache-Restarts";

    /** The status in {@code /health} of a node that is running but has left its cluster. */
    String LEFT = "left";

    /**
     * The response from {@code /admin/session}, which reports the client's permissions.
     *
     * @param ca the hash of the cluster's certificate authority
     * @param trustedCas the hashes of the authorities whose tokens the node accepts. There is more
     *     than one while the cluster secret is being rotated.
     */
    record Session(String scope, String ca, List<String> trustedCas) {}

    /**
     * The response from {@code /admin/link}, which contains a one-time sign-in link for the
     * dashboard.
     *
     * @param path the part of the link after the node's host and port
     * @param needsOwnHost whether the dashboard needs a dedicated host name, because the request's
     *     host name is already used by one of the node's sites
     */
    record Link(String path, boolean needsOwnHost) {
        /**
         * Returns a dedicated dashboard host name for the node at the given IP address. A link that
         * uses this name cannot lead to any other host, because the name is unique to that node and
         * is never resolved by DNS (RFC 6761 §6.4).
         */
        private static String ownHost(String address) {
            return "neurocache-ui.ip-" + address.replaceAll("\\W", "-") + ".invalid";
        }

        /**
         * Returns the full link, using the dedicated host name of the node at the given IP address.
         */
        public String underOwnHost(String address, int port) {
            return "https://" + ownHost(address) + ":" + port + path;
        }

        /**
         * Returns instructions that tell the user how to open a link from {@link #underOwnHost}.
         */
        public static String ownHostAdvice(String address) {
            return "A site uses this node's address, so the dashboard needs a separate host name."
                    + " Before you open the link, add \"%s %s\" to the hosts file on the machine where your browser runs."
                            .formatted(address, ownHost(address))
                    + " The browser will warn that the node's certificate does not cover this"
                    + " name.";
        }
    }

    /** The response from {@code /admin/origins}, which lists the active routes in order. */
    record Routes(List<Route> routes) {}

    /** A rule from origins.yaml and the options that it sets. Secrets are not included. */
    record Rule(
            String pattern, String conditions, int line, String preset, Map<String, String> keys) {}

    /**
     * A rule together with its origins and the hosts that it applies to. An empty {@code host}
     * means that the rule applies to every host.
     */
    record Route(@JsonUnwrapped Rule rule, String host, List<String> origins) {}

    /** A response that lists the learned cookies of the sites that use {@code login-cookies}. */
    record Cookies(List<SiteCookies> sites) {}

    /**
     * The names of the cookies that count as logins because a site's origin has set them.
     *
     * @param overflowed whether there were too many names, so that all cookies count
     */
    record SiteCookies(String site, List<String> names, boolean overflowed) {}

    /**
     * A response that lists the configured sites.
     *
     * @param presets the presets from which a site can choose
     * @param acme whether the cluster obtains certificates through ACME
     * @param listen the listeners that a new site gets, such as {@code http://0.0.0.0:80}
     * @param trustedProxies the address ranges of the proxies in front of the nodes
     */
    record Sites(
            List<Site> sites,
            List<PresetName> presets,
            boolean acme,
            List<String> listen,
            List<String> trustedProxies) {}

    /** A value of the {@code preset} setting, and the application that it is for. */
    record PresetName(String preset, String application) {}

    /**
     * A site's host name and origins, with a human-readable description of its certificate's
     * status.
     *
     * @param url the URL of the site's home page; for the wildcard site "*", the URL uses the
     *     node's own host
     * @param expiresMs the certificate's expiration time, or 0 if the certificate is not trusted by
     *     browsers
     * @param application the site's application, or null if no preset applies
     * @param missingCertificate why the host has no trusted certificate, or null if it has one or
     *     needs none
     */
    record Site(
            String host,
            String url,
            List<String> origins,
            String certificate,
            long expiresMs,
            @Nullable Application application,
            SiteSettings settings,
            @Nullable MissingCertificate missingCertificate) {}

    /**
     * The basic settings of a site, as the operator has chosen them.
     *
     * @param origins the site's own origins, without those of its routes
     * @param preset the name of a preset, or {@code auto} or {@code none}
     * @param http {@code serve} or {@code redirect}
     * @param listen the site's listeners, or an empty list if the node's own port serves it
     */
    record SiteSettings(List<String> origins, String preset, String http, List<String> listen) {}

    /** Why a host has no certificate that browsers trust, and what the operator should do. */
    record MissingCertificate(String cause, String nextStep, boolean orderFailed) {
        /** Describes a cause other than a failed order. */
        public MissingCertificate(String cause, String nextStep) {
            this(cause, nextStep, false);
        }
    }

    /**
     * The application whose preset applies to a site.
     *
     * @param recognized true if the cluster recognized the application, or false if the operator
     *     selected the preset
     * @param summary what the preset's rules do, unless the site's own settings override them
     * @param advice what must be set in the application before it allows caching, or an empty
     *     string
     */
    record Application(
            String name, String preset, boolean recognized, String summary, String advice) {}

    /**
     * The response from {@code /admin/traffic}, which contains the totals for each site and the
     * most common paths, clients and other request attributes.
     *
     * @param seconds the time that the top lists cover. It may be shorter than the requested
     *     window, because the samples are kept for only a day and do not survive a restart.
     * @param estimated whether the lists of most common values (top lists) are based on a sample of
     *     the requests
     */
    record Traffic(
            long seconds,
            boolean estimated,
            List<Integer> missingNodes,
            List<SiteTraffic> sites,
            List<TopEntry> paths,
            List<TopEntry> clients,
            List<TopEntry> agents,
            List<TopEntry> statuses,
            List<TopEntry> reasons) {
        /** Returns the share of all listed sites together. */
        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public CachedShare share() {
            return CachedShare.of(sites);
        }
    }

    /**
     * The traffic totals for one site. Unlike the top lists, these counts are never sampled.
     *
     * @param requests the number of client requests
     * @param misses the number of client requests that waited for an origin, excluding errors
     * @param origin the number of requests that the site's origins received, including prefetches,
     *     revalidations, retries and health checks
     * @param savedRequests how many more requests the origins would have received without a cache,
     *     which may be negative
     * @param savedBytes the number of bytes that were served from the cache
     * @param savedMs an estimate of how long the origin would have taken to serve the saved
     *     requests, or 0 if unknown
     * @param bodySavings the bytes that visitors did not have to download
     * @param imageAdvice the offer to convert the site's images, or null if there is none. It comes
     *     from the same sample as the top lists.
     * @param history the traffic in each interval of the window, oldest first, or an empty list if
     *     it was not requested for this site
     */
    record SiteTraffic(
            String site,
            Pages pages,
            long requests,
            long cached,
            long misses,
            long origin,
            long errors,
            long bytes,
            long savedRequests,
            long savedBytes,
            long savedMs,
            BodySavings bodySavings,
            @Nullable Finding imageAdvice,
            List<Site> hosts,
            List<SitePoint> history) {
        public SiteTraffic {
            // A node of an older release does not report its savings.
            bodySavings = Objects.requireNonNullElse(bodySavings, BodySavings.NONE);
        }

        @JsonProperty(access = JsonProperty.Access.READ_ONLY)
        public CachedShare share() {
            return CachedShare.of(List.of(this));
        }
    }

    /**
     * How many of a site's page views came from the cache.
     *
     * @param requests the number of requests for pages, including those of crawlers and other
     *     programs
     * @param views the part of {@code requests} that people sent
     * @param cached the part of {@code views} that came from the cache
     * @param obstacle the most common reason why a page was not served from the cache, or null if
     *     none is known. It comes from the same sample as the top lists.
     */
    record Pages(long requests, long views, long cached, @Nullable Finding obstacle) {}

    /**
     * A site's traffic during one interval. The counts have the same meaning as in {@link
     * SiteTraffic}.
     *
     * @param startMs the start of the interval, in milliseconds since the epoch
     * @param waitMicros the total time that clients waited for response headers. A local cache hit
     *     counts as zero.
     * @param originMicros the total time that the origins took to send response headers
     */
    record SitePoint(
            long startMs,
            long requests,
            long cached,
            long misses,
            long errors,
            long bytes,
            long waitMicros,
            long origin,
            long originMicros) {}

    /**
     * A row in a top list. It counts the requests that share a path, client or other attribute, and
     * the time those requests spent waiting for origins.
     *
     * @param example for a path, the URL with its query that accounts for most of the row. It is
     *     empty in the other lists.
     */
    record TopEntry(
            String name,
            long requests,
            long cached,
            long origin,
            long errors,
            long bytes,
            long originMs,
            String example) {}

    /**
     * The response from {@code /admin/slab}, which shows how the pages of the slab (the cache file)
     * are divided among size classes.
     */
    record Slab(long pageBytes, long pages, List<SizeClass> classes) {}

    /** The page and slot counts of the size class for objects of up to {@code classBytes} bytes. */
    record SizeClass(long classBytes, long pages, long slots, long usedSlots) {}

    /**
     * A cached object and the IDs of the nodes that hold a copy of it.
     *
     * @param hash the CRC-32C of the body, in hexadecimal
     * @param requests the number of hits recorded in the cluster's catalog of cached objects, or 0
     *     if the catalog does not list this object
     * @param upload whether a client stored the object with PUT, so that no origin can supply it
     */
    record CachedObject(
            String key,
            long size,
            String hash,
            long expiresMs,
            long requests,
            List<Integer> edges,
            boolean upload) {}

    /**
     * The response from {@code /admin/top}, which lists the most requested objects.
     *
     * @param complete whether the whole catalog was read or, in a search, all matches were ranked
     */
    record Top(List<CachedObject> objects, boolean complete) {}

    /**
     * The response from {@code /admin/objects}, which lists stored objects in key order.
     *
     * @param more whether there are more keys after the last one listed
     * @param missingNodes the nodes that did not reply or could not list all of their objects in
     *     time
     */
    record Listing(List<CachedObject> objects, boolean more, List<Integer> missingNodes) {}

    /**
     * The response from {@code /admin/purge}, which reports how much a purge would remove.
     *
     * @param uploads how many of the objects are uploads, which a purge deletes for good
     * @param complete false if there were too many objects to count or if some nodes did not reply
     */
    record PurgeCount(
            long objects,
            long uploads,
            long bytes,
            List<Integer> edges,
            boolean complete,
            List<Integer> missingNodes) {}

    /**
     * The response from {@code /admin/host}, which reports the host's resource limits. Unknown
     * values are omitted.
     *
     * @param peerTransport the value of the node's {@code --peer-transport} option
     */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Host(
            long timeMs,
            @Nullable Long openFiles,
            @Nullable Long maxFiles,
            @Nullable Long diskFreeBytes,
            @Nullable Long memoryAvailableBytes,
            @Nullable String peerTransport) {}

    /**
     * The response from {@code /admin/logs}, which contains the most recent lines of the service
     * log.
     *
     * @param last the number of the newest line; the next request can resume from there
     */
    record Logs(long last, List<String> lines) {}

    /**
     * The response from {@code /admin/config/history}, which lists the recent versions of
     * origins.yaml, newest first.
     *
     * @param canRestoreStartup whether version 0, the node's own configuration, precedes the listed
     *     versions and has sites
     */
    record ConfigHistory(List<ConfigVersion> versions, boolean canRestoreStartup) {}

    /** A configuration version and an ISO 8601 timestamp of when it was applied. */
    record ConfigVersion(long version, String applied) {}

    /**
     * The response from {@code /admin/findings}, which lists the main causes of load on the
     * origins, most significant first.
     */
    record Findings(List<Finding> findings, List<Integer> missingNodes) {}

    /**
     * The response from {@code /admin/audit}, which reports how cached responses compare with the
     * origins' responses. Each node counts from the time it started.
     */
    record Audit(List<SiteAudit> sites, List<Integer> missingNodes) {}

    /**
     * The results of the checks for one site.
     *
     * @param observing whether the site has {@code observe: on}
     * @param wrong the number of checked responses that were outdated, personalized or refused
     * @param unjudgedPages the number of pages that had too few visits or inconclusive checks
     * @param observed the traffic that was forwarded while the site was being observed
     * @param saved the part of the observed traffic that caching would have avoided
     * @param summary a human-readable summary of these results
     * @param groups the pages with differences, most serious first
     */
    record SiteAudit(
            String site,
            boolean observing,
            long checked,
            long wrong,
            long outdated,
            long personalized,
            long refused,
            long unjudgedPages,
            AuditedLoad observed,
            AuditedLoad saved,
            List<String> summary,
            List<AuditedGroup> groups) {
        /**
         * Formats the report for a terminal, with at most {@code maxPages} pages for each group.
         */
        public List<String> lines(int maxPages) {
            List<String> lines = new ArrayList<>(summary);
            for (AuditedGroup group : groups) {
                lines.add("");
                lines.add(group.title() + ":");
                group.pages().stream()
                        .limit(maxPages)
                        .forEach(page -> lines.add("  " + page.url() + " (" + page.text() + ")"));
                if (group.pages().size() > maxPages) {
                    lines.add("  and " + (group.pages().size() - maxPages) + " more");
                }
                lines.add(group.advice());
            }
            return lines;
        }
    }

    /**
     * A number of requests, the size of their response bodies, and the total time that clients
     * waited for the response headers.
     */
    record AuditedLoad(long requests, long bytes, long waitMs) {}

    /**
     * The pages that have the same kind of difference.
     *
     * @param result "refused", "personalized", "outdated", "inconclusive" or "volatile"
     */
    record AuditedGroup(String result, String title, String advice, List<AuditedPage> pages) {}

    /**
     * A page for which a check has found a difference.
     *
     * @param responses the number of checked responses that had this kind of difference
     * @param text a human-readable description of this result
     */
    record AuditedPage(String url, long responses, String text) {}

    /**
     * A cause of avoidable origin requests or bytes, and what to do about it.
     *
     * @param id an identifier that stays the same for as long as the cause persists
     * @param code the code of the reason why pages are not cached, or an empty string if the
     *     finding is about something else
     * @param passing whether the pages can be cached, so that a later request can be a hit
     * @param url the URL that is most affected
     */
    record Finding(
            String id,
            String site,
            String code,
            boolean passing,
            String title,
            String text,
            String url,
            long requests,
            List<Fix> fixes) {}

    /**
     * The settings that resolve a {@link Finding}, in the syntax of {@code neuroctl site set}.
     *
     * @param risk a description of what the settings could break
     */
    record Fix(
            String label,
            String saving,
            String risk,
            List<String> paths,
            List<String> settings,
            String command) {}

    /**
     * The response to {@code PUT /admin/config?dry-run=true}, which lists the changed lines, each
     * prefixed with "- " or "+ ".
     *
     * @param refusal why the change cannot be applied through the API, or an empty string if it can
     * @param file the path of the node's {@code --origins} file, or an empty string if it has none
     * @param patch the change as a unified diff for {@code file}, or an empty string if there is no
     *     such file or no change
     * @param warnings the problems that do not prevent the change, such as an unreachable origin
     * @param droppedAccess the access rules that the change removes from sites that remain
     * @param lostHost the host of this request if a site would take it away from the dashboard, or
     *     else an empty string
     */
    record ConfigChecked(
            List<String> changes,
            String refusal,
            String file,
            String patch,
            List<String> warnings,
            List<String> droppedAccess,
            String lostHost) {}

    /**
     * The response to {@code PUT /admin/config}, which contains the new version number and the
     * outcome on each node.
     */
    record ConfigApplied(long version, List<ConfigOutcome> nodes) {}

    /**
     * The outcome of a configuration change on one node.
     *
     * @param problem why the node is not using the new version, or an empty string if the change
     *     succeeded
     */
    record ConfigOutcome(int node, String problem) {}

    /**
     * The response from {@code /admin/invitations}, which lists the invitations that are still
     * valid.
     */
    public record Invitations(List<Invitation> invitations) {}

    /**
     * A valid invitation to join the cluster, meaning one that has neither expired nor been
     * revoked.
     *
     * @param id the identifier used to revoke the invitation; it also appears in the event archive
     * @param expires the expiration time, in ISO 8601 format
     * @param uses the total number of nodes that may join with this invitation
     * @param usedBy the Raft addresses of the nodes that have used the invitation to obtain the
     *     cluster secret
     */
    public record Invitation(String id, String expires, int uses, List<String> usedBy) {}
}
