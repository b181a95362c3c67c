package io.neurocache.edge.cache.inspection;

import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.model.insight.PageProblems;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the forms of an HTML page that write, which may fail if its visitor gets a copy without the
 * page's cookies.
 *
 * <p>This is deliberately not an HTML parser. It also finds the forms in templates and in the
 * strings of scripts, because a form that is found by mistake costs only a hit, whereas one that is
 * missed breaks. It takes time in proportion to the length of the page.
 */
final class FormFinder {
    private static final int MAX_ACTIONS = 1024;

    private static final Pattern TAG =
            Pattern.compile("(?i)<(/form|form|input|button|textarea)(?![\\w-])");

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

    private FormFinder() {}

    /** What is known about a form, or about the controls between two forms. */
    private static final class Form {
        private String action;
        private final boolean isElement;
        private boolean writes;

        Form(Map<String, String> attributes, boolean isElement) {
            this.isElement = isElement;
            action = attributes.getOrDefault("action", attributes.getOrDefault("hx-post", ""));
            writes = "post".equalsIgnoreCase(attributes.get("method"));
        }

        void add(String tag, Map<String, String> control) {
            String type = Tokens.lower(control.getOrDefault("type", tag));
            if (type.equals("password")) {
                action = PageProblems.ESSENTIAL;
            }
            // A form that a script submits has no method, so its fields have to show its purpose.
            writes |=
                    type.equals("password")
                            || "post".equalsIgnoreCase(control.get("formmethod"))
                            || (isElement && Set.of("email", "file", "textarea").contains(type));
        }
    }

    /**
     * Returns the actions of the forms that write, as they are written in the page. An empty action
     * stands for the page itself, and {@link PageProblems#ESSENTIAL} for a form with a password.
     *
     * @param html the decoded body, with one character for each byte
     */
    static List<String> actions(String html) {
        List<String> actions = actionsOfForms(html);
        if (html.contains("hx-") || html.contains("-method=")) {
            SCRIPTED_WRITE
                    .matcher(html)
                    .results()
                    .limit(MAX_ACTIONS)
                    .forEach(found -> actions.add(found.group(1) == null ? "" : found.group(1)));
        }
        if (SESSION_MARKUP.stream().anyMatch(html::contains) || FETCH_METHOD.matcher(html).find()) {
            actions.add("");
        }
        if (actions.size() >= MAX_ACTIONS) {
            actions.add(PageProblems.ESSENTIAL);
        }
        return actions;
    }

    private static List<String> actionsOfForms(String html) {
        List<String> actions = new ArrayList<>();
        Matcher tag = TAG.matcher(html);
        Matcher attribute = ATTRIBUTE.matcher(html);
        var form = new Form(Map.of(), /* isElement= */ false);
        for (int at = 0; actions.size() < MAX_ACTIONS && tag.find(at); ) {
            Map<String, String> attributes = new HashMap<>();
            at = readAttributes(attribute.region(tag.end(), html.length()), attributes);
            String name = Tokens.lower(tag.group(1));
            if (name.endsWith("form")) {
                if (form.writes) {
                    actions.add(form.action);
                }
                form = new Form(attributes, name.equals("form"));
            } else {
                form.add(name, attributes);
            }
        }
        if (form.writes) {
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
}
