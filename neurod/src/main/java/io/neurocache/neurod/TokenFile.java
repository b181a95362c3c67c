package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.neurocache.base.AtomicFiles;
import io.neurocache.edge.access.AccessToken;
import io.neurocache.neurod.config.StartException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.SecureRandom;
import java.util.Base64;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file with the access token that remote writes and admin requests need: {@code nc_} and 256
 * random bits in base64url, readable by its owner only. Operators may replace the token with their
 * own.
 */
final class TokenFile {
    private static final Logger LOG = LoggerFactory.getLogger(TokenFile.class);

    private static final int SECRET_BYTES = 32;

    private TokenFile() {}

    /** Reads the token, which only its owner may read. The first start creates it. */
    static AccessToken ensure(Path file, SecureRandom random) throws StartException {
        try {
            if (!Files.exists(file)) {
                AtomicFiles.writeSecret(file, (generate(random) + "\n").getBytes(US_ASCII));
                LOG.info("created a token for remote requests in {}", file);
            }
            return read(file);
        } catch (IOException e) {
            throw StartException.of(
                    "cannot use the token file " + file,
                    "give the user that runs neurod read and write permission",
                    e);
        }
    }

    static String generate(SecureRandom random) {
        byte[] secret = new byte[SECRET_BYTES];
        random.nextBytes(secret);
        return "nc_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
    }

    private static AccessToken read(Path file) throws IOException, StartException {
        String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
        if (!mode.endsWith("------")) {
            throw new StartException(
                    "the token file " + file + " is accessible to other users",
                    "chmod 600 "
                            + file
                            + "; if others may have read it, delete it to get a new token");
        }
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(AccessToken.MAX_CHARS + 2), US_ASCII).strip();
        }
        try {
            return AccessToken.of(text);
        } catch (IllegalArgumentException e) {
            throw new StartException(
                    "the token file " + file + " does not contain a valid token: " + e.getMessage(),
                    "delete it; neurod creates a new token on the next start",
                    e);
        }
    }
}
