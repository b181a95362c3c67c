package io.neurocache.edge.cache.fill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class WaitingRequestsTest {
    private final AtomicInteger total = new AtomicInteger();
    private final WaitingRequests waitingRequests = new WaitingRequests(total);

    private static WaitingRequest waitingRequest() {
        return (WaitingRequest)
                Proxy.newProxyInstance(
                        WaitingRequest.class.getClassLoader(),
                        new Class<?>[] {WaitingRequest.class},
                        (self, method, arguments) ->
                                method.getName().equals("equals")
                                        ? self.hashCode() == System.identityHashCode(arguments[0])
                                        : (Object) System.identityHashCode(self));
    }

    @Test
    void aRequestOfAnyKindCanBeRemovedOnce() {
        List<WaitingRequest> all = List.of(waitingRequest(), waitingRequest(), waitingRequest());
        waitingRequests.setInitiator(all.get(0));
        waitingRequests.join(all.get(1));
        waitingRequests.defer(all.get(2));
        assertEquals(3, total.get());

        all.forEach(request -> assertTrue(waitingRequests.remove(request)));
        all.forEach(request -> assertFalse(waitingRequests.remove(request)));
        assertEquals(0, total.get());
    }

    @Test
    void eachRequestIsTakenOnce() {
        WaitingRequest initiator = waitingRequest();
        waitingRequests.setInitiator(initiator);
        waitingRequests.join(waitingRequest());
        waitingRequests.defer(waitingRequest());

        assertSame(initiator, waitingRequests.initiator());
        assertSame(initiator, waitingRequests.takeInitiator());
        assertNull(waitingRequests.takeInitiator());
        assertEquals(1, waitingRequests.takeJoined().size());
        assertEquals(List.of(), waitingRequests.takeJoined());
        assertEquals(1, waitingRequests.stopDeferring().size());
        assertEquals(List.of(), waitingRequests.stopDeferring());
        assertEquals(0, total.get());
    }
}
