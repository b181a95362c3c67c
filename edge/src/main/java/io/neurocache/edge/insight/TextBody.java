package io.neurocache.edge.insight;

import org.jspecify.annotations.Nullable;

/**
 * The beginning of a stored text.
 *
 * @param contentEncoding null if the body is not encoded
 * @param body its first bytes as stored, still encoded; owned by the caller
 */
@SuppressWarnings("ArrayRecordComponent") // A copy for the caller.
public record TextBody(String contentType, @Nullable String contentEncoding, byte[] body) {}
