package io.neurocache.neurod.sim;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.ImageRules;
import io.neurocache.edge.model.environment.ImageConverter.Result;
import io.neurocache.edge.testing.TestCopies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;

/**
 * Scripts and images that take the place of the pages, so that the nodes make every kind of copy. A
 * reader decodes each copy back to the origin's text, which shows the version that it was made from.
 */
final class Assets {
    /** The text that all versions have in common, which makes deltas worthwhile. */
    static final String COMMON = TestCopies.script(1, 4_000);

    private Assets() {}

    private static boolean isImage(Key key) {
        return key.number() % 3 == 1;
    }

    /** Returns the origin's response. Half of the scripts are sent in gzip. */
    static Origin.Response respond(Key key, String text, Fields.Builder fields, RequestHead to) {
        String body = isImage(key) ? TestCopies.png(text) : text;
        fields.add("Content-Type", isImage(key) ? "image/png" : "text/javascript");
        if (key.number() % 3 == 0 && "gzip".equals(to.fields().first("Accept-Encoding"))) {
            body = TestCopies.gzip(text);
            fields.add("Content-Encoding", "gzip");
        }
        if (key.number() % 2 == 1) {
            fields.add("Content-Length", String.valueOf(body.length()));
        }
        return new Origin.Response(new ResponseHead(200, fields.build()), body);
    }

    /** Stands in for the image converter, in a way that {@link #decode} can reverse. */
    static Result convert(byte[] png) {
        String copy = TestCopies.gzip(TestCopies.text(png));
        return new Result.Converted(ByteBuffer.wrap(TestCopies.bytes(copy)), Duration.ofSeconds(1));
    }

    /** Returns the headers of a browser that has the given script. */
    static Fields ofBrowser(Key key, String dictionary) {
        return isImage(key)
                ? Fields.of("Accept", ImageRules.AVIF, "Sec-Fetch-Dest", "image")
                : Fields.of(
                        "Accept-Encoding",
                        "gzip, br, dcb",
                        "Sec-Fetch-Site",
                        "same-origin",
                        "Available-Dictionary",
                        TestCopies.offer(dictionary));
    }

    /** Returns the kind of copy that a response is, or an empty string for the original. */
    static String coding(ResponseHead head) {
        return ImageRules.AVIF.equals(head.fields().first("Content-Type"))
                ? "avif"
                : Objects.requireNonNullElse(head.fields().first("Content-Encoding"), "");
    }

    /** Returns the origin's text. */
    static String decode(Key key, ResponseHead head, String body, String dictionary)
            throws IOException {
        String original = TestCopies.decode(coding(head).replace("avif", "gzip"), body, dictionary);
        return isImage(key) ? TestCopies.pixels(original) : original;
    }
}
