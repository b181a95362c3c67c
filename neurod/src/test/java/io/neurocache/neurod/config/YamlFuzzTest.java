package io.neurocache.neurod.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.neurocache.neurod.docs.MarkdownFiles;
import io.neurocache.raft.Configuration;
import io.neurocache.testing.ParserLimits;
import io.neurocache.testing.ScratchFiles;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.provider.MethodSource;
import org.yaml.snakeyaml.DumperOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Fuzzes the readers of origins.yaml and nodes.yaml, and the editor of sites. A running node reads
 * what an operator uploads, so every mistake must become an error that says where it is.
 *
 * <p>An input is a file, which is given to both readers. It is read as the configuration of the
 * cluster, so that it cannot name the files or the environment of the machine that runs the test.
 */
@org.junit.jupiter.api.Tag("long")
final class YamlFuzzTest {
    /**
     * The one line that names a preset stands for dozens of rules, which take megabytes to check.
     */
    private static final ParserLimits LIMITS = new ParserLimits(8 << 20, 200_000);

    private static final String NEW_HOST = "added.example.com";

    @TempDir static Path directory;

    static List<Named<byte[]>> documentedExamples() throws IOException {
        List<Named<byte[]>> examples = new ArrayList<>();
        for (String page :
                List.of(
                        "docs/reference/settings.md",
                        "docs/reference/neurod.md",
                        "docs/guides/sites.md")) {
            for (List<String> lines :
                    MarkdownFiles.blocks(MarkdownFiles.PROJECT.resolve(page), "yaml")) {
                examples.add(named(page, (String.join("\n", lines) + "\n").getBytes(UTF_8)));
            }
        }
        return examples;
    }

    @MethodSource("documentedExamples")
    @FuzzTest
    void fuzz(byte[] input) throws Exception {
        String text = new String(input, UTF_8);
        Path file = ScratchFiles.replace(directory.resolve("nodes.yaml"), input);
        AtomicReference<@Nullable Origins> parsed = new AtomicReference<>();
        LIMITS.check(
                input.length,
                () -> {
                    checkNodes(file);
                    parsed.set(parse(text));
                });
        Origins origins = parsed.get();
        if (origins != null) {
            assertThat(origins.warnings())
                    .allMatch(line -> line.startsWith(OriginsFile.SHARED + ":"));
            // Whatever a node has started with, it can reload.
            origins.checkAgainst(origins);
            checkSameMeaning(reformatted(text), origins);
            checkEditor(text, origins);
        }
    }

    private static void checkNodes(Path file) {
        ConfigErrors errors = new ConfigErrors();
        Nodes nodes = NodesFile.read(file, errors);
        if (isAccepted(errors, file)) {
            assertThat(nodes.list()).extracting(Nodes.Member::id).doesNotHaveDuplicates();
            assertThat(nodes.list()).extracting(Nodes.Member::raft).doesNotHaveDuplicates();
            assertThat(nodes.list())
                    .filteredOn(node -> node.role() == Nodes.Role.VOTER)
                    .hasSizeLessThanOrEqualTo(Configuration.MAX_VOTERS);
        }
    }

    /**
     * The editor changes the text and not the tree. Its callers reject an invalid result, but they
     * would not notice a valid one in which other sites have changed.
     */
    private static void checkEditor(String text, Origins before) {
        if (before.routes().sites().hosts().contains(NEW_HOST)) {
            return;
        }
        SiteEditor added;
        try {
            added = new SiteEditor(text).add(NEW_HOST, "http://localhost:3000");
        } catch (IllegalArgumentException e) {
            assertThat(e.getMessage()).containsAnyOf("origins.yaml", NEW_HOST);
            return;
        }
        Origins after = parse(added.text());
        if (after != null) {
            assertThat(after.routes().sites().hosts())
                    .as("%s", added.text())
                    .contains(NEW_HOST)
                    .containsAll(before.routes().sites().hosts());
            Origins restored = parse(added.remove(NEW_HOST).text());
            if (restored != null) {
                assertThat(rules(restored)).as("%s", added.text()).isEqualTo(rules(before));
            }
        }
    }

    /**
     * Omits the listeners, because adding the first site creates default listeners that are not
     * removed with it.
     */
    private static List<String> rules(Origins origins) {
        return origins.describe().stream().skip(origins.listeners().size()).toList();
    }

    private static void checkSameMeaning(String text, Origins expected) {
        Optional<Origins> parsed = Optional.ofNullable(parse(text));
        assertThat(parsed.map(Origins::describe)).as("%s", text).contains(expected.describe());
        assertThat(RuleFlaw.added(expected.flaws(), parsed.orElseThrow().flaws()))
                .as("%s", text)
                .isEmpty();
    }

    /** Returns the same tree in SnakeYAML's flow style, with every value in quotes. */
    private static String reformatted(String text) {
        Yaml yaml = new Yaml();
        StringWriter out = new StringWriter();
        yaml.serialize(inFlowStyle(yaml.compose(new StringReader(text))), out);
        return out.toString();
    }

    private static Node inFlowStyle(Node node) {
        return switch (node) {
            case MappingNode mapping ->
                    new MappingNode(
                            Tag.MAP,
                            mapping.getValue().stream()
                                    .map(each ->
                                            new NodeTuple(
                                                    inFlowStyle(each.getKeyNode()),
                                                    inFlowStyle(each.getValueNode())))
                                    .toList(),
                            DumperOptions.FlowStyle.FLOW);
            case SequenceNode list ->
                    new SequenceNode(
                            Tag.SEQ,
                            list.getValue().stream().map(YamlFuzzTest::inFlowStyle).toList(),
                            DumperOptions.FlowStyle.FLOW);
            default ->
                    new ScalarNode(
                            Tag.STR,
                            ((ScalarNode) node).getValue(),
                            null,
                            null,
                            DumperOptions.ScalarStyle.DOUBLE_QUOTED);
        };
    }

    private static @Nullable Origins parse(String text) {
        ConfigErrors errors = ConfigErrors.forUse();
        Origins origins =
                OriginsFile.parseShared(text, new SharedFiles(List.of(directory)), errors);
        return isAccepted(errors, OriginsFile.SHARED) ? origins : null;
    }

    private static boolean isAccepted(ConfigErrors errors, Path file) {
        try {
            errors.throwIfAny();
            return true;
        } catch (ConfigException e) {
            assertThat(e.errors())
                    .allMatch(error ->
                            error.startsWith(file + ":") || error.endsWith(" more errors"));
            return false;
        }
    }
}
