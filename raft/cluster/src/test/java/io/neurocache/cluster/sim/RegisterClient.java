package io.neurocache.cluster.sim;

import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Content;
import io.neurocache.cluster.protocol.KvRequest;
import io.neurocache.cluster.protocol.Limits;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.cluster.protocol.ReplyFrame;
import io.neurocache.cluster.protocol.Request;
import io.neurocache.cluster.protocol.WriteId;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.sim.SimRandom;
import io.neurocache.raft.sim.check.History;
import io.neurocache.raft.wire.ErrorCode;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A client that gets, puts, deletes, and compares and sets, one operation at a time. It tries again
 * with another server if that is safe: after a definite rejection, for reads, and for writes that
 * have a sequence number. The {@link History} says what it saw. Single-threaded.
 */
final class RegisterClient implements ClientSocket.Listener {
    private static final int MAX_TRIES = 12;
    private static final int LONG_VALUE_BYTES = 20_000;

    /** Text that cannot be compressed, so that snapshots consist of several chunks. */
    private static final String NOISE = noise();

    private static String noise() {
        SimRandom random = new SimRandom(1);
        StringBuilder text = new StringBuilder(Limits.MAX_VALUE_BYTES);
        while (text.length() < Limits.MAX_VALUE_BYTES) {
            text.append((char) random.between('0', 'z'));
        }
        return text.toString();
    }

    private final ServerSimulation simulation;
    private final World world;
    private final SimRandom random;
    private final History history;
    private final WriteIds ids;
    private final boolean hasLongValues;
    private final World.Alarm alarm;
    private @Nullable ClientSocket socket;
    private int server;
    private int kind;
    private int key;
    private int argument;
    private int expect;
    private int operation;
    private int tries;
    private long requestId;
    private WriteId writeId = WriteId.NONE;
    private boolean isBusy;
    private boolean mayHaveHappened;
    private boolean isOver;
    private int completed;
    private int written;

    /** Sequence numbers of a client, or none. */
    private record WriteIds(String client, long first) {
        WriteId next(int operation) {
            return client.isEmpty() ? WriteId.NONE : new WriteId(client, first + operation);
        }
    }

    RegisterClient(int number, ServerSimulation simulation, History history, SimRandom random) {
        this.simulation = simulation;
        this.world = simulation.world();
        this.random = random;
        this.history = history;
        this.hasLongValues = simulation.plan().hasLargeRequests();
        this.ids = new WriteIds(random.nextBoolean() ? "client-" + number : "", 1);
        this.server = 1 + random.nextInt(simulation.plan().voters());
        this.alarm = world.new Alarm(this::awake);
        sleep(random.nextInt(simulation.thinkMillis() + 1));
    }

    int completed() {
        return completed;
    }

    /** Returns the number of writes that succeeded. */
    int written() {
        return written;
    }

    boolean isIdle() {
        return !isBusy;
    }

    /** Starts no more operations. */
    void stop() {
        isOver = true;
    }

    private void sleep(int millis) {
        alarm.ring(world.nowNanos() + millis * World.MILLI);
    }

    private void awake() {
        if (isBusy) {
            // No reply in time.
            unknown();
        } else if (!isOver) {
            begin();
        }
    }

    private void begin() {
        int draw = random.nextInt(10);
        kind =
                draw < 4
                        ? History.GET
                        : draw < 7 ? History.PUT : draw < 8 ? History.DELETE : History.CAS;
        key = random.nextInt(simulation.plan().keys());
        argument = kind == History.PUT || kind == History.CAS ? simulation.nextValue() : 0;
        expect = kind == History.CAS ? simulation.lastSeen(key) : 0;
        operation = history.call(kind, key, argument, expect);
        writeId = ids.next(operation);
        tries = 0;
        mayHaveHappened = false;
        isBusy = true;
        send();
    }

    private void send() {
        tries++;
        if (socket == null) {
            socket = new ClientSocket(simulation.network(), server, this);
        }
        requestId++;
        socket.send(request());
        sleep(random.chance(700) ? random.between(50, 1_000) : 6_000);
    }

    private Request request() {
        ByteString name = ByteString.utf8("register-" + key);
        return switch (kind) {
            case History.GET -> new KvRequest.Get(requestId, name, Consistency.LINEARIZABLE);
            case History.PUT -> new KvRequest.Put(requestId, name, encoded(argument), writeId);
            case History.DELETE -> new KvRequest.Del(requestId, name, writeId);
            default ->
                    new KvRequest.Cas(
                            requestId,
                            name,
                            expect == History.ABSENT
                                    ? new Content.Absent()
                                    : new Content.Value(encoded(expect)),
                            encoded(argument),
                            writeId);
        };
    }

