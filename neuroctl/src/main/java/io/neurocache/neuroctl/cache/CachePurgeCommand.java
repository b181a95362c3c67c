package io.neurocache.neuroctl.cache;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.protocol.TokenList;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Format;
import io.neurocache.neuroctl.command.Io;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code cache purge} command. It sends the purge to a node's HTTP port rather than to the Raft
 * port, because only the HTTP server knows the routes that map a URL to its cache keys.
 */
@Command(
        name = "cache purge",
        aliases = "purge",
        header = "Purge cached objects on all nodes. Exits with 8 if a node may still serve them.",
        customSynopsis = "KEY... | --tag T... | --prefix P | --pages URL | --all [OPTIONS]",
        footer = {
            "neuroctl cache purge https://example.com/logo.png",
            "neuroctl cache purge --tag release-7 --tag release-8",
            "neuroctl cache purge --prefix https://example.com/img/ --dry-run"
        })
@Action.Timeout("15s") // Lets the node time out first and report what went wrong.
public final class CachePurgeCommand implements Action.OnEdge {
    /** The prefix that matches everything of every site, but no object under {@code /cache/}. */
    private static final String ALL_SITES = "https://*";

    private static final String SEVERAL_TAGS =
            "to purge several tags, repeat the option, as in --tag product-17 --tag shoes";

    @Parameters(
            paramLabel = "KEY",
            description = "Page URL or path, or the key of an object under /cache/.")
    List<String> keys = List.of();

    @Option(
            names = "--tag",
            paramLabel = "T",
            description = "Purge all objects with this tag. Can be repeated.")
    List<String> tags = List.of();

    // This field is a list so that a second --prefix can be rejected instead of silently replacing
    // the first.
    @Option(
            names = "--prefix",
            paramLabel = "P",
            hideParamSyntax = true,
            description = "Purge all objects with this key prefix. Asks for confirmation.")
    List<String> prefixes = List.of();

    @Option(
            names = "--pages",
            paramLabel = "URL",
            hideParamSyntax = true,
            description = "Purge a site's pages, but keep its static files for open tabs.")
    List<String> sites = List.of();

    @Option(
            names = "--all",
            description = "Purge all sites, but keep the uploads. Asks for confirmation.")
    boolean isAll;

    @Option(
            names = "--site",
            paramLabel = "NAME",
            description = "Purge only within the site that lists this host.")
    @Nullable String onlySite;

    @Option(
            names = "--uploads",
            description = "With --all, also delete the uploads, which cannot be fetched again.")
    boolean includesUploads;

    @Option(
            names = "--soft",
            description =
                    "Mark the objects as stale instead of removing them. Matching uploads are"
                            + " still removed.")
    boolean isSoft;

    @Option(names = "--dry-run", description = "Count the matching objects without purging them.")
    boolean isDryRun;

    @Mixin final PendingWrite pending = new PendingWrite();

    /**
     * The number of matching cached objects. Unless {@code isComplete} is true, the number is only
     * a lower bound.
     */
    private record Count(long objects, boolean isComplete) {
        @Override
        public String toString() {
            return (isComplete ? "" : "at least ")
                    + (objects == 1 ? "1 object" : objects + " objects");
        }
    }

    @Override
    public void run(Io io) throws IOException {
        checkTags(io);
        if (onlySite != null && (onlySite.isBlank() || includesUploads)) {
            throw CommandException.usage(
                    "--site requires a NAME, and cannot be combined with --uploads");
        }
        OnlySite site = new OnlySite(io);
        keys = site.complete(NameList.of(keys));
        prefixes = site.complete(prefixes);
        sites = site.complete(sites);
        Map<String, @Nullable Object> request = request();
        if (isDryRun) {
            io.out().line(count(io) + " would be purged");
            return;
        }
        String detail = tags.isEmpty() ? "" : "; no object count is available when purging by tag";
        if (isAll || !prefixes.isEmpty()) {
            detail = countAndConfirm(io);
        }
        EdgeClient.Response response =
                io.edgeForWrites().post("/purge", AdminJson.write(request)).require(200, 202);
        PendingWrite.Result result = pending.finish(response, io);
        boolean isFound = !Boolean.FALSE.equals(result.found());
        if (io.format().isObject()) {
            io.object(result);
        } else if (io.format() == Format.TABLE && isFound) {
            io.info("purged on all nodes" + detail);
        }
        if (!isFound) {
            throw CommandException.notFound(
                    "the object was not cached on any node under this exact name",
                    "run neuroctl cache ls to list the cached objects");
        }
    }

    /**
     * Rejects a list that was typed as one tag, because its purge would succeed without matching
     * anything. A space only causes a warning, because {@code Cache-Tag} allows it inside a tag.
     */
    private void checkTags(Io io) throws IOException {
        for (String tag : tags) {
            if (tag.contains(",")) {
                throw CommandException.usage(
                        "no response can have the tag \""
                                + tag
                                + "\", because commas separate tags",
                        SEVERAL_TAGS);
            }
            if (tag.strip().contains(" ")) {
                io.warn("\"" + tag + "\" counts as one tag; " + SEVERAL_TAGS);
            }
        }
    }

