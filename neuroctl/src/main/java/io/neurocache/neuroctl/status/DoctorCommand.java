package io.neurocache.neuroctl.status;

import com.fasterxml.jackson.annotation.JsonValue;
import io.neurocache.cluster.admin.AdminReply;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.neuroctl.command.Action;
import io.neurocache.neuroctl.command.CommandException;
import io.neurocache.neuroctl.command.EdgeClient;
import io.neurocache.neuroctl.command.ExitCode;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.command.Json;
import io.neurocache.raft.ByteString;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/**
 * The {@code doctor} command, which checks every node for common setup problems and suggests a fix
 * for each. It can also write a {@link SupportBundle}.
 */
@Command(
        name = "doctor",
        header = "Check each node's ports, clock, disk, memory, certificates and version.",
        customSynopsis = "[--bundle FILE [--profile]]",
        footer = {
            "neuroctl doctor",
            "neuroctl doctor --bundle support.zip",
            "neuroctl doctor --bundle support.zip --profile",
            "neuroctl doctor --json"
        })
public final class DoctorCommand implements Action {
    private static final int UDP_TIMEOUT_MILLIS = 1000;
    private static final int QUIC_BYTES = 1200;
    private static final double MAX_SKEW_MILLIS = 1000;
    private static final double MIN_FILES = 25_000;
    private static final double MIN_DISK_BYTES = 1L << 30;
    private static final double MIN_MEMORY_BYTES = 128 << 20;
    private static final double MIN_CERTIFICATE_SECONDS = 3 * 86_400;

    @Option(
            names = "--bundle",
            paramLabel = "FILE",
            description =
                    "Write metrics, logs and other diagnostics to a zip file. Secrets are"
                            + " excluded.")
    @Nullable Path bundle;

    @Option(
            names = "--profile",
            description =
                    "Add a 10-second Java Flight Recorder profile of each node to the bundle.")
    boolean hasProfiles;

    private final List<Check> checks = new ArrayList<>();

    /** The kinds of checks, each with the hint to show if the check fails. */
    private enum Topic {
        MEMBERS("run neuroctl status to see the state of each node"),
        VERSIONS("upgrade the nodes that are running the older version"),
        FORMATS(
                "the cluster version is raised one day after the last node is upgraded; to raise it"
                        + " now, run neuroctl cluster finalize"),
        RAFT_PORT("start neurod on that node and open the TCP port in its firewall"),
        HTTP_PORT("run neuroctl logs --level warn for details"),
        UDP_PORT("open the UDP port in the firewall, or start the nodes with --peer-transport tcp"),
        CLOCK("synchronize the clocks, for example with chrony"),
        OPEN_FILES("set LimitNOFILE=65536 in the systemd unit, or raise the limit with ulimit -n"),
        FREE_DISK("free up disk space, because a node cannot write its log to a full disk"),
        FREE_MEMORY(
                "use a smaller --slab-size, because cached objects that do not fit in memory must"
                        + " be read from disk"),
        CERTIFICATE(
                "renew the certificate; if automatic renewal failed, run neuroctl logs --level warn"
                        + " to see why"),
        CONFIGURATION("fix the configuration and distribute it with neuroctl config apply");

        final String hint;

        Topic(String hint) {
            this.hint = hint;
        }
    }

    /** The outcome of a check. Only {@code FAIL} causes a nonzero exit code. */
    private enum Result {
        OK,
        WARN,
        FAIL;

        @JsonValue
        String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * The result of one check.
     *
     * @param subject the node that was checked, such as "n1", or "cluster"
     * @param hint how to fix the problem, or an empty string if the check passed
     */
    private record Check(String subject, String check, Result result, String detail, String hint) {
        String text() {
            String line = "%-5s %-8s %-14s %s%n".formatted(result.text(), subject, check, detail);
            return result == Result.OK ? line : line + "      hint: " + hint + "\n";
        }
    }

    /**
     * A node's last report about its configuration, which stays in the store while the node is
     * down.
     *
     * @param version the version that the node tried to activate, or 0 if it uses its own file
     * @param problem why the version is not fully active, or an empty string
     */
    private record ConfigReport(long version, String problem) {
        private static final Pattern FORMAT = Pattern.compile("(?s)(\\d{1,18})(.*)");

