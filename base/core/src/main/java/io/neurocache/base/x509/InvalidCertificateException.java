package io.neurocache.base.x509;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Thrown when a certificate or key cannot be used. The message names the file and the remedy. */
public final class InvalidCertificateException extends IOException {
    public InvalidCertificateException(String message) {
        super(message);
    }

    public InvalidCertificateException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
