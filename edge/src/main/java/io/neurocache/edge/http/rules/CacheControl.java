package io.neurocache.edge.http.rules;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.StructuredDictionary;
import io.neurocache.edge.http.StructuredDictionary.BooleanItem;
import io.neurocache.edge.http.StructuredDictionary.IntegerItem;
import io.neurocache.edge.http.StructuredDictionary.Item;
import io.neurocache.edge.http.StructuredDictionary.StringItem;
import io.neurocache.edge.http.StructuredDictionary.TokenItem;
import io.neurocache.edge.http.Tokens;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongBinaryOperator;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses the Cache-Control, CDN-Cache-Control and Surrogate-Control headers (RFC 9111 §5.2, RFC
 * 5861, RFC 9213). The parser never throws on malformed input.
 *
 * <p>Unknown directives are ignored. Malformed or conflicting directives are interpreted
 * conservatively: an invalid lifetime is treated as 0, and the shorter of two lifetimes wins (RFC
 * 9111 §4.2.1).
 */
public final class CacheControl {

    /** The value of a numeric directive that is not present. */
    public static final long ABSENT = -1;

    /**
     * The maximum number of seconds in a directive. Larger values are capped at this limit (RFC
     * 9111 §1.2.2).
     */
    public static final long MAX_DELTA_SECONDS = 1L << 31;

    private static final String CACHE_CONTROL = "Cache-Control";
    private static final String CDN_CACHE_CONTROL = "CDN-Cache-Control";
    private static final Set<String> DURATIONS =
            Set.of("max-age", "s-maxage", "stale-while-revalidate", "stale-if-error");
    private static final Set<String> FLAGS =
            Set.of(
                    "no-store",
                    "no-cache",
                    "private",
                    "public",
                    "must-revalidate",
                    "proxy-revalidate",
                    "must-understand",
                    "immutable");
    private static final Pattern RESTRICTION =
            Pattern.compile("(?i)(?<![\\w-])(?:private|no-store|no-cache)(?![\\w-])");

    private CacheControl() {}

    /**
     * The cache directives in a request (RFC 9111 §5.2.1). Each duration is either {@link #ABSENT}
     * or a number of seconds from 0 to 2^31.
     */
    public record Request(
            boolean noCache, boolean noStore, boolean onlyIfCached, long maxAge, long minFresh) {

        public static final Request NONE = new Request(false, false, false, ABSENT, ABSENT);
    }

    /**
     * The cache directives in a response (RFC 9111 §5.2.2). Each duration is either {@link #ABSENT}
     * or a number of seconds from 0 to 2^31.
     *
     * @param noCache whether {@code no-cache} applies to the whole response
     * @param noCacheFields the headers listed in {@code no-cache}, which must not be reused without
     *     validation
     * @param isPrivate whether {@code private} applies to the whole response
     * @param privateFields the headers listed in {@code private}, which must not be stored
     * @param targeted whether the directives come from CDN-Cache-Control, in which case Expires is
     *     ignored
     */
    public record Response(
            boolean noStore,
            boolean noCache,
            List<String> noCacheFields,
            boolean isPrivate,
            List<String> privateFields,
            boolean isPublic,
            boolean mustRevalidate,
            boolean proxyRevalidate,
            boolean mustUnderstand,
            long maxAge,
            long sharedMaxAge,
            long staleWhileRevalidate,
            long staleIfError,
            boolean targeted) {
        public Response {
            noCacheFields = List.copyOf(noCacheFields);
            privateFields = List.copyOf(privateFields);
        }

        /**
         * Returns whether the response may be served to other clients without validation when the
         * given directives are ignored.
         */
        public boolean allowsReuse(Set<StorePolicy.Directive> ignored) {
            return (!noStore || mustUnderstand || ignored.contains(StorePolicy.Directive.NO_STORE))
                    && (!noCache || ignored.contains(StorePolicy.Directive.NO_CACHE))
                    && (!isPrivate || ignored.contains(StorePolicy.Directive.PRIVATE));
        }
    }

    /**
     * Parses the cache directives in a request. {@code Pragma: no-cache} is honored only if there
     * is no Cache-Control header (RFC 9111 §5.4).
     */
    public static Request ofRequest(Fields fields) {
        if (!fields.contains(CACHE_CONTROL)) {
            return Tokens.has(fields, "Pragma", "no-cache")
                    ? new Request(true, false, false, ABSENT, ABSENT)
                    : Request.NONE;
        }
        Directives all = Directives.of(fields);
        return new Request(
                all.has("no-cache"),
                all.has("no-store"),
                all.has("only-if-cached"),
                all.seconds("max-age"),
                all.strictest("min-fresh", Math::max, each -> each.seconds(MAX_DELTA_SECONDS)));
    }

