package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.PeerRequestInfo;
import io.neurocache.edge.http.Tokens;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The changes that a route makes to the headers of a request or response.
 *
 * <p>In a rule, changes are stored as a map from each {@link Target} to its list of values. An
 * empty list means that the header is removed.
 *
 * @param names the names of the headers to remove, including headers that are being replaced
 * @param added the headers to add. Their values are {@linkplain Template templates} until they are
 *     {@linkplain #expand expanded}.
 */
public record FieldChanges(List<String> names, Fields added) {
    public static final FieldChanges NONE = new FieldChanges(List.of(), Fields.EMPTY);

    /**
     * The headers that a route must not change, because they frame the message or select the
     * response.
     */
    private static final Set<String> FIXED =
            Set.of(
                    "content-length",
                    "content-range",
                    "expect",
                    "host",
                    "if-match",
                    "if-modified-since",
                    "if-none-match",
                    "if-range",
                    "if-unmodified-since",
                    "range",
                    "cdn-loop",
                    Tokens.lower(PeerRequestInfo.NAME));

    private static final Pattern LIFETIME =
            Pattern.compile(
                    "(?is)(expires:.*\\d{4}|[\\w-]*(cache|surrogate)-control:.*(max-?age=\"?0*[1-9$]|immutable))");

    /**
     * The header that a configuration entry changes, and the responses that the change applies to.
     *
     * @param status a status code or class such as {@code 404} or {@code 5xx}, or an empty string
     *     for all messages
     * @param adds whether new values are appended instead of replacing the existing values
     */
    public record Target(String status, String name, boolean adds) {
        /** Parses {@code NAME}, which sets a header, or {@code +NAME}, which appends to it. */
        public static Target parse(String status, String key) {
            return new Target(status, key.replaceFirst("^\\+", ""), key.startsWith("+"));
        }

        private boolean isGeneralLifetime(List<String> lines) {
            return status.isEmpty()
                    && LIFETIME.matcher(name + ":" + String.join(",", lines)).lookingAt();
        }

        @Override
        public String toString() {
            return (status.isEmpty() ? "" : status + " ") + (adds ? "+" : "") + name;
        }
    }

    public FieldChanges {
        names = List.copyOf(names);
    }

    static FieldChanges of(
            Map<Target, List<String>> rule, BiPredicate<Target, List<String>> counts) {
        List<String> names = new ArrayList<>();
        Fields.Builder added = Fields.builder();
        rule.forEach((target, lines) -> {
            if (counts.test(target, lines)) {
                names.addAll(target.adds ? List.of() : List.of(target.name));
                lines.forEach(line -> added.add(target.name, line));
            }
        });
        return new FieldChanges(names, added.build());
    }

    /**
     * Returns the changes that a rule makes to a response with the given status. General changes
     * are applied first, followed by changes for the status class and then for the exact status. A
     * header that sets a cache lifetime is added to errors and temporary redirects only if it is
     * listed under their status.
     *
     * <p>A rule can add to {@code Vary} but cannot remove anything from it. Otherwise, a downstream
     * cache would mix up variants that the node keeps apart.
     */
    static FieldChanges of(Map<Target, List<String>> rule, int status) {
        boolean isLasting = status / 100 == 2 || status == 301 || status == 308;
        Map<Target, List<String>> kept = new LinkedHashMap<>(rule);
        kept.entrySet().removeIf(e -> !isLasting && e.getKey().isGeneralLifetime(e.getValue()));
        FieldChanges changes = NONE;
        for (String own : List.of("", status / 100 + "xx", Integer.toString(status))) {
            changes = changes.and(of(kept, (target, _) -> target.status.equals(own)));
        }
        // If a value depends on a request header, list that header in Vary for the benefit of
        // downstream caches.
        String vary =
                changes.variables(_ -> true)
                        .filter(name -> RequestValues.isPersonal(name) && !name.startsWith("ssl_"))
                        .map(name -> name.startsWith("http_") ? name.substring(5) : "cookie")
                        .distinct()
                        .collect(Collectors.joining(", "))
                        .replace('_', '-');
        Fields added =
                vary.isEmpty()
                        ? changes.added
                        : changes.added.toBuilder().add("Vary", vary).build();
        return new FieldChanges(changes.names, added).keeping("Vary");
    }

    /**
     * Returns a copy of these changes that may append to the given header but never removes its
     * existing values.
     */
    public FieldChanges keeping(String header) {
        return new FieldChanges(
                names.stream().filter(name -> !name.equalsIgnoreCase(header)).toList(), added);
    }

    /**
     * Reads a rule's header changes from the configuration. Entries can be grouped by status only
     * under the {@code headers} key.
     */
    static Map<Target, List<String>> read(Mapping from, String key) {
        Map<Target, List<String>> values = new LinkedHashMap<>();
        Mapping nested = from.entries(key);
        if (nested == null) {
            return values;
        }
        for (String name : from.atMost(key, 100, nested.names())) {
            if (!key.equals("headers") || !name.matches("\\d.*")) {
                nested.checkKey(name, NameKind.CHANGED_HEADER);
                List<String> lines = nested.strings(name, text -> checked(name, text));
                values.put(
                        Target.parse("", name),
                        lines.stream().filter(line -> !line.isEmpty()).toList());
                continue;
            }
            Map<Target, List<String>> fields = read(nested, name);
            for (String status : Tokens.list(name)) {
                if (!status.matches("(?!206|304)[2-5](xx|\\d\\d)")) {
                    nested.addAtKey(
                            name,
                            "the status must be a code such as 404 or a class such as 5xx; use 200"
                                    + " to match 206 and 304 responses");
                }
                fields.forEach((field, lines) ->
                        values.put(new Target(status, field.name, field.adds), lines));
            }
        }
        return Collections.unmodifiableMap(values);
    }

    static FieldChanges removing(List<String> names) {
        return new FieldChanges(names, Fields.EMPTY);
    }

    /**
     * Validates a configured header name and value, and returns the value.
     *
     * @throws IllegalArgumentException if either is invalid, or if routes may not change this
     *     header
     */
    static String checked(String key, String value) {
        String name = Target.parse("", key).name;
        Check.argument(
                name.matches("\\w.*") && (name.equals(key) || !value.isEmpty()),
                "must be NAME: VALUE to set a header, +NAME: VALUE to append to it, or NAME: \"\""
                        + " to remove it");
        Template.variables(value).forEach(RequestValues::check);
        Check.argument(
                !name.equalsIgnoreCase("Host"),
                "a route cannot change this header directly; use preserve-host instead");
        if (!Tokens.isToken(name)
                || FieldKind.HOP_BY_HOP.includes(name)
                || FIXED.contains(Tokens.lower(name))) {
            throw new IllegalArgumentException("a route cannot change this header");
        }
        Check.argument(
                Tokens.isFieldValue(value) && value.equals(Tokens.trim(value)),
                "must be one line of Latin-1 text");
        return value;
    }

    /** Returns the combined effect of applying these changes and then {@code next}. */
    public FieldChanges and(FieldChanges next) {
        List<String> all = Stream.concat(names.stream(), next.names.stream()).distinct().toList();
        return new FieldChanges(all, next.apply(added));
    }

    /**
     * Substitutes a request's values for the variables in these changes. Headers whose value turns
     * out to be empty are omitted.
     */
    public FieldChanges expand(RequestValues values) {
        return new FieldChanges(names, added.map((_, text) -> expanded(text, values)));
    }

    private static @Nullable String expanded(String text, RequestValues values) {
        String value = text.contains("$") ? Tokens.trim(Template.expand(text, values::get)) : text;
        return value.isEmpty() ? null : value;
    }

    /** Returns the added headers whose values contain no variables. */
    Fields constants() {
        return added.map(
                (_, text) -> Template.variables(text).isEmpty() ? Template.literal(text) : null);
    }

    /** Returns the variables used in the added headers whose names satisfy the predicate. */
    Stream<String> variables(Predicate<String> isNamed) {
        return IntStream.range(0, added.count())
                .filter(index -> isNamed.test(added.name(index)))
                .mapToObj(added::value)
                .flatMap(text -> Template.variables(text).stream());
    }

    /**
     * Returns whether a response varies on a header that these changes set to a client-specific
     * value, such as the client's address.
     */
    boolean isForOneClient(Fields response) {
        return response.contains("Vary")
                && variables(name -> Tokens.has(response, "Vary", name))
                        .anyMatch(RequestValues::isOfClient);
    }

    /**
     * Applies these changes to request headers. Each added value is merged with any existing values
     * into a single header line.
     */
    public Fields applyToRequest(Fields fields) {
        Fields changed = without(fields);
        for (int index = 0; index < added.count(); index++) {
            String name = added.name(index);
            List<String> values = new ArrayList<>(changed.all(name));
            values.add(added.value(index));
            String separator = name.equalsIgnoreCase("Cookie") ? "; " : ", ";
            changed = changed.toBuilder().set(name, String.join(separator, values)).build();
        }
        return changed;
    }

    /**
     * Removes the headers that these changes delete or replace. Returns the same instance if there
     * is nothing to remove.
     */
    public Fields without(Fields fields) {
        for (int index = 0; index < names.size(); index++) {
            if (fields.contains(names.get(index))) {
                Fields.Builder kept = fields.toBuilder();
                names.forEach(kept::remove);
                return kept.build();
            }
        }
        return fields;
    }

    /**
     * Applies these changes by removing the listed headers and then appending the new headers as
     * separate lines.
     */
    public Fields apply(Fields fields) {
        Fields kept = without(fields);
        return added.count() == 0 ? kept : kept.toBuilder().addAll(added).build();
    }
}
