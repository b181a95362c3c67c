package io.neurocache.edge.http.rules;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.ResponseHead;
import java.util.Arrays;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks which responses, files and requests take part in the conversion of images. */
class ImageRulesTest {
    private static final String COLOR = "IHDR 00000100 00000100 08 02 000000";
    private static final String FRAME = "c0 08 0100 0100 03";

    private static Fields with(Fields fields, String name, String value) {
        return fields.toBuilder().set(name, value).build();
    }

    private static boolean isConvertible(int status, Fields fields, long length) {
        return ImageRules.isConvertible(new ResponseHead(status, fields), length);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Content-Type        | IMAGE/PNG; charset=x     | true
                    Content-Type        | image/gif                | false
                    Content-Type        | text/html                | false
                    Content-Disposition | inline; filename=a.jpg   | true
                    Content-Disposition | attachment               | false
                    Content-Disposition | unknown; inline          | false
                    Cache-Control       | max-age=9, no-transform  | false
                    Content-Encoding    | gzip                     | false
                    Repr-Digest         | sha-256=:AA==:           | false
                    Content-MD5         | AA==                     | false
                    """)
    void headersOfTheResponseCanForbidTheConversion(String name, String value, boolean expected) {
        Fields fields = with(Fields.of("Content-Type", "image/jpeg"), name, value);
        assertThat(isConvertible(200, fields, 50_000)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "200, 2048, true",
        "200, 2047, false",
        "200, 8388608, true",
        "200, 8388609, false",
        "206, 9000, false",
        "404, 9000, false"
    })
    void onlyWholeImagesOfAModerateSizeAreConverted(int status, long length, boolean expected) {
        assertThat(isConvertible(status, Fields.of("Content-Type", "image/png"), length))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    Accept         | image/jxl, image/avif       | true
                    Accept         | image/avif; q=0.000, */*    | false
                    Accept         | image/webp,image/*,*/*      | false
                    Sec-Fetch-Dest | document                    | false
                    Sec-Fetch-Dest | empty                       | false
                    Range          | bytes=0-                    | false
                    Via            | 1.1 other                   | false
                    CDN-Loop       | other                       | false
                    Cache-Control  | no-transform                | false
                    Cache-Control  | no-cache                    | true
                    """)
    void onlyABrowserThatDisplaysTheImageGetsTheCopy(String name, String value, boolean expected) {
        Fields browser = Fields.of("Accept", "image/avif,*/*", "Sec-Fetch-Dest", "image");
        assertThat(ImageRules.mayGetCopy(with(browser, name, value))).isEqualTo(expected);
    }

    /** Builds a PNG file from chunks, each a type and its data in hex. Checksums are left zero. */
    private static byte[] png(String chunks) {
        var file = new StringBuilder("89504e470d0a1a0a");
        for (String chunk : (chunks + ",IEND").split(", *", -1)) {
            String data = chunk.substring(4).replace(" ", "");
            String type = HexFormat.of().formatHex(chunk.substring(0, 4).getBytes(US_ASCII));
            file.append("%08x%s%s00000000".formatted(data.length() / 2, type, data));
        }
        return HexFormat.of().parseHex(file);
    }

    /** Builds the start of a JPEG file from segments, each a marker and its data in hex. */
    private static byte[] jpeg(String segments) {
        var file = new StringBuilder("ffd8");
        for (String segment : segments.replace(" ", "").split(",", -1)) {
            String data = segment.substring(2);
            file.append(
                    "ff%s%04x%s"
                            .formatted(segment.substring(0, 2), segment.length() / 2 + 1, data));
        }
        return HexFormat.of().parseHex(file + "ffda");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    iCCP 00                                                     | true
                    gAMA 0000b18e                                               | true
                    gAMA 000186a0                                               | false
                    IDAT 00, acTL 00000002 00000000                             | false
                    cHRM 00007a26000080840000fa00000080e8000075300000ea6000003a9800001770 | true
                    cHRM 00007a2600008084000109a000007d000000678400010d8800003a9800001770 | false
                    cICP 010d0001                                               | true
                    cICP 09100001                                               | false
                    eXIf 4d4d002a 00000008 0001 0112 0003 00000001 00010000     | true
                    eXIf 49492a00 08000000 0100 1201 0300 01000000 06000000     | false
                    """)
    void pngFileIsSkippedIfItsCopyWouldLookDifferent(String chunks, boolean expected) {
        assertThat(ImageRules.isConvertible(png(COLOR + "," + chunks))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "4096, 2048, true",
        "4096, 2049, false",
        "16, 16384, true",
        "15, 1000, false",
        "16, 16385, false",
        "65536, 65536, false",
        "-16, -16, false"
    })
    void dimensionsAreLimited(int width, int height, boolean expected) {
        byte[] file = png("IHDR %08x %08x 08 02 000000".formatted(width, height));
        assertThat(ImageRules.isConvertible(file)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    progressive         | c2 08 0100 0100 03                               | true
                    gray                | c0 08 0100 0100 01                               | true
                    with a profile      | e2 4943435f50524f46494c4500, c0 08 0100 0100 03  | true
                    gray with a profile | e2 4943435f50524f46494c4500, c0 08 0100 0100 01  | false
                    CMYK                | c0 08 0100 0100 04                               | false
                    twelve bits         | c1 0c 0100 0100 03                               | false
                    arithmetic coding   | c9 08 0100 0100 03                               | false
                    with a gain map     | e2 4d504600, c0 08 0100 0100 03                  | false
                    huge                | c0 08 ffff ffff 03                               | false
                    """)
    void jpegFileIsSkippedIfItsCopyWouldLookDifferent(
            String kind, String segments, boolean expected) {
        assertThat(ImageRules.isConvertible(jpeg(segments))).as(kind).isEqualTo(expected);
    }

    @Test
    void truncatedFilesAndImpossibleLengthsAreRejected() {
        for (byte[] file : new byte[][] {png(COLOR), jpeg(FRAME)}) {
            assertThat(ImageRules.isConvertible(file)).isTrue();
            for (int length = 0; length < file.length - Integer.BYTES; length++) {
                assertThat(ImageRules.isConvertible(Arrays.copyOf(file, length))).isFalse();
            }
        }
        for (String start :
                new String[] {
                    "ffd8ffe00000", "89504e470d0a1a0afffffff4", "89504e470d0a1a0a7fffffff"
                }) {
            assertThat(ImageRules.isConvertible(Arrays.copyOf(HexFormat.of().parseHex(start), 99)))
                    .isFalse();
        }
    }
}
