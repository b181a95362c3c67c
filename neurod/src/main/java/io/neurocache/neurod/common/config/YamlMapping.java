package io.neurocache.neurod.common.config;

import io.neurocache.base.Check;
import io.neurocache.base.Suggestion;
import io.neurocache.base.x509.Certificates;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.model.config.ErrorPage;
import io.neurocache.edge.model.config.Mapping;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.TlsSettings;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.tls.PemFiles;
import io.neurocache.edge.model.tls.ServerCertificate;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * The keys and values of a YAML mapping. Readers return null for a missing or invalid value and add
 * an error for an invalid one. A caller reads all values first, then checks {@link #isValid}.
 */
final class YamlMapping implements Mapping {
    /** Keys whose values may be secrets. Errors end up in logs and events, so they omit those. */
    private static final Set<String> SECRET =
            Set.of(
                    "notify",
                    "eab",
                    "hmac",
                    "rfc2136",
                    "secret",
                    "basic-auth",
                    "signed-urls",
                    "request-headers",
                    "header",
                    "cookie",
                    "query");

    /** Keys in whose values a dollar sign is special. One from the environment is not. */
    private static final Set<String> TEMPLATES =
            Set.of(
                    "headers",
                    "request-headers",
                    "redirect",
                    "rewrite",
                    "health",
                    "respond",
                    "forward-auth");

    final Path file;
    private final String subject;
    final ConfigErrors errors;
    private final int earlierErrors;
    private final Node mapping;
    private final Map<String, Node> values = new LinkedHashMap<>();
    private final Map<String, Node> keys = new LinkedHashMap<>();

    private boolean isInTemplate;

    /** The files that the configuration of the cluster may name; null in a file of this node. */
    private final @Nullable SharedFiles sharedFiles;

    private YamlMapping(
            Path file,
            ConfigErrors errors,
            Node mapping,
            String subject,
            @Nullable SharedFiles sharedFiles) {
        this.sharedFiles = sharedFiles;
        this.subject = subject;
        this.file = file;
        this.errors = errors;
        this.earlierErrors = errors.count();
        this.mapping = mapping;
    }

    /** Reads a node like {@link #mapping}. */
    static @Nullable YamlMapping of(
            Path file,
            ConfigErrors errors,
            @Nullable Node node,
            String subject,
            Collection<String> known) {
        return of(file, errors, node, subject, known, null);
    }

    /**
     * Reads a YAML node as a mapping. It is part of the configuration of the cluster if {@code
     * sharedFiles} is not null.
     */
    static @Nullable YamlMapping of(
            Path file,
            ConfigErrors errors,
            @Nullable Node node,
            String subject,
            Collection<String> known,
            @Nullable SharedFiles sharedFiles) {
        if (node == null) {
            return null;
        }
        if (!(node instanceof MappingNode mappingNode)) {
            String instead = SECRET.contains(subject) ? "" : ", not " + describe(node);
            errors.add(
                    file.toString(), node.getStartMark(), subject + " must be a mapping" + instead);
            return null;
        }
        YamlMapping result = new YamlMapping(file, errors, node, subject, sharedFiles);
        for (NodeTuple tuple : mappingNode.getValue()) {
            result.take(tuple, known);
        }
        return result;
    }

    /** Returns whether it is part of the configuration of the cluster. */
    boolean isShared() {
        return sharedFiles != null;
    }

    private @Nullable YamlMapping nested(
            @Nullable Node node, String name, Collection<String> known) {
        return of(file, errors, node, name, known, sharedFiles);
    }

    private void take(NodeTuple tuple, Collection<String> known) {
        if (!(tuple.getKeyNode() instanceof ScalarNode keyNode)) {
            addAt(tuple.getKeyNode(), "a key must be a single value");
            return;
        }
        String key = known.isEmpty() ? parsed("key", keyNode, text -> text) : keyNode.getValue();
        if (key == null) {
            return;
        }
        if (!known.isEmpty() && !known.contains(key)) {
            // Without a space after its colon, "name:secret" is a key.
            String start = key.split(":", 2)[0];
            String name = SECRET.contains(subject) || SECRET.contains(start) ? start : key;
            addAt(keyNode, "unknown key " + ConfigErrors.quoted(name) + Suggestion.of(key, known));
        } else if (values.containsKey(key)) {
            String source = ", first set in line " + line(key);
            addAt(keyNode, "duplicate key " + ConfigErrors.quoted(key) + source);
        } else {
            keys.put(key, keyNode);
            values.put(key, tuple.getValueNode());
        }
    }

    @Override
    public List<String> names() {
        return List.copyOf(values.keySet());
    }

    boolean has(String key) {
        return values.containsKey(key);
    }

    @Override
    public boolean isMapping(String key) {
        return values.get(key) instanceof MappingNode;
    }

    @Override
    public @Nullable YamlMapping mapping(String key, Collection<String> known) {
        YamlMapping nested = nested(values.get(key), key, known);
        if (nested != null) {
            nested.isInTemplate =
                    (isInTemplate && !key.equals("origin-tls")) || TEMPLATES.contains(key);
        }
        return nested;
    }

    /**
     * Visits the mappings in the list under a key.
     *
     * @param expected describes the list in errors, such as "a list of routes"
     * @param item describes one mapping, such as "a route"
     */
    void forEach(
            String key,
            String expected,
            String item,
            List<String> known,
            Consumer<YamlMapping> reader) {
        Node node = values.get(key);
        if (node instanceof SequenceNode sequence) {
            for (Node each : sequence.getValue()) {
                YamlMapping found = nested(each, item, known);
                if (found != null) {
                    reader.accept(found);
                }
            }
        } else if (node != null) {
            addAt(node, key + " must be " + expected + ", not " + describe(node));
        }
    }

    /** Returns whether no error was added since this mapping was read. */
    boolean isValid() {
        return errors.count() == earlierErrors;
    }

    /** Returns the 1-based line of a key. */
    int line(String key) {
        return keys.getOrDefault(key, mapping).getStartMark().getLine() + 1;
    }

    @Override
    public void addAtKey(String key, String message) {
        addAt(keys.getOrDefault(key, mapping), message);
    }

    @Override
    public void addAtValue(String key, String message) {
        addAt(values.getOrDefault(key, mapping), message);
    }

    void addAtRule(Rule rule, String message) {
        errors.add(file + ":" + rule.source().line(), message);
    }

    /** Returns the 1-based line at which the mapping starts. */
    int line() {
        return mapping.getStartMark().getLine() + 1;
    }

    void addAtStart(String message) {
        addAt(mapping, message);
    }

    void require(String... required) {
        for (String key : required) {
            if (!has(key)) {
                addAtStart("missing key \"" + key + "\"");
            }
        }
    }

    void requireFor(String key, String other) {
        if (has(key) && !has(other)) {
            addAtKey(key, key + " requires " + other);
        }
    }

    /** Returns whether the value of a key is new to the file. Adds an error if it is not. */
    boolean requireUnique(String key, String value, Map<String, Integer> firstLines) {
        Integer first = firstLines.putIfAbsent(value, line(key));
        if (first != null) {
            addAtValue(key, "duplicate " + value + ", first used in line " + first);
        }
        return first == null;
    }

    /** Adds an error if a key is there beside one that overrides it. */
    void exclude(String key, String other) {
        if (has(key) && has(other)) {
            addAtKey(key, key + " has no effect beside " + other + "; remove one");
        }
    }

    /** Reads a file that a key names; null if the key is missing, or the file cannot be used. */
    <T> @Nullable T file(String key, FileReader<T> reader) {
        Path named = string(key, this::path);
        try {
            return named == null ? null : reader.read(named);
        } catch (IOException e) {
            addAtValue(key, String.valueOf(e.getMessage()));
            return null;
        }
    }

    interface FileReader<T> {
        T read(Path file) throws IOException;
    }

    @Override
    public <T> @Nullable T string(String key, Function<String, T> parser) {
        Node node = values.get(key);
        return node == null || !isScalar(key, node) ? null : parsed(key, node, parser);
    }

    @Override
    public <T> List<T> strings(String key, Function<String, T> parser) {

        Node node = values.get(key);
        List<T> parsed = new ArrayList<>();
        if (node == null) {
            return parsed;
        }
        List<Node> items =
                node instanceof SequenceNode sequence ? sequence.getValue() : List.of(node);
        for (Node item : items) {
            T value = isScalar(key, item) ? parsed(key, item, parser) : null;
            if (value != null) {
                parsed.add(value);
            }
        }
        if (items.isEmpty()) {
            addAt(node, key + " must not be an empty list");
        }
        return parsed;
    }

    private boolean isScalar(String key, Node node) {
        if (node instanceof ScalarNode && !node.getTag().equals(Tag.NULL)) {
            return true;
        }
        // Without a space after its colon, "name:secret" is a key.
        String name = SECRET.contains(subject) ? "each entry of " + subject : key;
        addAt(node, name + " must be a single value, not " + describe(node));
        return false;
    }

    /**
     * Parses the path of a file to read. It is relative to the file of this mapping. In the
     * configuration of the cluster, it must be absolute and one of the {@link SharedFiles}.
     */
    Path path(String text) {
        Path path = Values.path(text);
        if (sharedFiles == null) {
            return file.toAbsolutePath().resolveSibling(path).normalize();
        }
        Check.argument(
                path.isAbsolute(),
                "must be an absolute path, such as "
                        + sharedFiles
                                .directories()
                                .getFirst()
                                .resolve(String.valueOf(path.getFileName()))
                        + ", because all nodes use this configuration");
        return sharedFiles.check(path);
    }

    /**
     * Reads only HTML files, because visitors get their content and private keys may be in the same
     * directory.
     */
    @Override
    public ErrorPage errorPage(String name) {
        Path page = path(name);
        Path target = isShared() ? SharedFiles.real(page) : page;
        Check.argument(target.toString().matches(".*\\.html?"), "must be a file named *.html");
        Check.argument(Files.isRegularFile(page), "there is no file " + page);
        try (InputStream in = Files.newInputStream(page)) {
            byte[] html = in.readNBytes(ErrorPage.MAX_BYTES + 1);
            Check.argument(
                    html.length <= ErrorPage.MAX_BYTES,
                    "must have at most " + Units.formatSize(ErrorPage.MAX_BYTES));
            return new ErrorPage(page.toString(), new String(html, StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + page, e);
        }
    }

    @Override
    public @Nullable TlsSettings originTls(List<OriginAddress> origins) {
        String key = RouteKey.ORIGIN_TLS.name();
        YamlMapping tls = mapping(key, List.of("server-name", "ca", "pin", "cert", "key"));
        if (tls == null) {
            return null;
        }
        if (!origins.isEmpty() && origins.stream().noneMatch(OriginAddress::tls)) {
            addAtKey(key, key + " has no effect without an https:// origin");
        }
        tls.exclude("ca", "pin");
        Path keyFile = tls.string("key", tls::path);
        tls.requireFor("key", "cert");
        ServerCertificate client =
                tls.file("cert", cert -> PemFiles.read(cert, keyFile == null ? cert : keyFile));
        return new TlsSettings(
                tls.string("server-name", OriginsFile::host, ""),
                tls.certificates("ca"),
                tls.certificates("pin"),
                client == null ? null : client.key(),
                client == null ? List.of() : client.chain());
    }

    private List<X509Certificate> certificates(String key) {
        return List.copyOf(Objects.requireNonNullElse(file(key, Certificates::read), List.of()));
    }

    private <T> @Nullable T parsed(String key, Node node, Function<String, T> parser) {
        String text = ((ScalarNode) node).getValue();
        Variables variables = isShared() ? Variables.SHARED : Variables.ALL;
        try {
            boolean isTemplate = isInTemplate || TEMPLATES.contains(key);
            return parser.apply(
                    isTemplate ? variables.expandTemplate(text) : variables.expand(text));
        } catch (IllegalArgumentException e) {
            boolean isSecret = SECRET.contains(key) || SECRET.contains(subject);
            String value = isSecret ? "" : " " + ConfigErrors.quoted(text);
            addAt(node, key + value + ": " + e.getMessage());
            return null;
        }
    }

    private void addAt(Node node, String message) {
        errors.add(file.toString(), node.getStartMark(), message);
    }

    static String describe(Node node) {
        if (!(node instanceof ScalarNode scalar)) {
            return node instanceof MappingNode ? "a mapping" : "a list";
        }
        Tag tag = node.getTag();
        boolean isNumber = tag.equals(Tag.INT) || tag.equals(Tag.FLOAT);
        String type = isNumber ? "the number " : tag.equals(Tag.BOOL) ? "the boolean " : "";
        return tag.equals(Tag.NULL)
                ? "an empty value"
                : type + ConfigErrors.quoted(scalar.getValue());
    }
}