    /**
     * Parses the response directives that apply to this cache. A valid CDN-Cache-Control header
     * takes precedence over {@linkplain SurrogateControl Surrogate-Control} and Cache-Control (RFC
     * 9213 §2.2).
     */
    public static Response ofResponse(Fields fields) {
        Directives targeted = targeted(fields);
        Directives all = targeted == null ? withSurrogateControl(fields) : targeted;
        return new Response(
                all.has("no-store"),
                all.has("no-cache", each -> each.fieldNames().isEmpty()),
                all.fieldNames("no-cache"),
                all.has("private", each -> each.fieldNames().isEmpty()),
                all.fieldNames("private"),
                all.has("public", each -> !each.malformed),
                all.has("must-revalidate"),
                all.has("proxy-revalidate"),
                all.has("must-understand", each -> !each.malformed),
                all.seconds("max-age"),
                all.seconds("s-maxage"),
                all.seconds("stale-while-revalidate"),
                all.seconds("stale-if-error"),
                targeted != null);
    }

    /**
     * Returns the name of the header whose directives decide whether and for how long a response is
     * stored.
     */
    public static String decidingHeader(Fields response) {
        if (targeted(response) != null) {
            return CDN_CACHE_CONTROL;
        }
        if (!response.contains(SurrogateControl.NAME)) {
            return CACHE_CONTROL;
        }
        Directives surrogate = Directives.ofSurrogate(response);
        boolean decides =
                surrogate.has("no-store")
                        || (surrogate.lifetime() != ABSENT
                                && !Directives.of(response).has("private"));
        return decides ? SurrogateControl.NAME : CACHE_CONTROL;
    }

    /**
     * Returns the words {@code private}, {@code no-store} and {@code no-cache} that a mistake hides
     * in one element of a list of directives, as in {@code public; no-store} or {@code 'private'}.
     */
    public static List<String> hiddenRestrictions(String element) {
        return hiddenRestrictions(element, Directive.parse(element));
    }

    private static List<String> hiddenRestrictions(String element, Directive first) {
        // An apostrophe is valid in a name, but only ever stands for a quotation mark.
        if (!first.malformed && !first.name.contains("'")) {
            return List.of();
        }
        return RESTRICTION
                .matcher(element)
                .results()
                .filter(word -> word.start() > 0 || word.end() < first.name.length())
                .map(MatchResult::group)
                .toList();
    }

    /**
     * Returns whether the given lowercase name belongs to a response directive that needs no
     * argument.
     */
    static boolean isFlag(String name) {
        return FLAGS.contains(name);
    }

    /**
     * Combines Surrogate-Control with Cache-Control. If Surrogate-Control has a lifetime,
     * Cache-Control is meant for browsers, and only a few of its directives still apply.
     */
    private static Directives withSurrogateControl(Fields fields) {
        Directives general = Directives.of(fields);
        if (!fields.contains(SurrogateControl.NAME)) {
            return general;
        }
        Directives surrogate = Directives.ofSurrogate(fields);
        boolean hasLifetime = surrogate.lifetime() != ABSENT;
        // Express sends "public, max-age=0" even with files that require a login, so "public"
        // is honored only if Cache-Control alone would let this cache reuse the response.
        boolean keepsPublic =
                !hasLifetime
                        || (general.lifetime() > 0
                                && !general.has("no-cache")
                                && !general.has("no-store"));
        boolean keepsWhileRevalidate = !surrogate.has("stale-while-revalidate");
        boolean keepsIfError = !surrogate.has("stale-if-error");
        List<Directive> combined = new ArrayList<>(surrogate.list);
        for (Directive directive : general.list) {
            boolean applies =
                    switch (directive.name) {
                        // Applications add Surrogate-Control to every page, and rely on "private"
                        // to exclude personalized pages, because Fastly honors it.
                        case "private" -> true;
                        case "public" -> keepsPublic;
                        case "no-cache" -> !hasLifetime || !directive.argument.isEmpty();
                        case "stale-while-revalidate" -> keepsWhileRevalidate;
                        case "stale-if-error" -> keepsIfError;
                        // This directive would cancel a no-store in Surrogate-Control.
                        case "must-understand" -> surrogate.list.isEmpty();
                        default -> !hasLifetime;
                    };
            if (applies) {
                combined.add(directive);
            }
        }
        return new Directives(combined);
    }

    /**
     * Parses CDN-Cache-Control, or returns null if it does not apply. If a mistake would hide a
     * restriction, as in {@code No-Store} or {@code max-age=60; private}, nothing may be stored.
     */
    private static @Nullable Directives targeted(Fields fields) {
        Directives valid = structured(fields);
        for (String element : Tokens.list(fields, CDN_CACHE_CONTROL)) {
            if (valid == null
                    ? RESTRICTION.matcher(element).find()
                    : !hiddenRestrictions(element).isEmpty()) {
                return Directives.of(List.of("no-store"));
            }
        }
        return valid;
    }

