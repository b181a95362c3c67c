package io.neurocache.neurod.images;

import app.photofox.vipsffm.VipsError;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.Base64;

/**
 * The child process that converts images.
 *
 * <p>It first writes a string that says why it cannot work, or an empty one once it is confined. It
 * then reads images and writes their copies, each preceded by its length, until an image is
 * damaged or the end of its input makes it fail.
 */
final class ConverterMain {
    /** The length in a reply for an image whose copy would be no smaller. */
    static final int NO_GAIN = 0;

    /** The length in a reply for an image that cannot be decoded. It is the last reply. */
    static final int DAMAGED = -1;

    /** A black PNG image of 16 by 16 pixels. */
    private static final String SAMPLE =
            "iVBORw0KGgoAAAANSUhEUgAAABAAAAAQAQAAAAA3iMLMAAAADElEQVR42mNgIA0AAAAwAAEodEl9AAAAAElFTkSuQmCC";

    private ConverterMain() {}

    /** Runs the converter. The only argument is its nice value. */
    static void main(String[] arguments) throws IOException {
        var input = new DataInputStream(new FileInputStream(FileDescriptor.in));
        var output =
                new DataOutputStream(
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
        AvifEncoder encoder;
        try {
            encoder = start(Integer.parseInt(arguments[0]));
        } catch (IOException cause) {
            output.writeUTF(String.valueOf(cause.getMessage()));
            output.flush();
            return;
        }
        output.writeUTF("");
        do {
            output.flush();
        } while (reply(encoder, input.readNBytes(input.readInt()), output));
        output.flush();
    }

    private static AvifEncoder start(int nice) throws IOException {
        Sandbox sandbox;
        try {
            sandbox = Sandbox.prepare(nice);
        } catch (IOException e) {
            throw unconfined(e);
        }
        byte[] sample = Base64.getDecoder().decode(SAMPLE);
        AvifEncoder encoder = load(sample);
        try {
            sandbox.enter();
            // A library that needs more system calls would make every image look damaged.
            encoder.encode(sample);
        } catch (IOException | VipsError e) {
            throw unconfined(e);
        }
        return encoder;
    }

    /** Converts a sample, which loads the encoder's modules while files can still be opened. */
    private static AvifEncoder load(byte[] sample) throws IOException {
        AvifEncoder encoder;
        try {
            encoder = new AvifEncoder();
        } catch (LinkageError | VipsError e) {
            throw new IOException(
                    "libvips 8.14 or later is missing; install the package libvips42", e);
        }
        try {
            encoder.encode(sample);
        } catch (VipsError e) {
            throw new IOException(
                    "libvips cannot write AVIF; install the package libheif-plugin-aomenc, and"
                            + " libvips 8.14 or later",
                    e);
        }
        return encoder;
    }

    private static IOException unconfined(Exception cause) {
        return new IOException(
                "the converter cannot be confined (" + cause.getMessage() + ")", cause);
    }

    /** Converts an image, and returns whether this process is fit for another one. */
    private static boolean reply(AvifEncoder encoder, byte[] original, DataOutputStream output)
            throws IOException {
        byte[] copy;
        try {
            copy = encoder.encode(original);
        } catch (VipsError damaged) {
            output.writeInt(DAMAGED);
            return false;
        }
        if (copy.length < original.length) {
            output.writeInt(copy.length);
            output.write(copy);
        } else {
            output.writeInt(NO_GAIN);
        }
        return true;
    }
}
