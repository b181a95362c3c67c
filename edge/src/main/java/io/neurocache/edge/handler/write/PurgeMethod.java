package io.neurocache.edge.handler.write;

import static io.neurocache.edge.handler.write.PurgeRefusedException.unsupported;
import static io.neurocache.edge.http.rules.PurgeDialects.TABLE;

import io.neurocache.edge.http.Field;
import io.neurocache.edge.http.FieldKind;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.rules.CacheTag;
import io.neurocache.edge.http.rules.PurgeDialects;
import io.neurocache.edge.http.rules.PurgeDialects.Role;
import io.neurocache.edge.model.coherence.Purge;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Interprets a request with a method such as PURGE or BAN, according to the {@link PurgeDialects}.
 *
 * <p>The resulting purge includes everything that the sender intended to purge. If the cache cannot
 * express the request exactly, it purges more. If the request has a method or header whose meaning
 * is unknown, it is refused.
 *
 * <p>An instance reads a single request and is confined to one thread.
 */
public final class PurgeMethod {
    /** Matches the methods that look like a purge, whether or not any dialect uses them. */
    private static final Pattern PURGE_LIKE =
            Pattern.compile("(?i)PURGE|BAN|FLUSH|REFRESH|INVALIDATE|EXPIRE|EVICT|CLEA[NR]|XKEY");

    /**
     * Matches the names of credentials and of the headers that tracers and service meshes add.
     * Names that merely end in "key" do not match, because many caches use that word for tags, as
     * in Surrogate-Key.
     */
    private static final Pattern UNRELATED =
            Pattern.compile(
                    "(?i)(token|secret|password|auth|authorization|cookie|api-?key)$"
                        + "|^(x-)?(datadog|newrelic|dynatrace|instana|elastic-apm|tideways|blackfire)"
                        + "|trac(e|ing)|span-?id|correlation|request-(id|context)"
                        + "|^(x-envoy-|l5d-|sw8|date$)");

    private static final List<FieldKind> ORDINARY =
            List.of(
                    FieldKind.HARMLESS,
                    FieldKind.HOP_BY_HOP,
                    FieldKind.NOT_SHARED,
                    FieldKind.CLAIM);

    /** Matches the end of a pattern such as {@code product_}, which stands for many tags. */
    private static final Pattern INCOMPLETE_TAG = Pattern.compile("[_:.-]$");

    private static final String ZOPE_ROOT = "/VirtualHostRoot";

    private final RequestHead request;
    private final Role requestLine;
    private final PurgeScope scope;
    private final Map<Role, List<String>> headers = new EnumMap<>(Role.class);

    private PurgeMethod(RequestHead request, Role requestLine, PurgeScope scope) {
        this.request = request;
        this.requestLine = requestLine;
        this.scope = scope;
    }

    /**
     * Returns whether a request asks for a purge rather than a page. Such a request must never be
     * forwarded, because many origins render the page for any method, and the sender would mistake
     * that response for a successful purge.
     */
    public static boolean matches(RequestHead request) {
        if (request.method().equals("GET")) {
            return TABLE.isAlwaysPurge(request);
        }
        return !request.isRead()
                && (TABLE.ofRequestLine(request) != null
                        || PURGE_LIKE.matcher(request.method()).find());
    }

    /**
     * Translates a request into a purge.
     *
     * @throws PurgeRefusedException if the request's format is not supported, or if it targets
     *     hosts that the client may not purge
     */
    static PurgeBody purge(RequestHead request, PurgeScope scope) throws PurgeRefusedException {
        Role requestLine = TABLE.ofRequestLine(request);
        if (requestLine == null) {
            throw unsupported(
                    "The method " + PurgeBody.printable(request.method()) + " is not supported.");
        }
        var method = new PurgeMethod(request, requestLine, scope);
        method.readHeaders();
        return method.interpret();
    }

    private void readHeaders() throws PurgeRefusedException {
        Fields fields = request.fields();
        for (int i = 0; i < fields.count(); i++) {
            Field field = fields.line(i);
            Role role = TABLE.ofHeader(field.name());
            if (role != null) {
                headers.computeIfAbsent(role, _ -> new ArrayList<>()).add(fields.value(i));
            } else if (ORDINARY.stream().noneMatch(field::is)
                    && !UNRELATED.matcher(field.name()).find()) {
                throw unsupported(
                        "The header "
                                + PurgeBody.printable(field.name())
                                + " is not supported in a purge request.");
            }
        }
    }

    private PurgeBody interpret() throws PurgeRefusedException {
        if (has(Role.EVERYTHING)) {
            return onSite(UrlSelection.EVERYTHING);
        }
        if (has(Role.TAGS) || has(Role.SOFT_TAGS) || has(Role.TAG_PATTERN)) {
            return ofTags();
        }
        if (requestLine == Role.TAGS) {
            throw noTags();
        }
        if (has(Role.URL_PATTERN)) {
            return onSite(UrlSelection.ofPattern(pattern(Role.URL_PATTERN)));
        }
        if (meansWholeSite()) {
            return onSite(UrlSelection.EVERYTHING);
        }
        List<UrlSelection> urls = List.of(select(request.target()), select(pageTarget()));
        return has(Role.HOST_PATTERN)
                ? scope.onHosts(pattern(Role.HOST_PATTERN), urls, isSoft())
                : scope.onHost(urls, isSoft());
    }