    /**
     * Returns null if CDN-Cache-Control is missing, empty or malformed, or if a known directive has
     * a value of the wrong type.
     */
    private static @Nullable Directives structured(Fields fields) {
        Map<String, Item> members = StructuredDictionary.of(fields, CDN_CACHE_CONTROL);
        if (members.isEmpty()) {
            return null;
        }
        List<Directive> list = new ArrayList<>();
        for (Map.Entry<String, Item> member : members.entrySet()) {
            String name = member.getKey();
            boolean mayNameFields = name.equals("no-cache") || name.equals("private");
            switch (member.getValue()) {
                case IntegerItem(long seconds) when DURATIONS.contains(name) ->
                        list.add(new Directive(name, Long.toString(Math.max(0, seconds)), false));
                case StringItem(String names) when mayNameFields ->
                        list.add(new Directive(name, names, false));
                case TokenItem(String field) when mayNameFields ->
                        list.add(new Directive(name, field, false));
                case BooleanItem(boolean isSet) when FLAGS.contains(name) -> {
                    if (isSet) {
                        list.add(new Directive(name, "", false));
                    }
                }
                default -> {
                    if (DURATIONS.contains(name) || FLAGS.contains(name)) {
                        return null;
                    }
                }
            }
        }
        return new Directives(list);
    }

    /**
     * A single directive, such as {@code max-age=60}.
     *
     * @param name the directive's name in lower case
     * @param argument the unquoted argument, or an empty string if there is no argument
     * @param malformed whether the name is followed by something other than a valid argument
     */
    private record Directive(String name, String argument, boolean malformed) {
        static Directive parse(String element) {
            int end = Tokens.tokenEnd(element, 0);
            String name = Tokens.lower(element.substring(0, end));
            if (end == element.length()) {
                return new Directive(name, "", false);
            }
            if (element.charAt(end) != '=') {
                return new Directive(name, "", true);
            }
            String argument = element.substring(end + 1);
            String unquoted = Tokens.unquote(argument);
            if (unquoted != null) {
                return new Directive(name, unquoted, false);
            }
            return new Directive(name, argument, !Tokens.isToken(argument));
        }

        long seconds(long ifInvalid) {
            long seconds =
                    malformed ? Tokens.NOT_A_NUMBER : Tokens.digits(argument, MAX_DELTA_SECONDS);
            return seconds == Tokens.NOT_A_NUMBER ? ifInvalid : seconds;
        }

        /**
         * Returns the header names in a directive such as {@code private="Set-Cookie"}, or an empty
         * list if the argument is missing or malformed.
         */
        List<String> fieldNames() {
            if (argument.isEmpty()) {
                return List.of();
            }
            List<String> listed = Tokens.list(argument);
            return !malformed && listed.stream().allMatch(Tokens::isToken) ? listed : List.of();
        }
    }

    /**
     * All of the directives in a message. A directive that restricts caching applies even if it is
     * malformed, whereas a directive that permits caching must be well-formed.
     */
    private record Directives(List<Directive> list) {
        static Directives of(Fields fields) {
            return of(Tokens.list(fields, CACHE_CONTROL));
        }

        static Directives of(List<String> elements) {
            List<Directive> list = new ArrayList<>(2);
            for (String element : elements) {
                Directive first = Directive.parse(element);
                list.add(first);
                hiddenRestrictions(element, first).forEach(word -> list.add(Directive.parse(word)));
            }
            return new Directives(list);
        }

        static Directives ofSurrogate(Fields fields) {
            return of(SurrogateControl.directives(fields));
        }

        /** Returns the lifetime for a shared cache in seconds, or {@link #ABSENT}. */
        long lifetime() {
            return seconds(has("s-maxage") ? "s-maxage" : "max-age");
        }

        boolean has(String name) {
            return has(name, _ -> true);
        }

        boolean has(String name, Predicate<Directive> condition) {
            for (int i = 0; i < list.size(); i++) {
                if (list.get(i).name.equals(name) && condition.test(list.get(i))) {
                    return true;
                }
            }
            return false;
        }

        long seconds(String name) {
            return strictest(name, Math::min, each -> each.seconds(0));
        }

        /**
         * Returns the strictest value among the directives with the given name, or {@link #ABSENT}
         * if there is no such directive.
         */
        long strictest(String name, LongBinaryOperator stricter, ToLongFunction<Directive> value) {
            long result = ABSENT;
            for (int i = 0; i < list.size(); i++) {
                if (list.get(i).name.equals(name)) {
                    long next = value.applyAsLong(list.get(i));
                    result = result == ABSENT ? next : stricter.applyAsLong(result, next);
                }
            }
            return result;
        }

        List<String> fieldNames(String name) {
            return has(name, each -> !each.argument.isEmpty())
                    ? list.stream()
                            .filter(each -> each.name.equals(name))
                            .flatMap(each -> each.fieldNames().stream())
                            .toList()
                    : List.of();
        }
    }
}
