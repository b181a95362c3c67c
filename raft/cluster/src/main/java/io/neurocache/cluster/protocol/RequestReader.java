package io.neurocache.cluster.protocol;

import io.neurocache.raft.wire.ErrorCode;
import io.neurocache.raft.wire.Frames;
import io.neurocache.raft.wire.WireException;

/**
 * Reads requests: common ones with {@link FastRequestParser}, all others with Jackson.
 *
 * <p>{@link JacksonRequestParser} defines the result. The fast parser either returns the same or
 * nothing. Confined to one thread; a reader can be reused for any number of frames.
 */
public final class RequestReader {
    private final FastRequestParser fast = new FastRequestParser();

    public RequestReader() {}

    /**
     * Reads a frame. The request may refer to parts of the array, which must not be modified
     * afterwards.
     *
     * @param offset the start of the payload
     * @param length the size of the payload
     * @throws WireException if the frame is not a valid request; it contains the request's id if
     *     that could be read
     */
    public Request read(byte[] bytes, int offset, int length) throws WireException {
        Request request = fast.read(bytes, offset, length);
        if (request == null) {
            request = JacksonRequestParser.read(bytes, offset, length);
        }
        if (request instanceof Request.Write && length > Frames.MAX_COMMAND_BYTES) {
            throw WireException.rejected(
                    ErrorCode.TOO_LARGE,
                    "a write of "
                            + length
                            + " bytes exceeds the limit of "
                            + Frames.MAX_COMMAND_BYTES,
                    request.id());
        }
        return request;
    }
}
