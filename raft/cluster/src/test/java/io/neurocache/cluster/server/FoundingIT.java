package io.neurocache.cluster.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.MemberRequest;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.ServerRequest;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.server.MemberAddress;
import io.neurocache.raft.store.StorageException;
import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The initial members of a cluster cannot change until its log lists the members. */
@Timeout(TestTimeouts.TEST_SECONDS)
@Tag("long")
class FoundingIT {
    private static final ByteString KEY = ByteString.utf8("k");

    @TempDir Path directory;

    private static List<MemberAddress> members(int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> new MemberAddress(id, "127.0.0.1", 0, ""))
                .toList();
    }

    private static void configure(Servers servers, String cluster, int... ids) {
        servers.configure(config -> Configs.withMembers(config, cluster, members(ids)));
    }

    private static void assertRejected(Servers servers, String text) {
        StorageException exception = assertThrows(StorageException.class, () -> servers.start(1));
        assertThat(exception.getMessage()).contains(text);
    }

    @Test
    void growsFromOneToThreeConfiguredNodes() throws IOException {
        try (Servers servers = new Servers(directory, 3)) {
            servers.configure(
                    config -> Configs.withMembers(config, config.server().members().subList(0, 1)));
            servers.start(1);
            servers.put("before", "1");
            servers.stop(1);
            servers.configure(config -> config);
            for (int id = 3; id >= 1; id--) {
                servers.start(id);
            }
            try (Client client = servers.client(1)) {
                put(client, "2");
                assertEquals(1, members(client).size());
                for (int id = 2; id <= 3; id++) {
                    String address = "127.0.0.1:" + servers.running(id).address().getPort();
                    Request add = new MemberRequest.AddMember(1, id, address, "", true);
                    Servers.await(() -> ask(client, add) instanceof Reply.Done, servers::states);
                    ClusterServer added = servers.running(id);
                    Servers.await(() -> added.status().keys() == 2, servers::states);
                }
            }
        }
    }

    @Test
    void initialMembersCannotShrinkBeforeTheFirstEntry() throws IOException {
        try (Servers servers = new Servers(directory, 1)) {
            configure(servers, "test", 1, 2, 3);
            servers.start(1);
            servers.stop(1);
            configure(servers, "test", 1);
            assertRejected(
                    servers, "was bootstrapped with n1, n2, n3, but the configuration lists n1");
        }
    }

    @Test
    void acceptsMembersThatTheLogContains() throws IOException {
        try (Servers servers = new Servers(directory, 1)) {
            configure(servers, "test", 1);
            servers.start(1);
            servers.leader();
            try (Client client = new Client(servers.running(1).address().getPort())) {
                // A change must wait for the entry that contains the initial configuration.
                Request add = new MemberRequest.AddMember(1, 2, "127.0.0.1:1", "", true);
                Servers.await(() -> ask(client, add) instanceof Reply.Done, servers::states);
            }
            servers.stop(1);
            configure(servers, "test", 1, 2);
            servers.start(1);
        }
    }

    private static Reply ask(Client client, Request request) {
        try {
            return client.call(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void logOverridesASmallerConfiguredMembership() throws IOException {
        List<MemberAddress> members =
                List.of(
                        new MemberAddress(1, "127.0.0.1", 0, ""),
                        new MemberAddress(2, "127.0.0.1", 1, "", MemberAddress.Kind.LEARNER));
        try (Servers servers = new Servers(directory, 1)) {
            servers.configure(config -> Configs.withMembers(config, "test", members));
            servers.start(1);
            // It is the only voter, so it is the leader.
            servers.leader();
            try (Client client = new Client(servers.running(1).address().getPort())) {
                assertEquals(
                        List.of(Reply.MemberKind.VOTER, Reply.MemberKind.LEARNER),
                        assertInstanceOf(
                                        Reply.Members.class,
                                        client.call(new ServerRequest.Members(1)))
                                .members()
                                .stream()
                                .map(Reply.Member::kind)
                                .toList());
            }
            servers.stop(1);
            servers.start(1);
            servers.stop(1);
            configure(servers, "test", 1);
            servers.start(1);
            try (Client client = new Client(servers.running(1).address().getPort())) {
                assertEquals(2, members(client).size());
            }
        }
    }

    @Test
    void rejectsDataOfAnotherCluster() throws IOException {
        try (Servers servers = new Servers(directory, 1)) {
            configure(servers, "test", 1);
            servers.start(1);
            servers.stop(1);
            configure(servers, "other", 1);
            assertRejected(servers, "belongs to cluster test, not to other");
        }
    }

    @Test
    void serverWithDataOfAnotherClusterIsNotAdded() throws IOException {
        try (Servers servers = new Servers(directory, 2)) {
            for (int id = 1; id <= 2; id++) {
                configure(servers, "test", id);
                servers.start(id);
            }
            int port = servers.running(2).address().getPort();
            try (Client first = new Client(servers.running(1).address().getPort());
                    Client second = new Client(port)) {
                put(first, "1");
                put(second, "2");
                Request add = new MemberRequest.AddMember(1, 2, "127.0.0.1:" + port, "", false);
                Reply.Failed failed = assertInstanceOf(Reply.Failed.class, first.call(add));
                assertThat(failed.message()).contains("different clusters");
                Servers.await(() -> members(first).size() == 1, servers::states);
                put(first, "3");
                assertEquals(ByteString.utf8("3"), get(first));
                assertEquals(ByteString.utf8("2"), get(second));
            }
        }
    }

    private static void put(Client client, String value) {
        Request put = new KvRequest.Put(1, KEY, ByteString.utf8(value), WriteId.NONE);
        Servers.await(() -> ask(client, put) instanceof Reply.Written, () -> "not written");
    }

    private static ByteString get(Client client) {
        Request get = new KvRequest.Get(1, KEY, Consistency.LINEARIZABLE);
        return assertInstanceOf(Reply.Found.class, ask(client, get)).value();
    }

    private static List<Reply.Member> members(Client client) {
        Reply reply = ask(client, new ServerRequest.Members(1));
        return assertInstanceOf(Reply.Members.class, reply).members();
    }

    @Test
    void startsDespiteACorruptBootstrapRecord() throws IOException {
        try (Servers servers = new Servers(directory, 1)) {
            servers.start(1);
            servers.put("before", "1");
            servers.stop(1);
            Path record = servers.directory(1).resolve("founded");
            Files.writeString(record, Files.readString(record).replace("members 1", "members 3"));
            servers.start(1);
            servers.leader();
            try (Client client = servers.client(1)) {
                assertInstanceOf(Reply.Found.class, client.get("before"));
            }
        }
    }

    @Test
    void membersReplyHasTheActualPort() throws IOException {
        try (Servers servers = new Servers(directory, 1)) {
            configure(servers, "test", 1);
            servers.start(1);
            servers.leader();
            int port = servers.running(1).address().getPort();
            try (Client client = new Client(port)) {
                Reply.Members members =
                        assertInstanceOf(
                                Reply.Members.class, client.call(new ServerRequest.Members(1)));
                assertEquals("127.0.0.1:" + port, members.members().getFirst().raft());
            }
        }
    }
}
