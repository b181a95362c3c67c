package io.neurocache.neurod.common.config;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.TrackingParameters;
import io.neurocache.edge.model.config.Conditions;
import io.neurocache.edge.model.config.RouteKey;
import io.neurocache.edge.model.config.Rule;
import io.neurocache.edge.model.config.Units;
import io.neurocache.edge.model.insight.OriginSample;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Predefined settings and routes for sites that run a well-known application. Each preset is
 * defined by the resource {@code presets/NAME.yaml}, which has the keys of a site in origins.yaml
 * as well as the following keys:
 *
 * <ul>
 *   <li>{@code application}: the name of the application
 *   <li>{@code summary}: what the rules do, in a few sentences for operators
 *   <li>{@code advice}: what to set in the application if it forbids caching by default
 *   <li>{@code recognize}: a list of {@link Signature}s, any of which identifies the application
 * </ul>
 *
 * <p>A preset applies in full only if the operator selects it explicitly. If the node has merely
 * recognized the application, {@link RecognizedRules} decides which parts apply.
 */
public enum Preset {
    WORDPRESS,
    DRUPAL,
    MEDIAWIKI,
    GHOST,
    DJANGO,
    NEXTJS,
    ASTRO;

    /** The value of the {@code preset} key that enables recognition. It is the default. */
    static final String AUTO = "auto";

    /** The YAML that is added to a preset if the operator selects it explicitly. */
    private static final String COMMON =
            "routes: [{ header: Authorization, cache: off }]\nignore-query: "
                    + TrackingParameters.PATTERNS;

    private static final Map<Preset, Definition> DEFINITIONS = new ConcurrentHashMap<>();

    /** The contents of a preset's file. */
    private record Definition(
            String application,
            String summary,
            String advice,
            boolean removesCookies,
            List<Signature> signatures,
            String yaml) {}

    /**
     * Parses the value of a {@code preset} key, and returns empty for {@code auto} and {@code
     * none}.
     *
     * @throws IllegalArgumentException if there is no such preset
     */
    static Optional<Preset> parse(String name) {
        Optional<Preset> preset = named(name);
        if (preset.isPresent() || List.of(AUTO, "none").contains(Tokens.lower(name))) {
            return preset;
        }
        String reason =
                name.equalsIgnoreCase("magento")
                        ? "Magento requires ESI, which is not supported; "
                        : "";
        String names = Stream.of(values()).map(Preset::label).collect(Collectors.joining(", "));
        throw new IllegalArgumentException(reason + "must be " + names + ", auto or none");
    }

    static Optional<Preset> named(String name) {
        return Stream.of(values()).filter(each -> each.name().equalsIgnoreCase(name)).findFirst();
    }

    /**
     * Returns the preset that contributed to the given rules, whether the operator selected it or
     * the node chose it automatically.
     */
    public static Optional<Preset> of(List<Rule> rules) {
        return rules.stream().flatMap(rule -> named(rule.source().preset()).stream()).findFirst();
    }

    /**
     * Returns the preset for the application that sent a response. The result is empty if the
     * response has the signatures of several applications or of none.
     */
    public static Optional<Preset> recognize(OriginSample sample) {
        Fields fields = sample.head().fields();
        boolean isHtml = String.valueOf(fields.first("Content-Type")).startsWith("text/html");
        List<String> tags = isHtml ? Signature.headTags(decodedBody(sample)) : List.of();
        List<Preset> found =
                Stream.of(values()).filter(each -> each.matches(fields, tags)).toList();
        return found.size() == 1 ? Optional.of(found.getFirst()) : Optional.empty();
    }

    private boolean matches(Fields response, List<String> tags) {
        return definition().signatures.stream().anyMatch(each -> each.matches(response, tags));
    }

