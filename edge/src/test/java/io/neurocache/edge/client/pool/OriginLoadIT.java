package io.neurocache.edge.client.pool;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.testing.FakeOrigin;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests many concurrent calls. */
@Tag("long")
class OriginLoadIT {
    private static final int CALLS = 1000;

    @Test
    void completesAThousandCallsOverLimitedConnections() {
        var echo =
                FakeOrigin.each((request, with) ->
                        with.send(
                                "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n"
                                        + request.target().substring(1)));
        try (OriginRig rig = OriginRig.usual();
                FakeOrigin origin = FakeOrigin.start(echo)) {
            OriginGroup group = OriginRig.group(origin.address());
            List<RecordedCall> calls = new ArrayList<>();
            for (int i = 0; i < CALLS; i++) {
                calls.add(rig.send(group, OriginRig.get("/" + (1000 + i))));
            }
            for (int i = 0; i < CALLS; i++) {
                assertEquals(Integer.toString(1000 + i), calls.get(i).await().text());
            }
            assertTrue(origin.connections() <= 256, () -> origin.connections() + " connections");
        }
    }

    @Test
    void cancelingAThousandCallsLeavesNothingBehind() {
        try (OriginRig rig = OriginRig.usual();
                FakeOrigin origin = FakeOrigin.start(FakeOrigin.ok("x".repeat(1000)))) {
            OriginGroup group = OriginRig.group(origin.address());
            List<RecordedCall> calls = new ArrayList<>();
            for (int i = 0; i < CALLS; i++) {
                calls.add(rig.send(group, OriginRig.get("/")));
            }
            calls.forEach(call -> call.with(OriginCall::cancel));
            assertEquals(1000, rig.get(origin.address(), "/").text().length());
            OriginRig.await("one connection to be left", () -> origin.openConnections() <= 32);
        }
    }
}
