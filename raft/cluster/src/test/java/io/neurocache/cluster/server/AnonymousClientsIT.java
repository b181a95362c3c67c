package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.auth.PortSecurity;
import io.neurocache.raft.auth.SharedSecret;
import io.neurocache.raft.wire.ErrorCode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a port that accepts plaintext clients in addition to members and operators. */
@Tag("long")
class AnonymousClientsIT {
    private static final SharedSecret SECRET = SharedSecret.of(List.of("s".repeat(32)));

    @TempDir static Path folder;
    private static Servers servers;

    @BeforeAll
    static void start() throws IOException {
        servers = new Servers(folder, 2);
        PortSecurity security = PortSecurity.ofNode(SECRET).admittingAnonymous();
        servers.configure(config -> Configs.withSecurity(config, security));
        servers.start(1);
        servers.start(2);
        try (RaftClient operator = client(PortSecurity.ofOperator(SECRET))) {
            for (String key : List.of("m", "neurocache/config", "neurocache/tokens", "o")) {
                operator.put(ByteString.utf8(key), ByteString.utf8("1"));
            }
        }
    }

    @AfterAll
    static void stop() throws IOException {
        servers.close();
    }

    private static Endpoint leader() throws IOException {
        return Endpoint.parse(servers.address(servers.leader()));
    }

    private static RaftClient client(PortSecurity security) throws IOException {
        return new RaftClient(
                new ClientConfig(List.of(leader()), Duration.ofSeconds(30), security));
    }

    private static Reply call(String fields) throws IOException {
        try (Client anonymous = new Client(leader().port())) {
            anonymous.sendFrame("{\"id\":1," + fields.replace('\'', '"') + "}");
            return anonymous.receive();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'op':'put','key':'alpha','value':'1'",
                "'op':'get','key':'neurocache'",
                "'op':'cas','key':'beta','expect':null,'value':'1'",
                "'op':'del','key':'gamma'",
                "'op':'purge','all':true",
                "'op':'pending','index':1",
                "'op':'status'"
            })
    void ordinaryKeysPurgesAndTheStatusAreOpen(String fields) throws IOException {
        assertFalse(call(fields).hasCode(ErrorCode.UNAUTHORIZED));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "'op':'put','key':'neurocache/config','value':'2'",
                "'op':'put','key':'neurocache\\/c\\u006fnfig','value':'2'",
                "'op':'get','key':'neurocache/config'",
                "'op':'get','key':'neurocache/config','read':'stale'",
                "'op':'cas','key':'neurocache/config','expect':'0','value':'2'",
                "'op':'del','key':'neurocache/config'",
                "'op':'scan','prefix':'neurocache/'",
                "'op':'snapshot'",
                "'op':'readSnapshot','index':1,'offset':0",
                "'op':'members'",
                "'op':'addMember','member':3,'raft':'127.0.0.1:1'",
                "'op':'join','node':{'directory':1,'raft':'127.0.0.1:1'}",
                "'op':'promoteMember','member':2",
                "'op':'removeMember','member':2",
                "'op':'transferLeader'",
                "'op':'finalize','version':1",
                "'op':'planRecovery'",
                "'op':'recover','stopped':[2]",
                "'op':'fence','member':2",
                "'op':'drain','member':2,'draining':true",
                "'op':'prefetch','keys':['a']"
            })
    void deniesAllOtherRequests(String fields) throws IOException {
        assertEquals(AnonymousRights.DENIED, call(fields));
    }

    @Test
    void aScanSkipsTheReservedKeys() throws IOException {
        try (RaftClient anonymous = client(PortSecurity.NONE);
                RaftClient operator = client(PortSecurity.ofOperator(SECRET))) {
            assertEquals(List.of("o"), firstKey(anonymous, "", "m"));
            assertEquals(List.of("o"), firstKey(anonymous, "", "neurocache/config"));
            assertEquals(List.of(), firstKey(anonymous, "neurocache", ""));
            assertEquals(List.of("neurocache/config"), firstKey(operator, "", "m"));
        }
    }

    @Test
    void writesToReservedKeysAreNotCounted() throws IOException {
        ByteString prefix = ByteString.utf8("neuro");
        try (RaftClient anonymous = client(PortSecurity.NONE);
                RaftClient operator = client(PortSecurity.ofOperator(SECRET))) {
            assertEquals(0, anonymous.countWrites(prefix, false, 0).writes());
            assertThat(operator.countWrites(prefix, false, 0).writes()).isPositive();
        }
    }

    private static List<String> firstKey(RaftClient client, String prefix, String after)
            throws IOException {
        return client
                .scan(
                        ByteString.utf8(prefix),
                        ByteString.utf8(after),
                        1,
                        false,
                        Consistency.LINEARIZABLE)
                .items()
                .stream()
                .map(item -> item.key().text())
                .toList();
    }

    @Test
    void aClientCannotPoseAsAServer() throws IOException {
        try (Client anonymous = new Client(leader().port())) {
            anonymous.sendFrame(
                    "{\"rpc\":\"Hello\",\"protocol\":2,\"cluster\":\"test\",\"from\":3,\"to\":%d,\"directory\":3}"
                            .formatted(servers.leader()));
            assertThat(anonymous.receiveText()).contains("a node must use TLS");
            assertTrue(anonymous.isAtEnd());
        }
    }

    @Test
    void disconnectsAClientThatHalfClosesWithoutData() throws IOException {
        try (Client anonymous = new Client(leader().port())) {
            anonymous.closeOutput();
            assertTrue(anonymous.isAtEnd());
        }
    }
}