        static Optional<ConfigReport> parse(String stored) {
            Matcher parts = FORMAT.matcher(stored);
            return parts.matches()
                    ? Optional.of(
                            new ConfigReport(
                                    Long.parseLong(parts.group(1)), parts.group(2).strip()))
                    : Optional.empty();
        }

        String text() {
            return "version " + version + (problem.isEmpty() ? "" : ": " + problem);
        }
    }

    @Override
    public void run(Io io) throws IOException {
        if (hasProfiles && bundle == null) {
            throw CommandException.usage("--profile requires --bundle FILE");
        }
        List<Reply.Member> members = io.client().members();
        Health health = Health.query(io);
        cluster(health);
        Map<String, ConfigReport> reports = configReports(members, io);
        for (Reply.Member member : members) {
            node(member, health, io);
            configuration("n" + member.id(), reports, health);
        }
        String report = checks.stream().map(Check::text).collect(Collectors.joining());
        io.data(Map.of("checks", checks), report.lines().toList());
        if (bundle != null) {
            new SupportBundle(members, hasProfiles, io).write(bundle, report);
        }
        if (checks.stream().anyMatch(each -> each.result() == Result.FAIL)) {
            throw CommandException.silent(ExitCode.UNHEALTHY);
        }
    }

    private void add(String subject, Topic topic, boolean isOk, String detail) {
        String name = topic.name().toLowerCase(Locale.ROOT).replace('_', ' ');
        boolean isVital = topic == Topic.MEMBERS || topic == Topic.RAFT_PORT;
        Result result = isOk ? Result.OK : isVital ? Result.FAIL : Result.WARN;
        add(subject, name, result, detail, isOk ? "" : topic.hint);
    }

    private void add(String subject, String name, Result result, String detail, String hint) {
        checks.add(new Check(subject, name, result, detail, hint));
    }

    private void cluster(Health health) {
        add("cluster", Topic.MEMBERS, health.areMembersHealthy(), health.membersSummary());
        for (EdgeMetrics.Problem problem : health.problems()) {
            Result severity = problem.isError() ? Result.FAIL : Result.WARN;
            add("cluster", "problem", severity, problem.message(), problem.hint());
        }
        if (health.reachable() > 0) {
            versions(health);
        }
    }

    private void versions(Health health) {
        Map<String, String> builds = new TreeMap<>();
        for (Health.Node node : health.nodes()) {
            node.status()
                    .ifPresent(status ->
                            builds.merge(status.version(), node.name(), (a, b) -> a + " " + b));
        }
        var shown = builds.keySet().stream().map(build -> build + " on " + builds.get(build));
        add("cluster", Topic.VERSIONS, builds.size() < 2, String.join(", ", shown.toList()));
        int version = health.highest(NodeStatus::clusterVersion);
        boolean isFinal = version == health.highest(NodeStatus::maxClusterVersion);
        add("cluster", Topic.FORMATS, isFinal, "cluster version " + version);
    }

    private void node(Reply.Member member, Health health, Io io) throws IOException {
        String name = "n" + member.id();
        Optional<Health.Node> raft =
                health.nodes().stream().filter(node -> node.name().equals(name)).findFirst();
        boolean isUp = raft.isPresent() && raft.get().status().isPresent();
        String error = isUp ? "" : ": " + raft.map(Health.Node::error).orElse("unknown");
        add(name, Topic.RAFT_PORT, isUp, member.raft() + error);
        if (!member.edge().isEmpty()) {
            edge(name, EdgeClient.of(member, io));
        }
    }

    private void edge(String name, EdgeClient edge) throws IOException {
        String address = edge.address();
        try {
            JsonNode health = Json.parse(edge.get("/health").require(200, 503).text());
            boolean isOk = health.path("status").asString("").equals("ok");
            String reason = isOk ? "" : ": " + health.path("reason").asString("");
            add(name, Topic.HTTP_PORT, isOk, address + reason);
        } catch (CommandException e) {
            String hint = Topic.RAFT_PORT.hint;
            add(name, "http port", Result.FAIL, String.valueOf(e.getMessage()), hint);
            return;
        }
        boolean needsUdp = true;
        try {
            needsUdp = !"tcp".equals(host(name, edge).peerTransport());
        } catch (CommandException e) {
            add(name, "host", Result.WARN, String.valueOf(e.getMessage()), e.hint());
        }
        if (needsUdp) {
            add(name, Topic.UDP_PORT, speaksQuic(Endpoint.parse(address)), address);
        }
    }