    /** Returns the text of a value. Some are long, and a few have the maximum length. */
    private ByteString encoded(int value) {
        String digits = value + ";";
        if (!hasLongValues) {
            return ByteString.utf8(digits);
        }
        if (value % 8 == 0) {
            int start = (value * 1_009) % (NOISE.length() - LONG_VALUE_BYTES);
            return ByteString.utf8(digits + NOISE.substring(start, start + LONG_VALUE_BYTES));
        }
        boolean isLongest = value % 256 == 1 && simulation.plan().hasProductionLimits();
        return ByteString.utf8(
                isLongest
                        ? digits + NOISE.substring(0, Limits.MAX_VALUE_BYTES - digits.length())
                        : digits);
    }

    private static int decoded(Content content) {
        return switch (content) {
            case Content.Absent() -> History.ABSENT;
            case Content.Value(ByteString value) -> decoded(value);
        };
    }

    private static int decoded(ByteString value) {
        String text = new String(value.array(), StandardCharsets.US_ASCII);
        return Integer.parseInt(text.substring(0, text.indexOf(';')));
    }

    // ---- Replies.

    @Override
    public void replied(ReplyFrame reply) {
        if (!isBusy || reply.id() != requestId) {
            return;
        }
        switch (reply.reply()) {
            case Reply.Found found -> done(decoded(found.value()));
            case Reply.Written _ -> done(argument);
            case Reply.Done _ -> done(History.ABSENT);
            case Reply.CasFailed failed -> refused(decoded(failed.actual()));
            case Reply.Failed(ErrorCode code, String _) when code == ErrorCode.NOT_FOUND -> {
                if (kind == History.GET) {
                    done(History.ABSENT);
                } else {
                    refused(History.ABSENT);
                }
            }
            // This write is a retry. Its first attempt failed, with a result that was too large to
            // store.
            case Reply.Failed(ErrorCode code, String _) when code == ErrorCode.CAS_FAILED -> end();
            case Reply.Failed(ErrorCode code, String _) when code.mayHaveHappened() -> unknown();
            case Reply.Failed(ErrorCode code, String _) when code == ErrorCode.TOO_LARGE ->
                    giveUp();
            case Reply.Failed _ -> rejected(0);
            case Reply.NotLeader(String leader, String _) -> rejected(Network.id(leader));
            default -> world.violated("ValidReplies", "unexpected reply " + reply);
        }
    }

    private void done(int value) {
        history.done(operation, value);
        written += kind == History.GET ? 0 : 1;
        simulation.saw(key, value);
        end();
    }

    private void refused(int actual) {
        history.refused(operation, actual);
        simulation.saw(key, actual);
        end();
    }

    private void end() {
        completed++;
        isBusy = false;
        sleepFresh(1 + random.nextInt(2 * simulation.thinkMillis()));
    }

    /** Like {@link #sleep}, but not shortened by the timeout of the last request. */
    private void sleepFresh(int millis) {
        alarm.cancel();
        sleep(millis);
    }

    /** Handles a definite rejection: this request was not carried out, and never will be. */
    private void rejected(int leader) {
        if (leader != 0 && leader != server) {
            move(leader);
        } else if (random.chance(500)) {
            move(simulation.anyServer());
        }
        retry(random.between(1, 200));
    }

    private void retry(int millis) {
        if (tries == MAX_TRIES) {
            giveUp();
            return;
        }
        alarm.cancel();
        world.after(millis * World.MILLI, resend(operation));
    }

    private Runnable resend(int of) {
        return () -> {
            if (isBusy && operation == of) {
                send();
            }
        };
    }

    private void giveUp() {
        if (!mayHaveHappened) {
            history.never(operation);
        }
        isBusy = false;
        sleepFresh(1 + random.nextInt(2 * simulation.thinkMillis()));
    }

    /** Handles a request whose outcome is unknown. */
    private void unknown() {
        mayHaveHappened |= kind != History.GET;
        move(simulation.anyServer());
        if (kind == History.GET || writeId.isPresent()) {
            retry(random.between(1, 200));
        } else {
            giveUp();
        }
    }

    private void move(int to) {
        if (socket != null) {
            socket.close();
            socket = null;
        }
        server = to;
    }

    @Override
    public void lost() {
        socket = null;
        if (isBusy) {
            unknown();
        }
    }
}
