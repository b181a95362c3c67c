package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.UrlPath;
import io.neurocache.edge.http.glob.Glob;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * An entry in {@code purge-after}, which recognizes an edit to the site by its request and
 * response. Every entry must include a condition on the response, because a client can forge
 * anything in the request.
 *
 * <p>Instances are immutable and thread-safe.
 */
public final class EditPattern {
    private static final String METHOD = "method";
    private static final String PATH = "path";
    private static final String QUERY = "query";
    private static final String COOKIE = "cookie";
    private static final String FORM = "form";
    private static final String STATUS = "status";
    private static final String RESPONSE_HEADER = "response-header";
    private static final String UNLESS = "unless";
    private static final List<String> EXCEPTION_KEYS = List.of(PATH, QUERY, RESPONSE_HEADER);
    private static final List<String> KEYS =
            List.of(METHOD, PATH, QUERY, COOKIE, FORM, STATUS, RESPONSE_HEADER, UNLESS);
    private static final int MAX_ENTRIES = 64;

    private final List<String> methods;
    private final List<Glob> paths;
    private final List<NamedPattern> queries;
    private final List<NamedPattern> cookies;
    private final List<NamedPattern> formFields;
    private final List<Integer> statuses;
    private final List<NamedPattern> responseHeaders;
    private final @Nullable EditPattern exceptions;

    private EditPattern(Mapping from) {
        methods = from.list(METHOD, MAX_ENTRIES, Conditions::method);
        paths = from.list(PATH, MAX_ENTRIES, Glob::of);
        queries = patterns(from, QUERY, NamedPattern.Place.QUERY);
        cookies = patterns(from, COOKIE, NamedPattern.Place.COOKIE);
        formFields = patterns(from, FORM, NamedPattern.Place.QUERY);
        statuses = from.list(STATUS, MAX_ENTRIES, EditPattern::status);
        responseHeaders = patterns(from, RESPONSE_HEADER, NamedPattern.Place.HEADER);
        Mapping unless = from.mapping(UNLESS, EXCEPTION_KEYS);
        exceptions = unless == null ? null : new EditPattern(unless);
    }

    static List<EditPattern> read(Mapping from, String key) {
        List<EditPattern> patterns = new ArrayList<>();
        for (Mapping entry : from.atMost(key, MAX_ENTRIES, from.mappings(key, KEYS))) {
            if (!entry.names().contains(STATUS)) {
                from.addAtKey(
                        key,
                        "each entry of \"%s\" requires the \"status\" of a successful edit"
                                .formatted(key));
            }
            patterns.add(new EditPattern(entry));
        }
        return List.copyOf(patterns);
    }

    private static List<NamedPattern> patterns(Mapping from, String key, NamedPattern.Place place) {
        return from.list(key, MAX_ENTRIES, text -> NamedPattern.parse(place, text));
    }

    private static Integer status(String text) {
        Check.argument(text.matches("[23]\\d\\d"), "must be a status between 200 and 399");
        return Integer.valueOf(text);
    }

    /** Returns whether {@link #matches} needs the body of the given request. */
    public boolean needsForm(RequestHead request) {
        String type = request.fields().first("Content-Type");
        return !formFields.isEmpty()
                && type != null
                && Tokens.lower(type).startsWith("application/x-www-form-urlencoded")
                && matchesRequest(request);
    }

    /**
     * Returns whether a request and its response indicate that the site was edited.
     *
     * @param form the complete URL-encoded request body, or an empty string if it is not available
     */
    public boolean matches(RequestHead request, String form, ResponseHead response) {
        if (!statuses.contains(response.status()) || !matchesRequest(request)) {
            return false;
        }
        // Parse the form as a query string. Require an unambiguous match, so that a client cannot
        // repeat a field to make the edge and the origin see different values.
        return allows(formFields, request.withTarget("/?" + form), Match.CERTAIN)
                && hasAllHeaders(request.withFields(response.fields()))
                && (exceptions == null || !exceptions.matchesAnyPart(request, response));
    }

    /** Returns whether each listed response header matches one of the patterns for its name. */
    private boolean hasAllHeaders(RequestHead message) {
        return responseHeaders.stream()
                .collect(Collectors.groupingBy(header -> Tokens.lower(header.name().pattern())))
                .values()
                .stream()
                .allMatch(patterns -> matchesAny(patterns, message, Match.LITERAL));
    }

    /**
     * Returns whether a request meets this entry's conditions, ignoring those on the form and the
     * response.
     */
    public boolean matchesRequest(RequestHead request) {
        if (methods.isEmpty() ? request.isSafe() : !methods.contains(request.method())) {
            return false;
        }
        UrlPath path = UrlPath.of(request.target());
        return !path.isAmbiguous()
                && (paths.isEmpty() || matchesPath(path))
                && allows(queries, request, Match.POSSIBLE)
                && allows(cookies, request, Match.LITERAL);
    }

    private boolean matchesPath(UrlPath path) {
        return paths.stream().anyMatch(glob -> glob.matches(path.literal()));
    }

    private boolean matchesAnyPart(RequestHead request, ResponseHead response) {
        return matchesPath(UrlPath.of(request.target()))
                || matchesAny(queries, request, Match.POSSIBLE)
                || matchesAny(
                        responseHeaders, request.withFields(response.fields()), Match.LITERAL);
    }

    private static boolean allows(List<NamedPattern> patterns, RequestHead message, Match needed) {
        return patterns.isEmpty() || matchesAny(patterns, message, needed);
    }

    private static boolean matchesAny(
            List<NamedPattern> patterns, RequestHead message, Match needed) {
        return patterns.stream().anyMatch(pattern -> pattern.match(message).isAtLeast(needed));
    }
}
