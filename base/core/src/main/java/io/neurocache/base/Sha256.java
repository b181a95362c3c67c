package io.neurocache.base;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** SHA-256, which every Java platform has. */
public final class Sha256 {
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/]{42}[AEIMQUYcgkosw048]=");

    private Sha256() {}

    /** Returns a new digest, for input in several parts. */
    public static MessageDigest newDigest() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError("every Java platform must have SHA-256", e);
        }
    }

    public static byte[] of(byte[] bytes) {
        return newDigest().digest(bytes);
    }

    /** Returns the hash of a text in UTF-8. */
    public static byte[] of(String text) {
        return of(text.getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the hash in lower-case hexadecimal. */
    public static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(of(bytes));
    }

    public static String hex(String text) {
        return HexFormat.of().formatHex(of(text));
    }

    /** Returns whether some bytes end with the hash of those before it. */
    public static boolean endsWithOwnHash(byte[] bytes) {
        MessageDigest digest = newDigest();
        int end = bytes.length - digest.getDigestLength();
        if (end < 0) {
            return false;
        }
        digest.update(bytes, 0, end);
        return Arrays.equals(digest.digest(), Arrays.copyOfRange(bytes, end, bytes.length));
    }

    /** Returns the HMAC-SHA256 of some bytes with a key, which must not be empty. */
    public static byte[] hmac(byte[] key, byte[] bytes) {
        return newMac(key).doFinal(bytes);
    }

    /** Returns an HMAC-SHA256 with a key, which must not be empty. */
    public static Mac newMac(byte[] key) {
        try {
            Mac mac = Mac.getInstance("HmacSHA256");
            mac.init(new SecretKeySpec(key, "HmacSHA256"));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java platform must have HmacSHA256", e);
        }
    }

    /** Returns whether a text is a hash in padded Base64, in its one canonical spelling. */
    public static boolean isBase64(String text) {
        return BASE64.matcher(text).matches();
    }
}
