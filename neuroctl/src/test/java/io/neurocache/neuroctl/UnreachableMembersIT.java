package io.neurocache.neuroctl;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.cluster.client.FakeServer;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.neuroctl.command.Io;
import io.neurocache.neuroctl.status.HealthTest;
import io.neurocache.raft.ByteString;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that commands make no claims about members whose current state they do not know. */
@Tag("long")
class UnreachableMembersIT {
    private static final String CLOSED = "127.0.0.1:1";

    @TempDir Path folder;

    private final List<Reply.Member> members = new CopyOnWriteArrayList<>();
    private final Map<String, String> reports = new ConcurrentHashMap<>();
    private final Queue<Reply> recoveryPlans = new ConcurrentLinkedQueue<>();
    private FakeServer leader;

    @BeforeEach
    void start() throws IOException {
        leader = new FakeServer(request -> Optional.of(reply(request)));
    }

    @AfterEach
    void stop() throws IOException {
        leader.close();
    }

    private Reply reply(Request request) {
        return switch (request) {
            case ServerRequest.Members _ -> new Reply.Members(members);
            case ServerRequest.Status _ -> new Reply.Status(HealthTest.status(1, "leader"));
            case ServerRequest.PlanRecovery _ -> recoveryPlans.remove();
            case ServerRequest.Recover _ -> new Reply.Done();
            case KvRequest.Get get ->
                    new Reply.Found(ByteString.utf8(reports.getOrDefault(get.key().text(), "")), 1);
            default -> new Reply.Written(1);
        };
    }

    private void addMember(String raft, String edge, int configurationVersion) {
        int id = members.size() + 1;
        members.add(new Reply.Member(id, raft, edge, Reply.MemberKind.VOTER, false));
        reports.put("neurocache/config/nodes/" + id, configurationVersion + " ");
    }

    private String run(int exitCode, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Neuroctl neuroctl =
                TestNeuroctl.create(
                        InputStream.nullInputStream(),
                        out,
                        new PrintStream(out, true, UTF_8),
                        Io.Terminals.NONE,
                        Map.of("XDG_CONFIG_HOME", folder.toString()));
        int actual =
                neuroctl.run(
                        List.of((command + " --endpoints " + leader.endpoint()).split(" ", -1)));
        assertThat(actual).as(() -> out.toString(UTF_8)).isEqualTo(exitCode);
        return out.toString(UTF_8).replaceAll(" +", " ");
    }

    @Test
    void aKnownFailureOutweighsAnUncheckedNode() {
        addMember(leader.endpoint().toString(), CLOSED, 1);
        addMember(CLOSED, "", 1);
        assertThat(run(7, "status --check")).contains("Degraded: n2 unreachable");
    }

    @Test
    void theConfigurationOfAnUnreachableNodeIsUnknown() {
        addMember(leader.endpoint().toString(), "", 3);
        addMember(CLOSED, "", 3);
        assertThat(run(7, "doctor"))
                .contains("ok n1 configuration version 3\n")
                .contains("warn n2 configuration not confirmed; last reported version 3\n");
    }

    @Test
    void anOlderConfigurationIsAWarning() {
        addMember(leader.endpoint().toString(), "", 9);
        addMember(CLOSED, "", 10);
        assertThat(run(7, "doctor"))
                .contains("warn n1 configuration version 9; another node has version 10\n");
    }

    @Test
    void theDoctorDoesNotGuessVersions() {
        addMember(CLOSED, "", 1);
        assertThat(run(7, "doctor").lines()).noneMatch(line -> line.startsWith("ok"));
    }

    /** Queues one recovery plan for each argument. In all of them, n1 survives n2. */
    private void planRecoveries(boolean... mayLackPurges) {
        addMember("", "", 1);
        addMember(CLOSED, "", 1);
        for (boolean each : mayLackPurges) {
            recoveryPlans.add(
                    new Reply.RecoveryPlan(
                            List.of(members.getFirst()), List.of(members.getLast()), each));
        }
    }

    @Test
    void recoveryEmptiesTheCachesIfTheLeaseExpiresDuringTheCommand() {
        planRecoveries(false, true, true);

        assertThat(run(0, "cluster recover --yes")).contains("the caches were emptied");
        assertThat(leader.requests())
                .anyMatch(request ->
                        request instanceof ServerRequest.Recover sent && !sent.keepCaches());
    }

    @Test
    void recoveryChangesNothingIfItsPlanKeepsChanging() {
        planRecoveries(false, true, false, true);

        assertThat(run(4, "cluster recover --yes")).contains("no changes were made");
        assertThat(leader.requests()).noneMatch(ServerRequest.Recover.class::isInstance);
    }

    @Test
    void finalizeDoesNotGuessTheVersion() {
        addMember(CLOSED, "", 1);
        assertThat(run(4, "cluster finalize")).contains("no node is reachable");
        assertThat(leader.requests()).noneMatch(ServerRequest.Finalize.class::isInstance);
    }
}
