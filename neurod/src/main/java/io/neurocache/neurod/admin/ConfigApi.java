package io.neurocache.neurod.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.neurocache.base.Sha256;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.admin.AdminReply.ConfigVersion;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.server.Fences;
import io.neurocache.edge.Edge;
import io.neurocache.edge.handler.access.DashboardHosts;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.http.address.HostPort;
import io.neurocache.edge.model.exchange.BodyAggregator;
import io.neurocache.edge.model.exchange.Exchange;
import io.neurocache.neurod.advice.ChangeWarnings;
import io.neurocache.neurod.cluster.ClusterConfig;
import io.neurocache.neurod.cluster.ClusterConfig.Version;
import io.neurocache.neurod.cluster.EdgeMembership;
import io.neurocache.neurod.common.http.BlockingRequests;
import io.neurocache.neurod.common.http.NodeReplies;
import io.neurocache.neurod.common.http.Query;
import io.neurocache.neurod.common.http.RequestException;
import io.neurocache.neurod.common.http.Responses;
import io.neurocache.neurod.config.ConfigException;
import io.neurocache.neurod.config.ConfigText;
import io.neurocache.neurod.config.DroppedAccess;
import io.neurocache.neurod.config.OriginLoops;
import io.neurocache.neurod.config.Origins;
import io.neurocache.neurod.config.PortCheck;
import io.neurocache.neurod.config.Settings;
import io.neurocache.neurod.config.SiteEditor;
import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Serves {@code /admin/config}, which reads and replaces the origins.yaml that all nodes share. The
 * handler is called on an event loop after the client has been authorized, and hands its work to
 * other threads.
 *
 * <p>A node that was started with {@code --origins} uses only that file. The endpoint rejects a
 * change that such a node would ignore, and a dry run returns the change as a patch for the file.
 */
