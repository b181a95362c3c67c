package io.neurocache.neurod.images;

import app.photofox.vipsffm.VBlob;
import app.photofox.vipsffm.VImage;
import app.photofox.vipsffm.Vips;
import app.photofox.vipsffm.VipsError;
import app.photofox.vipsffm.VipsOption;
import app.photofox.vipsffm.enums.VipsFailOn;
import app.photofox.vipsffm.enums.VipsForeignHeifCompression;
import app.photofox.vipsffm.enums.VipsForeignHeifEncoder;
import app.photofox.vipsffm.enums.VipsForeignSubsample;
import app.photofox.vipsffm.enums.VipsInterpretation;
import io.neurocache.edge.http.rules.ImageRules;
import java.lang.foreign.Arena;

/** Decodes JPEG and PNG images and encodes them as AVIF. Only the child process may use it. */
final class AvifEncoder {
    /** At this quality, people see no difference when they compare most images side by side. */
    private static final int QUALITY = 65;

    /** With an effort of 2, files are 7% larger. With 4, encoding takes three times as long. */
    private static final int EFFORT = 3;

    private static final String PROFILE = "icc-profile-data";

    /**
     * Loads libvips.
     *
     * @throws LinkageError if it is not installed
     */
    AvifEncoder() {
        Vips.init();
        Vips.disableOperationCache();
    }

    /**
     * Returns an upright copy with eight bits per channel, which keeps the transparency and the
     * color profile, but no other metadata.
     *
     * @throws VipsError if the image is damaged or too large, or libvips cannot write AVIF
     */
    byte[] encode(byte[] original) {
        try (Arena arena = Arena.ofConfined()) {
            VImage image = load(arena, original);
            if ((long) image.getWidth() * image.getHeight() > ImageRules.MAX_PIXELS) {
                throw new VipsError("too many pixels");
            }
            // This changes the number of channels and bits, but does not apply the profile.
            VImage copy =
                    image.autorot().colourspace(VipsInterpretation.INTERPRETATION_sRGB).copy();
            // In libvips 8.14, "strip" cannot spare the profile.
            boolean hasProfile = false;
            for (String field : copy.getFields()) {
                hasProfile |= field.equals(PROFILE);
                if (field.startsWith("exif-") || field.equals("xmp-data")) {
                    copy.remove(field);
                }
            }
            return save(copy, VipsOption.Boolean("strip", !hasProfile));
        }
    }

    /** Names the loader, because libvips would otherwise try all formats that it knows. */
    private static VImage load(Arena arena, byte[] file) {
        VBlob blob = VBlob.newFromBytes(arena, file);
        VipsOption[] options = {
            VipsOption.Enum("fail_on", VipsFailOn.FAIL_ON_WARNING),
            VipsOption.Boolean("memory", true)
        };
        return file[0] == (byte) 0xFF
                ? VImage.jpegloadBuffer(arena, blob, options)
                : VImage.pngloadBuffer(arena, blob, options);
    }

    private static byte[] save(VImage image, VipsOption metadata) {
        return image.heifsaveBuffer(
                        VipsOption.Enum(
                                "compression",
                                VipsForeignHeifCompression.FOREIGN_HEIF_COMPRESSION_AV1),
                        VipsOption.Enum("encoder", VipsForeignHeifEncoder.FOREIGN_HEIF_ENCODER_AOM),
                        VipsOption.Int("Q", QUALITY),
                        VipsOption.Int("effort", EFFORT),
                        VipsOption.Int("bitdepth", 8),
                        // Subsampling would blur colored text and lines.
                        VipsOption.Enum(
                                "subsample_mode", VipsForeignSubsample.FOREIGN_SUBSAMPLE_OFF),
                        metadata)
                .getBytes();
    }
}