    /** Checks that the options specify exactly one kind of target, and returns the request body. */
    private Map<String, @Nullable Object> request() throws CommandException {
        Map<String, @Nullable Object> request = new LinkedHashMap<>(Map.of("soft", isSoft));
        request.put("keys", keys.isEmpty() ? null : keys);
        request.put("tags", tags.isEmpty() ? null : tags);
        request.put("prefix", prefixes.isEmpty() ? null : prefixes.getFirst());
        request.put("pages", sites.isEmpty() ? null : sites.getFirst());
        request.put("all", isAll ? true : null);
        request.values().removeIf(Objects::isNull);
        int targets = request.size() - 1;
        if (targets != 1 || prefixes.size() + sites.size() > 1) {
            throw CommandException.usage(
                    "cache purge requires exactly one of KEY..., --tag T, --prefix P, --pages URL"
                            + " or --all");
        }
        if (onlySite != null) {
            request.put("site", onlySite);
        }
        if (includesUploads && !isAll) {
            throw CommandException.usage(
                    "--uploads can only be used with --all",
                    "to delete some of the uploads, name them with KEY, --tag or --prefix");
        }
        if (isAll && !includesUploads) {
            request.remove("all");
            request.put("prefix", ALL_SITES);
        }
        return request;
    }

    /**
     * Asks for confirmation unless nothing matches. A soft purge needs confirmation too, because it
     * removes uploaded objects. Returns the number of matching objects as a phrase to append to the
     * final message.
     */
    private String countAndConfirm(Io io) throws IOException {
        Count count = onlySite == null ? countIfAllowed(io) : null;
        String site = count == null ? limitingSite(io) : "";
        if (!site.isEmpty()) {
            if (includesUploads) {
                throw new CommandException(
                        ExitCode.UNAUTHORIZED,
                        "Unauthorized: this token is valid only for the site " + site,
                        "to purge that site, leave out --uploads");
            }
            String pages = isAll ? "everything" : "all matching pages";
            io.confirm(pages + " of " + site + " would be purged on all nodes");
            return ": " + pages + " of " + site;
        }
        if (count == null || count.objects() > 0 || !count.isComplete()) {
            io.confirm(
                    (count == null ? "all matching objects" : count)
                            + " would be purged on all nodes"
                            + effectOnUploads());
        }
        return count == null ? "; a token is required to count the objects" : ": " + count;
    }

    /** Returns the site to which the purge or the token is limited, or an empty string. */
    private String limitingSite(Io io) throws IOException {
        if (onlySite != null) {
            return onlySite;
        }
        EdgeClient.Response response = io.edge().get("/admin/session");
        String body = response.text();
        if (response.status() != 200) {
            return "";
        }
        String[] parts =
                AdminJson.read(body, AdminReply.Session.class).scope().split(TokenList.SITE, 2);
        return parts.length == 2 ? parts[1] : "";
    }

    private String effectOnUploads() {
        if (isAll) {
            return includesUploads
                    ? ", including all uploads, which cannot be fetched again"
                    : ", but uploads and other objects under /cache/ would be kept";
        }
        return isSoft ? ", and any that were stored with cache put would be deleted" : "";
    }

    /**
     * Counts the matching objects, or returns null if the client is not authorized to do so. A
     * loopback client without a token may purge objects but may not count them, and neither may a
     * token that is limited to a site.
     */
    private @Nullable Count countIfAllowed(Io io) throws IOException {
        try {
            return count(io);
        } catch (CommandException e) {
            if (e.exitCode() != ExitCode.UNAUTHORIZED) {
                throw e;
            }
            return null;
        }
    }

    private Count count(Io io) throws IOException {
        if (!tags.isEmpty() || !sites.isEmpty()) {
            throw CommandException.usage(
                    "objects cannot be counted by tag or with --pages",
                    "to purge the objects, run the command without --dry-run");
        }
        String parameter = includesUploads ? "all" : keys.isEmpty() ? "prefix" : "key";
        List<String> values = keys.isEmpty() ? prefixes : keys;
        if (isAll) {
            values = List.of(includesUploads ? "true" : ALL_SITES);
        }
        EdgeClient client = io.edgeForWrites();
        Count sum = new Count(0, true);
        for (String value : values) {
            String path =
                    onlySite == null
                            ? EdgeClient.query("/admin/purge", parameter, value)
                            : EdgeClient.query("/admin/purge", parameter, value, "site", onlySite);
            AdminReply.PurgeCount count = client.json(path, AdminReply.PurgeCount.class);
            io.warnOfMissing(count.missingNodes());
            sum = new Count(sum.objects() + count.objects(), sum.isComplete() && count.complete());
        }
        return sum;
    }
}