    /**
     * Returns whether the request's path refers to the whole site. The path "/" is interpreted that
     * way unless the request clearly targets a site's home page.
     */
    private boolean meansWholeSite() {
        boolean mayMeanMore =
                requestLine == Role.URL_PATTERN
                        || has(Role.HOST_PATTERN)
                        || (scope.isSentToNode() && !scope.isFromClientThatNamesItsSite());
        return requestLine == Role.EVERYTHING || (mayMeanMore && request.target().equals("/"));
    }

    /**
     * Returns the path and query of the page to purge, without any client-specific prefix such as
     * /purge.
     */
    private String pageTarget() {
        String target = request.target();
        if (requestLine == Role.LOCATION) {
            target = target.replaceFirst("^/[^/]*", "");
        } else if (requestLine == Role.VIRTUAL_HOST && target.contains(ZOPE_ROOT)) {
            target =
                    target.substring(target.indexOf(ZOPE_ROOT) + ZOPE_ROOT.length())
                            .replace("/_vh_", "/");
        }
        // Clients that append a path to the cache's base URL often double the first slash.
        return target.replaceFirst("^/*", "/");
    }

    private UrlSelection select(String target) throws PurgeRefusedException {
        if (TABLE.hasValue(request, Role.EXACT)) {
            return new UrlSelection(target, false);
        }
        String mode = Tokens.lower(pattern(Role.MODE));
        return switch (mode) {
            // A BAN pattern normally matches anywhere in a URL, but a trailing wildcard indicates a
            // prefix.
            case "", "default", "exact" ->
                    requestLine == Role.URL_PATTERN && !target.endsWith("*")
                            ? UrlSelection.EVERYTHING
                            : UrlSelection.ofTarget(target);
            case "regex" -> UrlSelection.ofPattern("^" + target);
            case "tags" -> throw noTags();
            default ->
                    throw unsupported(
                            "The purge mode \""
                                    + PurgeBody.printable(mode)
                                    + "\" is not supported.");
        };
    }

    private PurgeBody ofTags() throws PurgeRefusedException {
        Set<String> tags = new LinkedHashSet<>();
        for (Role role : List.of(Role.TAGS, Role.SOFT_TAGS, Role.TAG_PATTERN)) {
            for (String value : headers.getOrDefault(role, List.of())) {
                boolean isPattern =
                        role == Role.TAG_PATTERN
                                || requestLine == Role.URL_PATTERN
                                || value.contains("*")
                                || hasAnchor(value);
                List<String> listed = isPattern ? tagsOfPattern(value) : tagsOfList(value);
                if (listed.isEmpty() && !value.isEmpty()) {
                    return onSite(UrlSelection.EVERYTHING);
                }
                tags.addAll(listed);
            }
        }
        if (tags.isEmpty()) {
            throw noTags();
        }
        // A response with an invalid tag is never stored, so such tags need no purge.
        tags.removeIf(tag -> !CacheTag.isValid(tag));
        return tags.isEmpty() || tags.size() > CacheTag.MAX_TAGS
                ? onSite(UrlSelection.EVERYTHING)
                : new PurgeBody(Purge.Target.TAGS, List.copyOf(tags), isSoft());
    }

    /** Splits a tag list using every separator convention that is accepted in response headers. */
    private static List<String> tagsOfList(String list) {
        return Stream.concat(
                        CacheTag.split(list).stream(), Stream.of(list.split(",")).map(Tokens::trim))
                .filter(tag -> !tag.isEmpty())
                .toList();
    }

    /** Returns the tags that a pattern matches, or an empty list if they cannot be enumerated. */
    private static List<String> tagsOfPattern(String pattern) {
        List<String> tags = new ArrayList<>();
        for (String word : PatternWords.of(pattern)) {
            List<String> listed = tagsOfList(word);
            if (listed.isEmpty() || INCOMPLETE_TAG.matcher(word).find()) {
                return List.of();
            }
            tags.addAll(listed);
        }
        if (!tags.isEmpty() && !pattern.contains("|")) {
            // The value may also be a plain list whose tags contain punctuation, such as cat(1).
            tags.addAll(tagsOfList(pattern));
        }
        return tags;
    }

    private static boolean hasAnchor(String value) {
        return value.contains("(^") || value.contains("$)");
    }

    private static PurgeRefusedException noTags() {
        return unsupported("The request asks for a purge by tag, but lists no tags.");
    }

    private PurgeBody onSite(UrlSelection urls) throws PurgeRefusedException {
        return has(Role.HOST_PATTERN)
                ? scope.onHosts(pattern(Role.HOST_PATTERN), List.of(urls), isSoft())
                : scope.onSite(List.of(urls), isSoft());
    }

    /**
     * Returns whether the purge is soft. If a request lists tags for both a soft and a hard purge,
     * the whole purge is hard.
     */
    private boolean isSoft() {
        return requestLine == Role.SOFT
                || pattern(Role.SOFT).equals("1")
                || (has(Role.SOFT_TAGS) && !has(Role.TAGS) && !has(Role.TAG_PATTERN));
    }

    private boolean has(Role role) {
        return headers.containsKey(role);
    }

    /** Returns the values of all headers with the given role, joined as alternatives. */
    private String pattern(Role role) {
        return String.join("|", headers.getOrDefault(role, List.of()));
    }
}
