package io.neurocache.neurod;

import io.netty.channel.epoll.Epoll;
import io.netty.handler.codec.quic.Quic;
import io.netty.handler.ssl.OpenSsl;
import io.neurocache.raft.wire.JsonRecords;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import javax.net.ssl.SSLContext;

/**
 * Initializes libraries on background threads shortly before the main thread needs them. Library
 * initialization accounts for most of a node's startup time, and the libraries do not depend on
 * each other.
 *
 * <p>Nothing waits for these threads. If the main thread needs a class that is still being
 * initialized, the JVM blocks it until the class is ready.
 */
final class Preloader {
    private Preloader() {}

    /**
     * Starts initializing the JDK's cryptography and Jackson. Neither creates a logger, so this
     * method may be called before logging is configured.
     */
    static void loadJavaLibraries() {
        start(() -> {
            loadCryptography();
            JsonRecords.load();
        });
    }

    /**
     * Starts unpacking and linking Netty's native libraries. Call this method after logging is
     * configured. The components that use these libraries handle any that are unavailable.
     */
    static void loadNativeLibraries() {
        start(() -> {
            var _ = Epoll.isAvailable();
            var _ = Quic.isAvailable();
            var _ = OpenSsl.isAvailable();
        });
    }

    private static void loadCryptography() {
        try {
            // The JDK computes a large table when it first uses the P-256 curve.
            KeyPairGenerator keys = KeyPairGenerator.getInstance("EC");
            keys.initialize(new ECGenParameterSpec("secp256r1"));
            var _ = keys.generateKeyPair();
            var _ = SSLContext.getInstance("TLSv1.3");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK does not support P-256 or TLS 1.3", e);
        }
    }

    private static void start(Runnable task) {
        Thread.ofPlatform().daemon().name("preload").start(task);
    }
}
