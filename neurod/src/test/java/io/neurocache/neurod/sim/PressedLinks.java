package io.neurocache.neurod.sim;

import io.neurocache.edge.http.RequestHead;

/** The requests with which browsers prefetch a page under {@code prefetch: links}. */
final class PressedLinks {
    private PressedLinks() {}

    /**
     * Sends a request as a prefetch, and checks that it is either declined or a fresh hit. The
     * callback gets only the hits.
     */
    static void send(
            NodeSimulation simulation, int node, RequestHead request, Traffic.Callback onHit) {
        RequestHead prefetch =
                request.with("Sec-Purpose", "prefetch")
                        .with("Sec-Speculation-Tags", "\"neurocache\"");
        simulation
                .traffic()
                .send(
                        node,
                        prefetch,
                        "",
                        (head, body, causeIndex) -> {
                            String status = String.valueOf(head.fields().first("Cache-Status"));
                            if (head.status() == 412) {
                                simulation.count("declined links");
                            } else if (status.contains("; hit") && !status.contains("ttl=-")) {
                                simulation.count("links served on " + request.authority());
                                onHit.responded(head, body, causeIndex);
                            } else {
                                simulation
                                        .world()
                                        .violated("LinksAreFreshHits", prefetch + " gets " + head);
                            }
                        });
    }
}
