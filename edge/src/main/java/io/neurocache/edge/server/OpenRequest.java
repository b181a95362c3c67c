package io.neurocache.edge.server;

import java.time.Duration;

/**
 * A request that would fail if its server closed now, because the request is still arriving, is
 * being handled, or has a response that the client has not received yet.
 *
 * @param age the time since the request began, or since its response was queued for the client
 * @param isWrite whether the request may be changing something, so that its client could not safely
 *     repeat it
 */
public record OpenRequest(Duration age, boolean isWrite) {}
