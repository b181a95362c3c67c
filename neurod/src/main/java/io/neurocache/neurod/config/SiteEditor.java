package io.neurocache.neurod.config;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.yaml.snakeyaml.DumperOptions.FlowStyle;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.nodes.CollectionNode;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Adds and removes sites in the text of an origins.yaml. It inserts and cuts at the positions that
 * the parser reports, so comments and layout stay. The caller validates the result.
 *
 * <p>Methods throw {@link IllegalArgumentException} with a message for the operator.
 */
public record SiteEditor(String text) {
    private static final String SITES = "sites";

    /** Returns the text with another site, in the form that the other sites have. */
    public SiteEditor add(String host, String origin) {
        String name = host.matches("\\p{Alpha}[\\w-]*\\.[\\w.-]+") ? host : quoted(host);
        String entry = name + ": " + quoted(origin);
        if (text.lines().allMatch(line -> line.isBlank() || line.strip().startsWith("#"))) {
            return new SiteEditor((text.stripTrailing() + "\nsites:\n  " + entry).strip() + "\n");
        }
        MappingNode root = root();
        Node sites = value(root, SITES).orElse(null);
        if (sites instanceof SequenceNode list) {
            String site = "{ hosts: " + name + ", origin: " + quoted(origin) + " }";
            return insert(list, isFlow(list) ? site : "- " + site);
        }
        if (sites instanceof MappingNode mapping) {
            return insert(mapping, entry);
        }
        String below = "sites:\n" + " ".repeat(root.getStartMark().getColumn() + 2) + entry;
        return insert(root, isFlow(root) ? "sites: { " + entry + " }" : below);
    }

    /** Returns the text with an ACME account, unless it has one for this address. */
    public SiteEditor withAcme(String email) {
        Optional<Node> acme = value(root(), "acme").map(node -> value(node, "email").orElse(node));
        if (acme.isPresent() && !scalars(acme.get()).equals(List.of(email))) {
            throw new IllegalArgumentException("acme has another address; leave out --acme");
        }
        return acme.isPresent() ? this : insert(root(), "acme: " + quoted(email));
    }

    /** Returns the text without the site that has this host and no other. */
    public SiteEditor remove(String host) {
        Node sites = text.isBlank() ? null : value(root(), SITES).orElse(null);
        if (sites instanceof MappingNode mapping) {
            for (NodeTuple site : mapping.getValue()) {
                if (scalars(site.getKeyNode()).equals(List.of(host))) {
                    return cut(mapping, site.getKeyNode(), site.getValueNode());
                }
            }
        } else if (sites instanceof SequenceNode list) {
            for (Node site : list.getValue()) {
                if (value(site, "hosts")
                        .map(SiteEditor::scalars)
                        .equals(Optional.of(List.of(host)))) {
                    return cut(list, site, site);
                }
            }
        }
        throw new IllegalArgumentException("no site has " + host + " as its only host");
    }

    private MappingNode root() {
        if (YamlFile.parse(OriginsFile.SHARED, text, "", new ConfigErrors())
                instanceof MappingNode root) {
            return root;
        }
        throw new IllegalArgumentException("the current origins.yaml is not valid");
    }

    private SiteEditor insert(CollectionNode<?> into, String entry) {
        if (isFlow(into)) {
            int at = index(into.getStartMark()) + 1;
            return replace(at, at, " " + entry + (into.getValue().isEmpty() ? " " : ","));
        }
        int at = lineEnd(end(into));
        return replace(at, at, "\n" + " ".repeat(into.getStartMark().getColumn()) + entry);
    }

    /** Removes the entry that begins with one node and ends with another. */
    private SiteEditor cut(CollectionNode<?> from, Node first, Node last) {
        int start = index(first.getStartMark());
        if (isFlow(from)) {
            String rest = text.substring(end(last)).replaceFirst("^\\s*,? *", "");
            return new SiteEditor(text.substring(0, start) + rest);
        }
        boolean isList = from instanceof SequenceNode;
        int line = text.lastIndexOf('\n', isList ? text.lastIndexOf('-', start - 1) : start);
        // Without entries, the key would have no value.
        String empty = "\n" + " ".repeat(from.getStartMark().getColumn() + (isList ? 2 : 0)) + "{}";
        return replace(line, lineEnd(end(last)), from.getValue().size() == 1 ? empty : "");
    }

    /** Returns where a node's last value ends. The mark of a block is after the next comments. */
    private int end(Node node) {
        return switch (node) {
            case MappingNode block when !isFlow(block) ->
                    end(block.getValue().getLast().getValueNode());
            case SequenceNode block when !isFlow(block) -> end(block.getValue().getLast());
            default -> text.substring(0, index(node.getEndMark())).stripTrailing().length();
        };
    }

    private int lineEnd(int from) {
        return (text + "\n").indexOf('\n', from);
    }

    private int index(Mark mark) {
        return text.offsetByCodePoints(0, mark.getIndex());
    }

    private SiteEditor replace(int from, int to, String replacement) {
        return new SiteEditor(text.substring(0, from) + replacement + text.substring(to));
    }

    private static boolean isFlow(CollectionNode<?> node) {
        return node.getFlowStyle() == FlowStyle.FLOW;
    }

    private static Optional<Node> value(Node node, String key) {
        List<NodeTuple> entries = node instanceof MappingNode map ? map.getValue() : List.of();
        return entries.stream()
                .filter(entry -> scalars(entry.getKeyNode()).equals(List.of(key)))
                .map(NodeTuple::getValueNode)
                .findFirst();
    }

    private static List<String> scalars(Node node) {
        Stream<Node> all =
                node instanceof SequenceNode list ? list.getValue().stream() : Stream.of(node);
        return all.map(each -> each instanceof ScalarNode scalar ? scalar.getValue() : "").toList();
    }

    private static String quoted(String value) {
        if (!value.matches("[!-~&&[^\"\\\\]]+")) {
            throw new IllegalArgumentException(
                    "\"" + value + "\" is empty, or has a character that is not allowed");
        }
        return '"' + value + '"';
    }
}
