package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.http.Cookies;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.insight.PageProblems;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the parts of an HTML page that would fail if its visitor got a copy without the page's
 * cookies.
 *
 * <p>This is deliberately not an HTML parser. It also finds the forms in templates and in the
 * strings of scripts, because a form that is found by mistake costs only a hit, whereas one that is
 * missed breaks. It takes time in proportion to the length of the page.
 */
final class FormFinder {
    private static final int MAX_ACTIONS = 1024;
    private static final int MAX_COOKIES = 16;

    /** A cookie with a shorter value is not a session, and may appear in a page by chance. */
    private static final int MIN_SESSION_CHARS = 16;

    private static final Pattern TAG =
            Pattern.compile("(?i)<(/form|form|input|button|select|textarea)(?![\\w-])");

    /** Matches an attribute. Its quotes may be escaped, as they are in a script's string. */
    private static final Pattern ATTRIBUTE =
            Pattern.compile(
                    "[\\s/]*+([^\\s/<>=]++)(?:\\s*+=\\s*+\\\\?(\"[^\"]*+\"|'[^']*+'|[^\\s<>]*+))?");

    private static final Pattern QUOTES = Pattern.compile("[\"'\\\\]");

    /** Matches the attributes with which htmx and Rails let any element send a write. */
    private static final Pattern SCRIPTED_WRITE =
            Pattern.compile(
                    "-(?:(?<=hx-)(?:post|put|patch|delete)=\\\\?[\"']?([^\"'\\\\\\s>]*+)"
                            + "|(?<=data-|turbo-)method=\\\\?[\"']?(?i:post|put|patch|delete))");

    /**
     * The signs of a Livewire or LiveView component, of an OAuth link, and of a page that reloads
     * itself to test its cookie. Each of them needs the session without having a form.
     */
    private static final List<String> SESSION_MARKUP =
            List.of(" wire:", "data-phx-session", "client_id=", "http-equiv=\"refresh\"");

    /** Matches the option with which an inline script sends a write. */
    private static final Pattern FETCH_METHOD =
            Pattern.compile("method: ?[\"'](?i:post|put|patch|delete)");

    private static final Pattern CSRF_NAME = Pattern.compile("(?i)csrf|xsrf");
    private static final Pattern TOKEN_NAME = Pattern.compile("(?i)csrf|xsrf|token");

    private FormFinder() {}

    /** The kinds of fields and buttons that decide whether a form can be submitted. */
    private enum Control {
        DISABLED,
        /** A checkbox that is one of a list, as in the rows of a table. */
        ROW_SELECTOR,
        /** A hidden field, or any other checkbox. */
        PASSIVE,
        OTHER;

        static Control of(String type, Map<String, String> attributes) {
            if (attributes.containsKey("disabled")) {
                return DISABLED;
            }
            return switch (type) {
                case "checkbox" ->
                        attributes.getOrDefault("name", "").endsWith("[]") ? ROW_SELECTOR : PASSIVE;
                case "hidden" -> PASSIVE;
                default -> OTHER;
            };
        }
    }

    /** What is known about a form, or about the controls between two forms. */
    private static final class Form {
        private String action;
        private final boolean isElement;
        private boolean writes;
        private boolean hasHiddenValue;
        private final Set<Control> controls = EnumSet.noneOf(Control.class);

        Form(Map<String, String> attributes, boolean isElement) {
            this.isElement = isElement;
            action = attributes.getOrDefault("action", attributes.getOrDefault("hx-post", ""));
            writes = "post".equalsIgnoreCase(attributes.get("method"));
        }

        void add(String tag, Map<String, String> control) {
            String type = Tokens.lower(control.getOrDefault("type", tag));
            boolean isHiddenValue =
                    type.equals("hidden") && !control.getOrDefault("value", "").isEmpty();
            if (type.equals("password")) {
                action = PageProblems.ESSENTIAL;
            }
            hasHiddenValue |= isHiddenValue;
            controls.add(Control.of(type, control));
            // A form that a script submits has no method, so its fields have to show its purpose.
            writes |=
                    type.equals("password")
                            || "post".equalsIgnoreCase(control.get("formmethod"))
                            || (isElement && Set.of("email", "file", "textarea").contains(type))
                            || (isHiddenValue && isTokenField(control.getOrDefault("name", "")));
        }

