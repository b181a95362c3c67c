package io.neurocache.cluster.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The bodies of responses that neuroctl reads. docs/reference/http.md describes their fields. */
public interface AdminReply {
    /** The header of a 503 after which the node restarts, and the request has to be repeated. */
    String RESTARTS = "NeuroCache-Restarts";

    /**
     * {@code /admin/session}: what the client may do.
     *
     * @param ca the hash of the cluster's CA
     */
    record Session(String scope, String ca) {}

    /**
     * {@code /admin/link}: a link that signs in to the dashboard once.
     *
     * @param path what follows the node's host and port in the link
     * @param needsOwnHost whether the dashboard does not open under the host of the request,
     *     because the node serves a site there
     */
    record Link(String path, boolean needsOwnHost) {
        /**
         * Returns a host of the dashboard for the node at an IP address. No DNS server resolves it
         * (RFC 6761 §6.4) and no other node has it, so the link cannot lead anywhere else.
         */
        private static String ownHost(String address) {
            return "neurocache-ui.ip-" + address.replaceAll("\\W", "-") + ".invalid";
        }

        /** Returns the link under a host that is reserved for the node at an IP address. */
        public String underOwnHost(String address, int port) {
            return "https://" + ownHost(address) + ":" + port + path;
        }

        /** Says what {@link #underOwnHost} needs to work, for the node at an IP address. */
        public static String ownHostAdvice(String address) {
            return "A site uses this node's address, so the dashboard needs a name of its own."
                    + " Before you open the link, add \"%s %s\" to the hosts file on the machine where your browser runs."
                            .formatted(address, ownHost(address))
                    + " The browser will warn that the node's certificate lacks this name.";
        }
    }

    /** {@code /admin/origins}: the active routes, in their order. */
    record Routes(List<Route> routes) {}

    /** A rule of origins.yaml, with the options that it sets, but no secrets. */
    record Rule(
            String pattern, String conditions, int line, String preset, Map<String, String> keys) {}

    /** A rule with its origins, and the hosts that it applies to; none for any. */
    record Route(@JsonUnwrapped Rule rule, String host, List<String> origins) {}

    record Sites(List<Site> sites) {}

    /**
     * A host, and the state of its certificate as text.
     *
     * @param url of its home page; for the site "*", as on the node's own host
     * @param expiresMs when the certificate expires; 0 if browsers do not trust it anyway
     */
    record Site(
            String host, String url, List<String> origins, String certificate, long expiresMs) {}

    /**
     * {@code /admin/traffic}: the totals of sites, and top lists of their requests.
     *
     * @param seconds the length of the period
     * @param estimated whether the lists come from only a part of the requests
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
            List<TopEntry> reasons) {}

    /**
     * The totals of a site, which are exact.
     *
     * @param savedBytes those that came from the cache
     * @param savedMs an estimate of how long the origin would have taken for them; 0 if unknown
     */
    record SiteTraffic(
            String site,
            long requests,
            long cached,
            long origin,
            long errors,
            long bytes,
            long savedBytes,
            long savedMs,
            List<Site> hosts) {}

    /** The requests with one path, client or other value, and how long they waited for origins. */
    record TopEntry(
            String name,
            long requests,
            long cached,
            long origin,
            long errors,
            long bytes,
            long originMs) {}

    /** {@code /admin/slab}: how the pages of the slab are divided among size classes. */
    record Slab(long pageBytes, long pages, List<SizeClass> classes) {}

    /** The pages for objects of up to {@code classBytes}. */
    record SizeClass(long classBytes, long pages, long slots, long usedSlots) {}

    /**
     * An object, and the edges that hold it.
     *
     * @param hash the CRC-32C of its body, in hexadecimal
     * @param requests the hits that the catalog has counted; 0 if it does not list the object
     */
    record CachedObject(
            String key,
            long size,
            String hash,
            long expiresMs,
            long requests,
            List<Integer> edges) {}

    /**
     * {@code /admin/top}: the most requested objects.
     *
     * @param complete whether the whole catalog was read
     */
    record Top(List<CachedObject> objects, boolean complete) {}

    /**
     * {@code /admin/objects}: stored objects in key order.
     *
     * @param more whether further keys follow
     * @param missingNodes those that did not reply, or not with all their objects in time
     */
    record Listing(List<CachedObject> objects, boolean more, List<Integer> missingNodes) {}

    /**
     * {@code /admin/purge}: what a purge would remove.
     *
     * @param complete false if there were too many objects to count them all, or nodes are missing
     */
    record PurgeCount(
            long objects,
            long bytes,
            List<Integer> edges,
            boolean complete,
            List<Integer> missingNodes) {}

    /** {@code /admin/host}: the limits of the host. Those that are unknown are left out. */
    @JsonInclude(JsonInclude.Include.NON_NULL)
    record Host(
            long timeMs,
            @Nullable Long openFiles,
            @Nullable Long maxFiles,
            @Nullable Long diskFreeBytes,
            @Nullable Long memoryAvailableBytes) {}

    /**
     * {@code /admin/logs}: recent lines of the service log.
     *
     * @param last the number of the newest line, for the next request
     */
    record Logs(long last, List<String> lines) {}

    /** {@code /admin/config/history}: the last versions of origins.yaml, latest first. */
    record ConfigHistory(List<ConfigVersion> versions) {}

    /** A version, and when it was applied, as an ISO time. */
    record ConfigVersion(long version, String applied) {}

    /** {@code /admin/findings}: what costs the origins most, the largest first. */
    record Findings(List<Finding> findings, List<Integer> missingNodes) {}

    /**
     * A cause of requests to an origin.
     *
     * @param id stays the same while the cause lasts
     * @param url the page that it affects most
     */
    record Finding(
            String id,
            String site,
            String title,
            String text,
            String url,
            long requests,
            List<Fix> fixes) {}

    /**
     * Settings that end a cause, as {@code neuroctl site set} takes them.
     *
     * @param risk what they could break
     */
    record Fix(
            String label,
            String saving,
            String risk,
            List<String> paths,
            List<String> settings,
            String command) {}

    /** {@code PUT /admin/config?dry-run=true}: the changed lines, after "- " or "+ ". */
    record ConfigChecked(List<String> changes) {}

    /** {@code PUT /admin/config}: the new version, and what each node did with it. */
    record ConfigApplied(long version, List<ConfigOutcome> nodes) {}

    /** Why a node does not use a version; the problem is empty if it does. */
    record ConfigOutcome(int node, String problem) {}

    /** The reply of {@code /admin/invitations}. */
    public record Invitations(List<Invitation> invitations) {}

    /**
     * An invitation that has neither expired nor been revoked.
     *
     * @param id names it for a revocation and in the archive of events
     * @param expires a time in ISO 8601
     * @param uses the number of nodes that it admits in all
     * @param usedBy the Raft addresses of the nodes that got the cluster's secret for it
     */
    public record Invitation(String id, String expires, int uses, List<String> usedBy) {}
}
