package io.neurocache.neurod.config;

import io.neurocache.edge.address.HostPort;
import io.neurocache.edge.config.Limit;
import io.neurocache.raft.Configuration;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.SequenceNode;

/**
 * Parses nodes.yaml. The long form is a list under {@code nodes:}. The short form maps ids to Raft
 * addresses, {@code id: host:port}, under {@code nodes:} or as the whole file.
 */
public final class NodesFile {
    private static final List<String> FILE_KEYS = List.of("nodes", "limits", "timing");
    private static final List<String> NODE_KEYS = List.of("id", "raft", "edge", "role");
    private static final int MAX_NODES = Configuration.MAX_MEMBERS;

    private final String name;
    private final ConfigErrors configErrors;
    private final List<Nodes.Member> members = new ArrayList<>();
    private final Map<Integer, Integer> lineOfId = new HashMap<>();
    private final Map<HostPort, Integer> lineOfAddress = new HashMap<>();

    private NodesFile(String name, ConfigErrors configErrors) {
        this.name = name;
        this.configErrors = configErrors;
    }

    /** Reads the file. Returns its valid parts and adds the errors of the others. */
    static Nodes read(Path file, ConfigErrors configErrors) {
        int before = configErrors.count();
        NodesFile reader = new NodesFile(file.toString(), configErrors);
        @Nullable Node root = YamlFile.read(file, configErrors);
        if (root == null) {
            if (configErrors.count() == before) {
                configErrors.add(
                        reader.name, "file is empty; expected \"nodes:\" and a list of nodes");
            }
            return Nodes.NONE;
        }
        return reader.nodes(root);
    }

    private Nodes nodes(Node root) {
        Map<Limit, Long> limits = new EnumMap<>(Limit.class);
        if (isShortForm(root)) {
            readShortForm(root);
            return new Nodes(members, limits, Timing.DEFAULT);
        }
        YamlMapping mapping = YamlMapping.of(name, configErrors, root, "the file", FILE_KEYS);
        if (mapping == null) {
            return Nodes.NONE;
        }
        mapping.require("nodes");
        readNodes(mapping);
        readLimits(mapping, limits);
        return new Nodes(members, limits, Timing.read(mapping));
    }

    private static boolean isShortForm(Node root) {
        return root instanceof MappingNode mapping
                && !mapping.getValue().isEmpty()
                && mapping.getValue().stream()
                        .allMatch(
                                t -> YamlMapping.describe(t.getKeyNode()).startsWith("the number"));
    }

    private void readNodes(YamlMapping mapping) {
        Node node = mapping.node("nodes");
        if (node instanceof SequenceNode sequence) {
            sequence.getValue().forEach(this::readNode);
        } else if (node instanceof MappingNode) {
            readShortForm(node);
        } else if (node != null) {
            mapping.addAtValue(
                    "nodes", "nodes must be a list of nodes, not " + YamlMapping.describe(node));
            return;
        }
        if (node != null && members.isEmpty() && configErrors.count() == 0) {
            mapping.addAtValue("nodes", "nodes must contain at least one node");
        }
        boolean onlyLearns =
                members.stream().anyMatch(each -> each.role() == Nodes.Role.LEARNER)
                        && members.stream().noneMatch(each -> each.role() == Nodes.Role.VOTER);
        if (onlyLearns && configErrors.count() == 0) {
            mapping.addAtValue("nodes", "at least one node must be a voter");
        }
        if (members.size() > MAX_NODES) {
            mapping.addAtValue("nodes", "nodes must contain at most " + MAX_NODES + " nodes");
        }
    }

    private void readShortForm(Node node) {
        YamlMapping mapping = YamlMapping.of(name, configErrors, node, "nodes", List.of());
        if (mapping == null) {
            return;
        }
        for (String key : mapping.names()) {
            int before = configErrors.count();
            int id = 0;
            try {
                id = Nodes.parseId(key);
            } catch (IllegalArgumentException e) {
                mapping.addAtKey(key, ConfigErrors.quoted(key) + ": " + e.getMessage());
            }
            HostPort raft = mapping.string(key, NodesFile::address);
            if (configErrors.count() == before && raft != null) {
                add(mapping, key, key, new Nodes.Member(id, raft, null, Nodes.Role.VOTER));
            }
        }
    }

    private void readNode(Node node) {
        int before = configErrors.count();
        YamlMapping mapping = YamlMapping.of(name, configErrors, node, "a node", NODE_KEYS);
        if (mapping == null) {
            return;
        }
        mapping.require("id");
        mapping.require("raft");
        Integer id = mapping.scalar("id", Nodes::parseId);
        HostPort raft = mapping.string("raft", NodesFile::address);
        HostPort edge = mapping.string("edge", NodesFile::address);
        Nodes.Role configured = mapping.string("role", Nodes.Role::parse);
        Nodes.Role role = configured == null ? Nodes.Role.VOTER : configured;
        if (configErrors.count() == before && id != null && raft != null) {
            add(mapping, "id", "raft", new Nodes.Member(id, raft, edge, role));
        }
    }

    private void add(YamlMapping mapping, String idKey, String raftKey, Nodes.Member member) {
        int line = mapping.line(idKey);
        @Nullable Integer firstId = lineOfId.putIfAbsent(member.id(), line);
        if (firstId != null) {
            mapping.addAtValue(
                    idKey, "duplicate id " + member.id() + ", first used in line " + firstId);
        }
        addAddress(mapping, raftKey, member.raft());
        if (member.edge() != null) {
            addAddress(mapping, "edge", member.edge());
        }
        members.add(member);
    }

    private void addAddress(YamlMapping mapping, String key, HostPort address) {
        @Nullable Integer first = lineOfAddress.putIfAbsent(address, mapping.line(key));
        if (first != null) {
            mapping.addAtValue(
                    key, "duplicate address " + address + ", first used in line " + first);
        }
    }

    private void readLimits(YamlMapping file, Map<Limit, Long> limits) {
        Node node = file.node("limits");
        if (node == null) {
            return;
        }
        YamlMapping mapping = YamlMapping.of(name, configErrors, node, "limits", LimitValues.KEYS);
        if (mapping == null) {
            return;
        }
        for (Limit limit : Limit.values()) {
            Long value = mapping.scalar(limit.key(), text -> LimitValues.parse(limit, text));
            if (value != null) {
                limits.put(limit, value);
            }
        }
    }

    /** Parses an address that other nodes connect to, so its port must be fixed. */
    private static HostPort address(String text) {
        HostPort address = HostPort.parse(text);
        if (address.port() == 0) {
            throw new IllegalArgumentException(
                    "port 0 is not allowed; other nodes connect to this address");
        }
        return address;
    }
}