record ConfigApi(
        ClusterConfig config,
        EdgeMembership members,
        Fences fences,
        Settings settings,
        BlockingRequests requests,
        RelayApi relay,
        Edge edge,
        Supplier<Origins> active) {
    /** How long to wait for the other nodes to report where their configuration comes from. */
    private static final Duration SOURCES_TIMEOUT = Duration.ofSeconds(3);

    /**
     * How long to wait for all nodes to activate a new version. A busy node can take several
     * seconds, and neuroctl gives up after 30.
     */
    private static final Duration NODES_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The error message for an attempt to read version 0 (the local file) from a node that has no
     * local sites. Such a node may have joined the cluster later, or been restarted without its
     * local origins.yaml.
     */
    private static final String NO_OWN_FILE =
            "This node has no sites of its own, so version 0 would remove all sites. Run the"
                + " rollback on the node that has the original file, or remove sites with neuroctl"
                + " site remove.";

    /**
     * Where a node's configuration comes from. Nodes exchange this record through {@code
     * /admin/config/source}.
     *
     * @param file the path of the node's {@code --origins} file, or an empty string if it has none
     * @param sha256 the hash of the configuration's text, in hexadecimal
     */
    record Source(int node, String file, String sha256) {}

    Source source() throws IOException, InterruptedException {
        Path file = settings.originsFile();
        // Resolve symbolic links, because the patch command refuses to follow them.
        String path = file == null ? "" : file.toRealPath().toString();
        return new Source(settings.id(), path, Sha256.hex(currentText(config.current())));
    }

    /**
     * Asks the other nodes where their configuration comes from, omitting any node that does not
     * respond in time.
     */
    private List<Source> otherSources() throws IOException, InterruptedException {
        SortedMap<Integer, Callable<Source>> calls = new TreeMap<>();
        for (Reply.Member member : relay.members()) {
            calls.put(member.id(), () -> relay.get(member, "/admin/config/source", Source.class));
        }
        calls.remove(settings.id());
        return NodeReplies.of(calls, SOURCES_TIMEOUT).values();
    }

    /**
     * Sends the response after this node has reloaded successfully. The response is still an error
     * if another node cannot pick up the change because it has no {@code --origins} file.
     */
    void confirmReload(Exchange exchange) {
        if (settings.originsFile() == null) {
            Responses.text(
                    exchange,
                    200,
                    "Reloaded the certificates and the secret. The sites are unchanged, because"
                            + " this node has no --origins file; change them with neuroctl config"
                            + " apply.");
            return;
        }
        requests.start(
                exchange,
                () -> {
                    Source own = source();
                    for (Source other : otherSources()) {
                        if (other.file().isEmpty() && !other.sha256().equals(own.sha256())) {
                            throw new RequestException(
                                    "The file is active on this node, but not on n%d, which was started without --origins. Run neuroctl config apply %s to use it there too."
                                            .formatted(other.node(), own.file()));
                        }
                    }
                    Responses.text(exchange, 200, "The new configuration is active.");
                });
    }

    void handle(Exchange exchange, Query query) throws RequestException {
        RequestHead request = exchange.request();
        String base = String.valueOf(request.fields().first("If-Match")).replace("\"", "");
        if (request.isRead()) {
            requests.start(exchange, () -> show(exchange, query));
        } else if (base.matches("\\d{1,18}")) {
            Consumer<byte[]> apply =
                    file -> requests.start(exchange, () -> apply(exchange, file, base, query));
            Runnable reject = () -> Responses.text(exchange, 413, "The file is larger than 4 MiB.");
            BodyAggregator.collect(exchange, ConfigText.MAX_BYTES, apply, reject);
        } else {
            throw new RequestException(
                    428,
                    "Set If-Match to the version you are replacing, or to 0 if no version has been"
                            + " applied yet.");
        }
    }

    /**
     * Responds with the current configuration. The query can instead request an earlier version, or
     * a preview in which a site has been added, changed or removed. Version 0 is this node's local
     * file.
     */
    private void show(Exchange exchange, Query query)
            throws RequestException, IOException, InterruptedException {
        boolean isEdit =
                Stream.of("add", "site", "defaults", "remove")
                        .anyMatch(query.values()::containsKey);
        String number = isEdit ? "" : query.text("version");
        Version found =
                number.isEmpty()
                        ? config.current()
                        : config.version(Query.parseNumber("version", number))
                                .orElseThrow(() -> new RequestException(404, "No such version."));
        String text = number.isEmpty() ? currentText(found) : textOf(found);
        if (text.isBlank() && !number.isEmpty()) {
            throw new RequestException(404, NO_OWN_FILE);
        }
        try {
            text = isEdit ? checkedEdit(text, query) : text.isBlank() ? "sites: {}\n" : text;
        } catch (IllegalArgumentException e) {
            throw new RequestException(String.valueOf(e.getMessage()));
        }

        Fields tag = Fields.of("ETag", "\"" + found.number() + "\"");
        Responses.send(exchange, 200, "application/yaml", text.getBytes(UTF_8), tag);
    }

    /** Returns the text of this node's configuration, given the cluster's current version. */
    private String currentText(Version current) throws IOException {
        return settings.originsFile() == null ? textOf(current) : settings.ownOrigins();
    }

    private String textOf(Version version) throws IOException {
        return version.number() == 0 ? settings.ownOrigins() : version.text();
    }

    /**
     * Edits a file, and rejects the edit if it introduces errors. The errors omit line numbers,
     * because the operator has not seen the edited file.
     */
    private String checkedEdit(String text, Query query) throws RequestException {
        String edited = edit(text, query);
        // A site that has only an origin is written as HOST: ORIGIN.
        String shortForm = "^" + Pattern.quote(query.text("add")) + " \"";
        requireNone(
                addedErrors(text, edited).stream()
                        .map(ConfigApi::withoutPosition)
                        .map(error -> error.replaceFirst(shortForm, "origin \""))
                        .toList());
        return edited;
    }

    private static String edit(String text, Query query) {
        String email = query.text("acme");
        List<String> set = query.text("set").lines().toList();
        boolean needsPorts =
                !email.isEmpty() && set.stream().noneMatch(each -> each.startsWith("listen="));
        // The listeners come first, because they decide whether a new site redirects to HTTPS.
        SiteEditor current = new SiteEditor(text);
        SiteEditor file = needsPorts ? current.withHttps(query.text("site")) : current;
        if (query.values().containsKey("site") || query.values().containsKey("defaults")) {
            String host =
                    query.values().containsKey("site") ? query.text("site") : SiteEditor.ALL_SITES;
            List<String> paths = query.text("path").lines().toList();
            for (String key : query.text("unset").lines().toList()) {
                file = file.unset(host, paths, key);
            }
            file = file.setAll(host, paths, set);
        } else if (query.values().containsKey("add")) {
            file = file.add(query.text("add"), query.text("origin"), set.toArray(String[]::new));
        } else {
            file = file.remove(query.text("remove"));
        }
        return (email.isEmpty() ? file : file.withAcme(email)).text();
    }

    AdminReply.ConfigHistory history() throws IOException, InterruptedException {
        // The cluster's version history does not apply to a node that uses its own file.
        Map<Long, Instant> versions = settings.originsFile() == null ? config.history() : Map.of();
        return new AdminReply.ConfigHistory(
                versions.entrySet().stream()
                        .map(each -> new ConfigVersion(each.getKey(), each.getValue().toString()))
                        .toList(),
                versions.containsKey(1L) && !settings.ownOrigins().isBlank());
    }

    /**
     * Validates a file and activates it on all nodes. A dry run only returns the lines that would
     * change.
     *
     * @param base the number of the version being replaced, or 0 if no version has been applied yet
     */
    private void apply(Exchange exchange, byte[] file, String base, Query query)
            throws RequestException, IOException, InterruptedException {
        String text;
        try {
            text = ConfigText.ofFile(file);
        } catch (CharacterCodingException e) {
            throw new RequestException("the file is not valid UTF-8; save it as UTF-8");
        }
        if (query.text("dry-run").equals("true")) {
            Responses.json(exchange, preview(text, exchange.request().authority()));
            return;
        }
        String refusal = refusal(text);
        if (!refusal.isEmpty()) {
            throw new RequestException(409, refusal);
        }
        try {
            Origins next = settings.checkClusterOrigins(text, currentText(config.current()));
            requireNone(loops(next));
            requireNone(portProblems(next));
        } catch (ConfigException e) {
            requireNone(e.errors());
        }
        requireNone(config.sizeErrors(text));

        long number = store(text, Long.parseLong(base));
        List<AdminReply.ConfigOutcome> nodes = new ArrayList<>();
        Map<Integer, String> problems = awaitNodes(number);

        problems.forEach((node, problem) -> nodes.add(new AdminReply.ConfigOutcome(node, problem)));
        // As with a purge, 202 means that the change is committed but not in effect everywhere.
        int status = problems.values().stream().allMatch(String::isEmpty) ? 200 : 202;
        Responses.json(exchange, status, new AdminReply.ConfigApplied(number, nodes));
    }

    /**
     * Stores a new version and returns its number. A client whose reply was lost may repeat its
     * request, and gets the version that its first attempt has stored (RFC 9110 §13.1.1).
     */
    private long store(String text, long base)
            throws RequestException, IOException, InterruptedException {
        Optional<Version> stored = config.apply(text, base);
        Version current = stored.isPresent() ? stored.get() : config.current();
        if (stored.isEmpty() && (current.number() != base + 1 || !current.text().equals(text))) {
            throw new RequestException(
                    412,
                    "Another version has been applied since you read the file. Review it with"
                            + " neuroctl config view and try again.");
        }
        return current.number();
    }

    private List<String> loops(Origins next) {
        var own = new HostPort(settings.listen().host(), edge.address().getPort());
        return OriginLoops.between(active.get(), next, own);
    }

    /**
     * Returns an error for each site that would have no open port. Only a single node checks this,
     * because a peer may be able to open the port.
     */
    private List<String> portProblems(Origins next) {
        return members.members().size() <= 1
                ? PortCheck.problems(active.get(), edge.openListeners(), next)
                : List.of();
    }

    /**
     * Waits for the nodes to activate a version, and returns each node's problem, or an empty
     * string if it has none. The result includes removed nodes that may still be serving visitors,
     * because the leader removes a partitioned node after a few minutes.
     */
    private Map<Integer, String> awaitNodes(long version) throws IOException, InterruptedException {
        Map<Integer, String> problems =
                new TreeMap<>(config.awaitNodes(version, members.members(), NODES_TIMEOUT));
        List<Integer> current = relay.members().stream().map(Reply.Member::id).toList();
        for (int node : fences.leaseHolders()) {
            if (!current.contains(node)) {
                problems.putIfAbsent(
                        node,
                        "not confirmed; the node was removed but may still be serving an old"
                                + " version. If it has stopped, run neuroctl cluster fence "
                                + node);
            }
        }
        return problems;
    }

    private AdminReply.ConfigChecked preview(String text, String authority)
            throws RequestException, IOException, InterruptedException {
        String current = currentText(config.current());
        String file = source().file();
        requireNone(file.isEmpty() ? errorsIn(text, current) : addedErrors(current, text));
        requireNone(file.isEmpty() ? config.sizeErrors(text) : List.of());
        String patch =
                file.isEmpty()
                        ? ""
                        : LineDiff.patch(
                                String.valueOf(Path.of(file).getFileName()), current, text);
        // A local file may use paths and variables that keep it from being parsed here.
        Origins next = parse(text);
        Origins old = next.text().isEmpty() ? Origins.NONE : parse(current);
        requireNone(loops(next));
        var change = new ChangeWarnings(old, next);
        List<String> warnings = new ArrayList<>();
        if (file.isEmpty()) {
            warnings.addAll(change.ofOrigins(settings.id()));
            warnings.addAll(next.warningsSince(old));
            List<String> closed = portProblems(next);
            warnings.addAll(
                    closed.isEmpty()
                            ? PortCheck.warnings(active.get(), edge.openListeners(), next)
                            : closed);
        }
        warnings.addAll(change.ofSites());
        boolean isLost =
                new DashboardHosts(next.routes()).isShared(authority)
                        && !edge.accessControl().hosts().isShared(authority);
        return new AdminReply.ConfigChecked(
                LineDiff.between(current, text),
                refusal(text),
                file,
                patch,
                warnings,
                file.isEmpty() ? DroppedAccess.between(old, next) : List.of(),
                isLost ? HostMap.normalized(authority) : "");
    }

    private Origins parse(String text) {
        try {
            return settings.parseClusterOrigins(text, Origins.NONE);
        } catch (ConfigException _) {
            // The current configuration may be unusable, in which case all origins count as new.
            return Origins.NONE;
        }
    }

    /**
     * Returns a message that names a node that would ignore the given configuration, or an empty
     * string if there is no such node. A node that does not respond is not considered here, but it
     * will not confirm the new version either.
     */
    private String refusal(String text) throws IOException, InterruptedException {
        String sha256 = Sha256.hex(text);
        Predicate<Source> ignores = each -> !each.file().isEmpty() && !each.sha256().equals(sha256);
        Source own = source();
        return (ignores.test(own) ? List.of(own) : otherSources())
                .stream()
                        .filter(ignores)
                        .findFirst()
                        .map(each ->
                                "Node n%d reads its configuration from %s; edit that file instead."
                                        .formatted(each.node(), each.file()))
                        .orElse("");
    }

    /**
     * Returns the errors that an edit would introduce in this node's file. The text comes from a
     * client, so it is parsed under the restrictions of a shared configuration and cannot make the
     * node read arbitrary files or variables. The operator's own file is exempt from those
     * restrictions.
     */
    private List<String> addedErrors(String current, String text) {
        List<String> errors = errorsIn(text, current);
        if (errors.isEmpty()) {
            return errors;
        }
        List<String> exempt =
                errorsIn(current, current).stream().map(ConfigApi::withoutPosition).toList();
        return errors.stream().filter(error -> !exempt.contains(withoutPosition(error))).toList();
    }

    private static String withoutPosition(String error) {
        return error.replaceFirst("^origins\\.yaml[:\\d]*: ", "");
    }

    private List<String> errorsIn(String text, String replaced) {
        try {
            settings.checkClusterOrigins(text, replaced);
            return List.of();
        } catch (ConfigException e) {
            return e.errors();
        }
    }

    private static void requireNone(List<String> errors) throws RequestException {
        if (!errors.isEmpty()) {
            throw new RequestException(String.join("\n", errors));
        }
    }
}
