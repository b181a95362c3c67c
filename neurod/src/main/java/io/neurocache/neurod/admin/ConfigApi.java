package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.edge.exchange.BodyAggregator;
import io.neurocache.edge.exchange.Exchange;
import io.neurocache.edge.http.Fields;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ClusterConfig.Version;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.config.ConfigException;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.SiteEditor;
import io.neurocache.neurod.http.BlockingRequests;
import io.neurocache.neurod.http.Query;
import io.neurocache.neurod.http.Responses;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Serves {@code /admin/config}: the origins.yaml that all nodes use. The caller has checked that
 * the client may read or write. Called on event loops; the work is done by other threads.
 */
final class ConfigApi {
    /** More than a node needs, unless it is down. */
    private static final Duration NODES_TIMEOUT = Duration.ofSeconds(4);

    private static final int MAX_REQUESTS = 16;

    /** The node may have joined later, or was restarted without the file that it ignores. */
    private static final String NO_OWN_FILE =
            "This node has no sites of its own, so version 0 would remove all sites. Use the node"
                    + " that has the file, or neuroctl site remove.";

    private final ClusterConfig config;
    private final EdgeMembership members;
    private final Settings settings;

    private final BlockingRequests requests = new BlockingRequests("config-api", MAX_REQUESTS);

    ConfigApi(ClusterConfig config, EdgeMembership members, Settings settings) {
        this.config = config;
        this.members = members;
        this.settings = settings;
    }

    /** Sends the current version, or the one with a number. Version 0 is this node's own file. */
    void show(Exchange exchange, String number) {
        requests.start(
                exchange,
                () -> {
                    Version found =
                            number.isEmpty()
                                    ? config.current()
                                    : config.version(Query.parseNumber("version", number))
                                            .orElse(null);
                    String text = found == null ? "" : textOf(found);
                    if (found == null) {
                        Responses.text(exchange, 404, "No such version.");
                    } else if (text.isBlank() && !number.isEmpty()) {
                        Responses.text(exchange, 404, NO_OWN_FILE);
                    } else {
                        send(exchange, found.number(), text.isBlank() ? "sites: {}\n" : text);
                    }
                });
    }

    private String textOf(Version version) throws IOException {
        return version.number() == 0 ? settings.ownOrigins() : version.text();
    }

    private static void send(Exchange exchange, long version, String text) {
        Fields tag = Fields.of("ETag", "\"" + version + "\"");
        Responses.send(exchange, 200, "application/yaml", text.getBytes(UTF_8), tag);
    }

    /** Sends the current version as it would be with a site added, changed or removed. */
    void propose(Exchange exchange, Query query) {
        requests.start(
                exchange,
                () -> {
                    Version current = config.current();
                    try {
                        send(exchange, current.number(), edit(textOf(current), query));
                    } catch (IllegalArgumentException e) {
                        Responses.text(exchange, 400, String.valueOf(e.getMessage()));
                    }
                });
    }

    static String edit(String text, Query query) {
        SiteEditor file = new SiteEditor(text);
        if (query.values().containsKey("site")) {
            String paths = query.text("path");
            for (String setting : query.text("set").split(" ", -1)) {
                file =
                        file.set(
                                query.text("site"),
                                paths.isEmpty() ? List.of() : List.of(paths.split(" ", -1)),
                                setting);
            }
        } else if (query.values().containsKey("add")) {
            file = file.add(query.text("add"), query.text("origin"));
        } else {
            file = file.remove(query.text("remove"));
        }
        String email = query.text("acme");
        return (email.isEmpty() ? file : file.withAcme(email)).text();
    }

    void history(Exchange exchange) {
        requests.start(
                exchange,
                () -> {
                    List<AdminReply.ConfigVersion> versions =
                            config.history().stream()
                                    .map(each ->
                                            new AdminReply.ConfigVersion(
                                                    each.number(), each.applied().toString()))
                                    .toList();
                    Responses.json(exchange, 200, new AdminReply.ConfigHistory(versions));
                });
    }

    /**
     * Checks a file and activates it on all nodes.
     *
     * @param base the number of the version that it replaces; 0 for the first one
     * @param isDryRun only checks the file, and lists what it changes
     */
    void apply(Exchange exchange, long base, boolean isDryRun) {
        BodyAggregator.collect(
                exchange,
                ClusterConfig.MAX_BYTES,
                file -> requests.start(exchange, () -> apply(exchange, file, base, isDryRun)),
                () -> Responses.text(exchange, 413, "The file is larger than 512 KiB."));
    }

    private void apply(Exchange exchange, byte[] file, long base, boolean isDryRun)
            throws IOException, InterruptedException {
        String text;
        try {
            text = UTF_8.newDecoder().decode(ByteBuffer.wrap(file)).toString();
            settings.parseClusterOrigins(text);
        } catch (CharacterCodingException e) {
            Responses.text(exchange, 400, "the file is not valid UTF-8");
            return;
        } catch (ConfigException e) {
            Responses.text(exchange, 400, String.join("\n", e.errors()));
            return;
        }
        if (isDryRun) {
            List<String> changes = LineDiff.between(textOf(config.current()), text);
            Responses.json(exchange, 200, new AdminReply.ConfigChecked(changes));
            return;
        }
        Optional<Version> applied = config.apply(text, base);
        if (applied.isEmpty()) {
            Responses.text(
                    exchange, 412, "Another version has been applied since. Look at it first.");
            return;
        }
        long number = applied.get().number();
        List<AdminReply.ConfigOutcome> nodes = new ArrayList<>();
        Map<Integer, String> problems = config.awaitNodes(number, members.members(), NODES_TIMEOUT);
        problems.forEach((node, problem) -> nodes.add(new AdminReply.ConfigOutcome(node, problem)));
        Responses.json(exchange, 200, new AdminReply.ConfigApplied(number, nodes));
    }
}
