package io.neurocache.neurod.images;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.awt.Transparency;
import java.awt.color.ColorSpace;
import java.awt.color.ICC_Profile;
import java.awt.image.BufferedImage;
import java.awt.image.ComponentColorModel;
import java.awt.image.DataBuffer;
import java.awt.image.WritableRaster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import javax.imageio.IIOImage;
import javax.imageio.ImageIO;
import javax.imageio.ImageWriteParam;
import javax.imageio.ImageWriter;
import javax.imageio.stream.MemoryCacheImageOutputStream;

/** Generates images that get smaller as AVIF. Each channel is a gradient of its own. */
public final class SampleImages {
    public static final int WIDTH = 201;
    public static final int HEIGHT = 133;

    /** The text in the metadata of {@code turned.jpg} and {@code profile.jpg}. */
    static final String PRIVATE_TEXT = "Taken at home";

    /** A profile with which the same values look much brighter than in sRGB. */
    static final byte[] PROFILE = ICC_Profile.getInstance(ColorSpace.CS_LINEAR_RGB).getData();

    /** EXIF data with the {@link #PRIVATE_TEXT} and an orientation of 90 degrees clockwise. */
    private static final String EXIF =
            "457869660000 4d4d002a 00000008 0002 010e 0002 0000000e 00000026"
                    + " 0112 0003 00000001 00060000 00000000";

    private SampleImages() {}

    /** Skips a test unless libvips can convert images, or CI requires that it can. */
    public static void assumeLibvips() throws InterruptedException {
        assumeTrue(
                System.getenv("NEURO_REQUIRE_LIBVIPS") != null || hasLibvips(),
                "libvips-tools 8.14 or later with AVIF is not installed");
    }

    private static boolean hasLibvips() throws InterruptedException {
        try {
            Process vips =
                    new ProcessBuilder("vips", "black", ".avif[encoder=aom]", "16", "16")
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            return vips.waitFor() == 0 && System.getProperty("os.name").equals("Linux");
        } catch (IOException notInstalled) {
            return false;
        }
    }

    /** Returns one image of each kind, by file name. */
    public static Map<String, byte[]> all() {
        byte[] photo = encode("jpeg", 3, DataBuffer.TYPE_BYTE);
        byte[] exif = HexFormat.of().parseHex(EXIF.replace(" ", ""));
        byte[] turned = withSegment(photo, 0xE1, exif, ascii(PRIVATE_TEXT + "\0"));
        return new TreeMap<>(
                Map.of(
                        "photo.jpg", photo,
                        "turned.jpg", turned,
                        "profile.jpg", withSegment(turned, 0xE2, ascii("ICC_PROFILE\0\1\1"), PROFILE),
                        "gray.jpg", encode("jpeg", 1, DataBuffer.TYPE_BYTE),
                        "deep.png", encode("png", 3, DataBuffer.TYPE_USHORT),
                        "transparent.png", encode("png", 4, DataBuffer.TYPE_BYTE),
                        "deep-gray-transparent.png", encode("png", 2, DataBuffer.TYPE_USHORT)));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(US_ASCII);
    }

    /** Adds a segment after the JFIF header. */
    private static byte[] withSegment(byte[] jpeg, int marker, byte[] start, byte[] rest) {
        int header = 20;
        int length = 2 + start.length + rest.length;
        return ByteBuffer.allocate(jpeg.length + 2 + length)
                .put(jpeg, 0, header)
                .putShort((short) (0xFF00 | marker))
                .putShort((short) length)
                .put(start)
                .put(rest)
                .put(jpeg, header, jpeg.length - header)
                .array();
    }

    /** Returns the value of a channel, from 0 to 1. */
    static double value(int x, int y, int channel) {
        double across = (double) x / WIDTH;
        double down = (double) y / HEIGHT;
        return 0.1 + 0.8 * (new double[] {across, down, 1 - across, 1 - down})[channel];
    }

    private static byte[] encode(String format, int channels, int type) {
        boolean hasAlpha = channels % 2 == 0;
        var model =
                new ComponentColorModel(
                        ColorSpace.getInstance(channels < 3 ? ColorSpace.CS_GRAY : ColorSpace.CS_sRGB),
                        hasAlpha,
                        /* isAlphaPremultiplied= */ false,
                        hasAlpha ? Transparency.TRANSLUCENT : Transparency.OPAQUE,
                        type);
        WritableRaster raster = model.createCompatibleWritableRaster(WIDTH, HEIGHT);
        int max = (1 << DataBuffer.getDataTypeSize(type)) - 1;
        var noise = new Random(1);
        for (int i = 0; i < WIDTH * HEIGHT * channels; i++) {
            int x = i / channels % WIDTH;
            int y = i / channels / WIDTH;
            double value = value(x, y, i % channels) + noise.nextDouble(-0.004, 0.004);
            raster.setSample(x, y, i % channels, value * max);
        }
        return write(new BufferedImage(model, raster, /* isRasterPremultiplied= */ false, null), format);
    }

    private static byte[] write(BufferedImage image, String format) {
        var file = new ByteArrayOutputStream();
        ImageWriter writer = ImageIO.getImageWritersByFormatName(format).next();
        ImageWriteParam options = writer.getDefaultWriteParam();
        options.setCompressionMode(ImageWriteParam.MODE_EXPLICIT);
        options.setCompressionQuality(1);
        try (var output = new MemoryCacheImageOutputStream(file)) {
            writer.setOutput(output);
            writer.write(null, new IIOImage(image, null, null), options);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file.toByteArray();
    }
}