    /** Checks a node's host, and returns the node's description of it. */
    private AdminReply.Host host(String name, EdgeClient edge) throws IOException {
        long before = System.currentTimeMillis();
        AdminReply.Host host = edge.json("/admin/host", AdminReply.Host.class);
        long after = System.currentTimeMillis();
        double skew = host.timeMs() - (before + after) / 2.0;
        // Allow for half the round-trip time, because the node could have read its clock at any
        // point during the request.
        boolean isInTime = Math.abs(skew) - (after - before) / 2.0 < MAX_SKEW_MILLIS;
        add(name, Topic.CLOCK, isInTime, "%+.0f ms relative to this host".formatted(skew));

        Long files = host.maxFiles();
        if (files != null) {
            add(name, Topic.OPEN_FILES, files >= MIN_FILES, files.toString());
        }
        freeBytes(name, Topic.FREE_DISK, host.diskFreeBytes(), MIN_DISK_BYTES);
        freeBytes(name, Topic.FREE_MEMORY, host.memoryAvailableBytes(), MIN_MEMORY_BYTES);
        for (Map.Entry<String, JsonNode> site :
                edge.metrics().at("/tls/certificate_left_s").properties()) {
            double seconds = site.getValue().asDouble(0);
            String left = "%s: %.0f days left".formatted(site.getKey(), seconds / 86_400);
            add(name, Topic.CERTIFICATE, seconds > MIN_CERTIFICATE_SECONDS, left);
        }
        return host;
    }

    private void freeBytes(String node, Topic topic, @Nullable Long bytes, double min) {
        if (bytes != null) {
            add(node, topic, bytes >= min, (bytes >> 20) + " MiB");
        }
    }

    /**
     * Reads the members' last reports about the cluster-wide origins.yaml, keyed by member name.
     */
    private static Map<String, ConfigReport> configReports(List<Reply.Member> members, Io io)
            throws IOException {
        Map<String, ConfigReport> reports = new TreeMap<>();
        for (Reply.Member member : members) {
            ByteString key = ByteString.utf8("neurocache/config/nodes/" + member.id());
            io.client()
                    .get(key, Consistency.STALE)
                    .flatMap(found -> ConfigReport.parse(found.value().text()))
                    .ifPresent(report -> reports.put("n" + member.id(), report));
        }
        return reports;
    }

    /**
     * Checks whether a node uses the latest cluster-wide origins.yaml. The nodes' reports are
     * compared with each other, because reading the current version from the store would require
     * the admin scope.
     */
    private void configuration(String name, Map<String, ConfigReport> reports, Health health) {
        ConfigReport report = reports.get(name);
        if (report == null) {
            return;
        }
        long latest = reports.values().stream().mapToLong(ConfigReport::version).max().orElse(0);
        if (!health.isUpToDate(name)) {
            String detail = "not confirmed; last reported " + report.text();
            add(name, "configuration", Result.WARN, detail, Topic.MEMBERS.hint);
        } else if (report.version() < latest) {
            String detail = report.text() + "; another node has version " + latest;
            String hint =
                    "check whether the node uses its own --origins file, and run neuroctl logs"
                            + " --level warn";
            add(name, "configuration", Result.WARN, detail, hint);
        } else {
            add(name, Topic.CONFIGURATION, report.problem().isEmpty(), report.text());
        }
    }

    /**
     * Returns whether a UDP port speaks QUIC. The probe uses an unsupported version, which makes a
     * QUIC server respond with a Version Negotiation packet (RFC 9000 §6).
     */
    private static boolean speaksQuic(Endpoint edge) throws IOException {
        byte[] packet = new byte[QUIC_BYTES];
        packet[0] = (byte) 0xc0; // The packet has a long header.
        packet[1] = packet[2] = packet[3] = packet[4] = 0x1a; // This version forces negotiation.
        packet[5] = 8; // The destination connection ID consists of eight zero bytes.
        try (DatagramSocket socket = new DatagramSocket()) {
            socket.setSoTimeout(UDP_TIMEOUT_MILLIS);
            socket.connect(new InetSocketAddress(edge.host(), edge.port()));
            socket.send(new DatagramPacket(packet, packet.length));
            socket.receive(new DatagramPacket(new byte[QUIC_BYTES], QUIC_BYTES));
            return true;
        } catch (SocketTimeoutException | SocketException _) {
            return false;
        }
    }
}
