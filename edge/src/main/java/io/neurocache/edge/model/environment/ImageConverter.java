package io.neurocache.edge.model.environment;

import io.neurocache.edge.http.rules.ImageRules;
import java.nio.ByteBuffer;
import java.time.Duration;

/**
 * Converts JPEG and PNG images to AVIF. Image decoders are not safe enough to run in the node, so
 * the real converter uses another process.
 */
@FunctionalInterface
public interface ImageConverter {
    /** The converter of an edge that has not been given one. */
    ImageConverter NONE = (_, _) -> new Result.Unavailable(Duration.ZERO);

    /**
     * Converts an image. This blocks for up to a minute, so it needs a thread of its own.
     * Interrupting that thread ends the call with {@link Result.Unavailable}.
     *
     * @param site identifies the image's site. A hostile image cannot affect the results of another
     *     site, but changing the site between two calls costs additional time.
     * @param original an image that {@link ImageRules#isConvertible(byte[])} accepts
     */
    Result convert(String site, byte[] original);

    /** The outcome of a conversion. */
    sealed interface Result {
        /** Returns the CPU time that the attempt has used outside the calling thread. */
        Duration cpuTime();

        /** The image as an AVIF file, which is smaller than the original. */
        record Converted(ByteBuffer avif, Duration cpuTime) implements Result {}

        /**
         * The image is damaged, exceeds a limit or would not shrink, so another attempt would fail
         * too.
         */
        record Unconvertible(Duration cpuTime) implements Result {}

        /** The converter does not work at the moment, so the image may be tried again later. */
        record Unavailable(Duration cpuTime) implements Result {}
    }
}