    private static String decodedBody(OriginSample sample) {
        if (!"gzip".equals(sample.head().fields().first("Content-Encoding"))) {
            return sample.body();
        }
        var encoded = new ByteArrayInputStream(sample.body().getBytes(StandardCharsets.ISO_8859_1));
        try (InputStream in = new GZIPInputStream(encoded)) {
            return new String(
                    in.readNBytes(OriginSample.MAX_BODY_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException _) {
            // A body that cannot be decoded says nothing about the application.
            return "";
        }
    }

    /** Returns the preset's name in origins.yaml, such as {@code nextjs}. */
    public String label() {
        return Units.label(this);
    }

    /** Returns the name of the application, such as "Next.js". */
    public String application() {
        return definition().application;
    }

    /** Returns a short description of the preset's rules for operators. */
    public String summary() {
        return definition().summary;
    }

    /**
     * Returns what the operator must set in the application before it allows caching, or an empty
     * string if it allows caching by default.
     */
    public String advice() {
        return definition().advice;
    }

    /** Returns whether the full preset removes unknown cookies from requests for cached pages. */
    public boolean removesCookies() {
        return definition().removesCookies;
    }

    /**
     * Returns the preset's routes, the given rule and the preset's site-wide settings, in that
     * order of precedence. All of them inherit the given rule's conditions.
     *
     * @param rule the rule that selects this preset
     * @param line the line number of the rule's {@code preset} key
     */
    List<Rule> around(Rule rule, int line) {
        Rule.Source source = new Rule.Source(line, label(), false);
        Rule empty = new Rule(rule.pattern(), rule.conditions(), source);
        List<Rule> common = rules(COMMON, empty);
        List<Rule> rules = rules(definition().yaml, common.removeLast());
        Rule siteWide = rules.removeLast();
        rules.addAll(common);
        // If the operator has set "cache: off", drop the preset's routes that would turn caching
        // back on.
        if (!rule.get(RouteKey.CACHE, true)) {
            rules.removeIf(route -> route.get(RouteKey.CACHE, false));
        }
        rules.replaceAll(route -> route.when(rule.conditions()));
        rules.add(rule);
        rules.add(siteWide);
        return rules;
    }

    /** Returns the routes in the preset's file, followed by its site-wide settings. */
    List<Rule> rules(Rule.Source source) {
        return rules(definition().yaml, new Rule(RuleReader.EVERYTHING, Conditions.NONE, source));
    }

    private List<Rule> rules(String yaml, Rule defaults) {
        return read(
                yaml,
                mapping -> {
                    RuleReader reader = new RuleReader();
                    List<Rule> rules = reader.routes(mapping, _ -> defaults.source());
                    rules.add(reader.read(mapping, defaults));
                    return rules;
                });
    }

    private Definition definition() {
        return DEFINITIONS.computeIfAbsent(this, Preset::load);
    }

    private Definition load() {
        try (InputStream in = Preset.class.getResourceAsStream(resource())) {
            String yaml =
                    new String(
                            Objects.requireNonNull(in, resource()).readAllBytes(),
                            StandardCharsets.UTF_8);
            return read(yaml, mapping -> readDefinition(mapping, yaml));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Definition readDefinition(YamlMapping mapping, String yaml) {
        mapping.require("application", "summary", "recognize");
        List<Signature> signatures = new ArrayList<>();
        mapping.forEach(
                "recognize",
                "a list of signatures",
                "a signature",
                Signature.KEYS,
                each -> signatures.add(Signature.read(each)));
        return new Definition(
                mapping.string("application", text -> text, ""),
                mapping.string("summary", text -> text, ""),
                mapping.string("advice", text -> text, ""),
                mapping.has(RouteKey.PASS_COOKIES.name()),
                List.copyOf(signatures),
                yaml);
    }

    private <T> T read(String yaml, Function<YamlMapping, T> reader) {
        Path file = Path.of(resource());
        ConfigErrors errors = new ConfigErrors();
        List<String> keys =
                RuleReader.keys("application", "summary", "advice", "recognize", "routes");
        var root = new YamlFile(file, "a preset", errors).parse(yaml);
        Optional<T> result =
                Optional.ofNullable(YamlMapping.of(file, errors, root, "a preset", keys))
                        .map(reader);
        try {
            errors.throwIfAny();
        } catch (ConfigException e) {
            throw new IllegalStateException("a built-in preset is invalid: " + e.errors(), e);
        }
        return result.orElseThrow();
    }

    private String resource() {
        return "/presets/" + label() + ".yaml";
    }
}
