package io.neurocache.edge.http.rules;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Looks through the segments of a JPEG file or the chunks of a PNG file for anything that a browser
 * displays, but that a conversion to AVIF would lose.
 */
final class ImageStructure {
    /** An encoder pads smaller images, and browsers ignore its instruction to crop them again. */
    private static final int MIN_SIDE = 16;

    /** libvips writes no larger AVIF images. */
    private static final int MAX_SIDE = 16_384;

    private static final String JPEG = "\u00ff\u00d8\u00ff";
    private static final String PNG = "\u0089PNG\r\n\u001a\n";
    private static final int START_OF_SCAN = 0xDA;

    /** The gamma of sRGB, and its white point and primaries, in the units of the PNG format. */
    private static final int[] SRGB_GAMMA = {45_455};

    private static final int[] SRGB_PRIMARIES = {
        31_270, 32_900, 64_000, 33_000, 30_000, 60_000, 15_000, 6_000
    };

    /** Programs round these values differently. */
    private static final int TOLERANCE = 100;

    /** The code points for the primaries and transfer function of sRGB, in RGB with full range. */
    private static final int SRGB_CODE_POINTS = 0x010D0001;

    private static final int EXIF_ORIENTATION = 0x112;

    private boolean hasPermittedSize;
    private boolean isGray;
    private boolean hasProfile;

    private ImageStructure() {}

    /** Returns whether a file is a still image whose size and colors a conversion preserves. */
    static boolean isPlain(byte[] file) {
        ByteBuffer bytes = ByteBuffer.wrap(file);
        var image = new ImageStructure();
        try {
            boolean isPlain =
                    startsWith(bytes, JPEG)
                            ? image.readJpeg(bytes)
                            : startsWith(bytes, PNG) && image.readPng(bytes);
            // The copy has three channels, for which a gray profile is not valid.
            return isPlain && image.hasPermittedSize && !(image.isGray && image.hasProfile);
        } catch (IndexOutOfBoundsException truncated) {
            return false;
        }
    }

    private boolean readJpeg(ByteBuffer file) {
        int at = 2;
        while (unsigned(file, at) == 0xFF) {
            int marker = unsigned(file, at + 1);
            if (marker == START_OF_SCAN) {
                return true;
            } else if (marker == 0xFF) {
                at++;
            } else {
                int length = file.getChar(at + 2);
                if (!readSegment(marker, file.slice(at + 4, length - 2))) {
                    return false;
                }
                at += 2 + length;
            }
        }
        return false;
    }

    private boolean readSegment(int marker, ByteBuffer data) {
        return switch (marker) {
            // These are the frames that browsers decode. Four components mean CMYK.
            case 0xC0, 0xC1, 0xC2 -> {
                hasPermittedSize = isPermitted(data.getChar(3), data.getChar(1));
                isGray = data.get(5) == 1;
                yield data.get(0) == 8 && (isGray || data.get(5) == 3);
            }
            // A further picture may be a gain map, with which browsers show a high dynamic range.
            case 0xE2 -> {
                hasProfile |= startsWith(data, "ICC_PROFILE\0");
                yield !startsWith(data, "MPF\0");
            }
            default -> true;
        };
    }

    private boolean readPng(ByteBuffer file) {
        int at = PNG.length();
        while (true) {
            ByteBuffer data = file.slice(at + 8, file.getInt(at));
            String type = ISO_8859_1.decode(file.slice(at + 4, 4)).toString();
            if (type.equals("IEND")) {
                return true;
            } else if (!readChunk(type, data)) {
                return false;
            }
            at += 12 + data.limit();
        }
    }

    private boolean readChunk(String type, ByteBuffer data) {
        return switch (type) {
            case "IHDR" -> {
                hasPermittedSize = isPermitted(data.getInt(0), data.getInt(4));
                isGray = (data.get(9) & 2) == 0;
                yield true;
            }
            case "iCCP" -> {
                hasProfile = true;
                yield true;
            }
            case "acTL" -> false;
            case "gAMA" -> isNear(data, SRGB_GAMMA);
            case "cHRM" -> isNear(data, SRGB_PRIMARIES);
            case "cICP" -> data.getInt(0) == SRGB_CODE_POINTS;
            // Browsers disagree on whether the orientation of a PNG file counts.
            case "eXIf" -> isUpright(data);
            default -> true;
        };
    }

    private static boolean isPermitted(int width, int height) {
        return Math.min(width, height) >= MIN_SIDE
                && Math.max(width, height) <= MAX_SIDE
                && width * height <= ImageRules.MAX_PIXELS;
    }

    private static boolean isNear(ByteBuffer data, int[] expected) {
        for (int i = 0; i < expected.length; i++) {
            if (Math.abs((long) data.getInt(4 * i) - expected[i]) > TOLERANCE) {
                return false;
            }
        }
        return true;
    }

    private static boolean isUpright(ByteBuffer exif) {
        exif.order(startsWith(exif, "II") ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
        int directory = exif.getInt(4);
        for (int i = 0; i < exif.getChar(directory); i++) {
            int entry = directory + 2 + 12 * i;
            if (exif.getChar(entry) == EXIF_ORIENTATION) {
                return exif.getChar(entry + 8) <= 1;
            }
        }
        return true;
    }

    private static int unsigned(ByteBuffer bytes, int at) {
        return Byte.toUnsignedInt(bytes.get(at));
    }

    private static boolean startsWith(ByteBuffer bytes, String prefix) {
        return bytes.limit() >= prefix.length()
                && bytes.slice(0, prefix.length()).equals(ISO_8859_1.encode(prefix));
    }
}
