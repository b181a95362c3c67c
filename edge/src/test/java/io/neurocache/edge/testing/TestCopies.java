package io.neurocache.edge.testing;

import com.aayushatharva.brotli4j.Brotli4jLoader;
import com.aayushatharva.brotli4j.decoder.BrotliInputStream;
import io.neurocache.base.Sha256;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/** Builds and decodes the bodies in tests of copies. A body is a string with one char per byte. */
public final class TestCopies {
    private static final int DELTA_HEADER_BYTES = 36;

    /** The signature, and a header for 64 by 64 pixels in RGB. */
    private static final String PNG_START =
            "\u0089PNG\r\n\u001a\n" + chunk("IHDR", "\0\0\0@\0\0\0@\b\2\0\0\0");

    static {
        Brotli4jLoader.ensureAvailability();
    }

    private TestCopies() {}

    public static byte[] bytes(String body) {
        return body.getBytes(StandardCharsets.ISO_8859_1);
    }

    public static String text(byte[] body) {
        return new String(body, StandardCharsets.ISO_8859_1);
    }

    /** Returns text of about the given length that shrinks to a third, like a script. */
    public static String script(long seed, int length) {
        var random = new Random(seed);
        var text = new StringBuilder();
        while (text.length() < length) {
            text.append("function f%x(e){return e.n%d}\n".formatted(random.nextInt(), random.nextInt(999_999)));
        }
        return text.toString();
    }

    /** Returns a file that has the structure of a PNG image, and the given text as its pixels. */
    public static String png(String pixels) {
        return PNG_START + chunk("IDAT", pixels) + chunk("IEND", "");
    }

    /** Reverses {@link #png}. */
    public static String pixels(String png) {
        return png.substring(PNG_START.length() + 8, png.length() - 16);
    }

    private static String chunk(String type, String data) {
        return text(ByteBuffer.allocate(4).putInt(data.length()).array()) + type + data + "crc!";
    }

    public static String gzip(String body) {
        var output = new ByteArrayOutputStream();
        try (var encoder = new GZIPOutputStream(output)) {
            encoder.write(bytes(body));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text(output.toByteArray());
    }

    /** Returns the value of Available-Dictionary for a browser that has the given body. */
    public static String offer(String dictionary) {
        return ":" + Base64.getEncoder().encodeToString(Sha256.of(bytes(dictionary))) + ":";
    }

    /**
     * Decodes a body as a browser would.
     *
     * @param coding the value of Content-Encoding, or an empty string
     * @throws IOException if the body is damaged, or is a delta from another dictionary
     */
    public static String decode(String coding, String body, String dictionary) throws IOException {
        InputStream input = new ByteArrayInputStream(bytes(body));
        try (InputStream decoder =
                switch (coding) {
                    case "gzip" -> new GZIPInputStream(input);
                    case "br" -> new BrotliInputStream(input);
                    case "dcb" -> openDelta(input, bytes(dictionary));
                    default -> input;
                }) {
            return text(decoder.readAllBytes());
        }
    }

    private static InputStream openDelta(InputStream input, byte[] dictionary) throws IOException {
        byte[] header = bytes("\u00ffDCB" + text(Sha256.of(dictionary)));
        if (!Arrays.equals(input.readNBytes(DELTA_HEADER_BYTES), header)) {
            throw new IOException("the delta does not name the browser's dictionary");
        }
        var decoder = new BrotliInputStream(input);
        decoder.attachDictionary(
                ByteBuffer.allocateDirect(dictionary.length).put(dictionary).flip());
        return decoder;
    }
}