        boolean needsSession(boolean setsCookie) {
            // A guest can submit neither a disabled button nor a selection that has no button.
            boolean isInert =
                    controls.equals(Set.of(Control.DISABLED))
                            || (controls.contains(Control.ROW_SELECTOR)
                                    && !controls.contains(Control.OTHER)
                                    && !controls.contains(Control.DISABLED));
            return writes && !isInert && (setsCookie || hasHiddenValue);
        }
    }

    /**
     * Returns the actions of the forms that may need the visitor's session, as they are written in
     * the page. A form needs none if the page sets no cookie and the form has no hidden value. An
     * empty action stands for the page itself, and the result may include {@link
     * PageProblems#ESSENTIAL}.
     *
     * @param html the decoded body, with one character for each byte
     */
    static List<String> actions(Fields response, String html) {
        boolean setsCookie = response.contains("Set-Cookie");
        List<String> actions = actionsOfForms(html, setsCookie);
        if (setsCookie && (html.contains("hx-") || html.contains("-method="))) {
            SCRIPTED_WRITE
                    .matcher(html)
                    .results()
                    .limit(MAX_ACTIONS)
                    .forEach(found -> actions.add(found.group(1) == null ? "" : found.group(1)));
        }
        if (setsCookie
                && (SESSION_MARKUP.stream().anyMatch(html::contains)
                        || FETCH_METHOD.matcher(html).find())) {
            actions.add("");
        }
        if (actions.size() >= MAX_ACTIONS || repeatsSession(response, html)) {
            actions.add(PageProblems.ESSENTIAL);
        }
        return actions;
    }

    /** Returns whether a hidden field with this name is taken for a CSRF token. */
    static boolean isTokenField(String name) {
        return TOKEN_NAME.matcher(name).find();
    }

    /** Returns whether a cookie with this name is taken for a CSRF token. */
    static boolean isCsrfCookie(String name) {
        return CSRF_NAME.matcher(name).find();
    }

    private static List<String> actionsOfForms(String html, boolean setsCookie) {
        List<String> actions = new ArrayList<>();
        Matcher tag = TAG.matcher(html);
        Matcher attribute = ATTRIBUTE.matcher(html);
        var form = new Form(Map.of(), /* isElement= */ false);
        for (int at = 0; actions.size() < MAX_ACTIONS && tag.find(at); ) {
            Map<String, String> attributes = new HashMap<>();
            at = readAttributes(attribute.region(tag.end(), html.length()), attributes);
            String name = Tokens.lower(tag.group(1));
            if (name.endsWith("form")) {
                if (form.needsSession(setsCookie)) {
                    actions.add(form.action);
                }
                form = new Form(attributes, name.equals("form"));
            } else {
                form.add(name, attributes);
            }
        }
        if (form.needsSession(setsCookie)) {
            actions.add(form.action);
        }
        return actions;
    }

    /** Reads the attributes at the start of a matcher's region, and returns where they end. */
    private static int readAttributes(Matcher attribute, Map<String, String> into) {
        while (attribute.lookingAt()) {
            String value = attribute.group(2);
            into.putIfAbsent(
                    Tokens.lower(attribute.group(1)),
                    value == null ? "" : QUOTES.matcher(value).replaceAll("").strip());
            attribute.region(attribute.end(), attribute.regionEnd());
        }
        return attribute.regionStart();
    }

    /**
     * Returns whether a page repeats the value of its session cookie. Servlet containers put it
     * into every link, for example, so all readers of a copy would share one session. Unlike {@link
     * RandomValues}, this also covers the headers, and no setting can override it.
     */
    private static boolean repeatsSession(Fields response, String html) {
        Fields others = response.without(line -> line.isNamed("Set-Cookie"));
        return Cookies.setBy(response).stream()
                .filter(pair -> !isCsrfCookie(Cookies.name(pair)))
                .map(pair -> pair.substring(pair.indexOf('=') + 1))
                .filter(value ->
                        value.length() >= MIN_SESSION_CHARS && !value.matches("(/|%2F|http).*"))
                .limit(MAX_COOKIES)
                .anyMatch(value ->
                        html.contains(value)
                                || others.findName(line -> line.value().contains(value)) != null);
    }
}
