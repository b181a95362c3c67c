package io.neurocache.edge.handler.access;

import io.neurocache.base.Budget;
import io.neurocache.base.Sha256;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.edge.model.environment.Worker;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.commons.codec.digest.Crypt;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.security.crypto.bcrypt.BCrypt;

/**
 * Checks user names and passwords (RFC 7617) against hashes of SHA-crypt and bcrypt.
 *
 * <p>Such a hash takes milliseconds on purpose. So it is computed on one thread of its own, and
 * only for credentials that have not passed yet; those that have are remembered as a keyed SHA-256.
 *
 * <p>The client with the fewest checks since the queue was last empty goes next, so guessing cannot
 * starve logins.
 *
 * <p>Safe from any thread; does not wait for a hash.
 */
public final class PasswordCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordCheck.class);
    private static final String BASIC = "Basic ";

    /** The time for a hash grows with the square of the length. */
    private static final int MAX_PASSWORD_BYTES = 256;

    /** Other programs ignore the rest of a password, too. */
    private static final int MAX_BCRYPT_BYTES = 72;

    private static final int MAX_WAITING = 2048;
    private static final int MAX_CLIENTS = 10_000;
    private static final int MAX_PASSED = 10_000;

    public enum Result {
        PASSED,
        /** The user or the password is wrong, or missing. */
        FAILED,
        /** Too many passwords are waiting to be checked, and most of them are this client's. */
        OVERLOADED
    }

    private final byte[] secret = new byte[32];
    private final Set<String> passed = ConcurrentHashMap.newKeySet();
    private final Worker hashing;

    /** Whether a run is queued. It takes all passwords that wait. */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    // Guarded by this.
    private final Budget places = new Budget(MAX_WAITING);
    private final Set<Attempt> waiting = new LinkedHashSet<>();
    private final Map<Object, Integer> checkedByClient = new HashMap<>();

    /** Creates a check that has seen no credentials. Its thread runs only while it is needed. */
    public PasswordCheck(EdgeEnvironment environment) {
        new SecureRandom().nextBytes(secret);
        hashing = environment.worker("edge-password");
    }

    /**
     * Checks the credentials of a request.
     *
     * @param users the hashes by user name, at least one
     * @param authorization the value of that field, or null
     * @param client the key of the client in a {@link Budget}
     * @param callback gets the result once, on any thread, unless the check is dropped. Must not
     *     block
     * @return drops the check if it still waits; to be run when the client has left
     */
    public Runnable check(
            Map<String, String> users,
            @Nullable String authorization,
            Object client,
            Consumer<Result> callback) {
        byte[] credentials = credentials(authorization);
        int colon = new String(credentials, StandardCharsets.ISO_8859_1).indexOf(':');
        if (colon < 0 || credentials.length - colon - 1 > MAX_PASSWORD_BYTES) {
            callback.accept(Result.FAILED);
            return () -> {};
        }
        String user = new String(credentials, 0, colon, StandardCharsets.UTF_8);
        String known = users.get(user);
        // An unknown user takes as long as a wrong password, so names cannot be probed.
        String hash = known == null ? users.values().iterator().next() : known;
        String fingerprint = fingerprint(hash, credentials);
        if (known != null && passed.contains(fingerprint)) {
            callback.accept(Result.PASSED);
            return () -> {};
        }
        byte[] password = Arrays.copyOfRange(credentials, colon + 1, credentials.length);
        BooleanSupplier isRight = () -> verify(password, hash, known == null ? null : fingerprint);
        Runnable drop = enqueue(client, isRight, callback);
        if (isScheduled.compareAndSet(false, true)) {
            hashing.execute(this::checkAll);
        }
        return drop;
    }

    /** A password that waits to be checked. Guarded by the lock of the check. */
    private final class Attempt {
        private final Object client;
        private final BooleanSupplier isRight;
        private final Consumer<Result> callback;
        private final Budget.Account place;

        Attempt(Object client, BooleanSupplier isRight, Consumer<Result> callback) {
            this.client = client;
            this.isRight = isRight;
            this.callback = callback;
            this.place = places.open(client, this::reject);
        }

        void reject() {
            remove(this);
            callback.accept(Result.OVERLOADED);
        }
    }

    private synchronized Runnable enqueue(
            Object client, BooleanSupplier isRight, Consumer<Result> callback) {
        Attempt attempt = new Attempt(client, isRight, callback);
        if (attempt.place.charge(1)) {
            waiting.add(attempt);
        } else {
            attempt.reject();
        }
        return () -> remove(attempt);
    }

    private synchronized void remove(Attempt attempt) {
        waiting.remove(attempt);
        attempt.place.close();
    }

    private void checkAll() {
        isScheduled.set(false);
        for (Attempt next = takeNext(); next != null; next = takeNext()) {
            next.callback.accept(next.isRight.getAsBoolean() ? Result.PASSED : Result.FAILED);
        }
    }

    private synchronized @Nullable Attempt takeNext() {
        if (waiting.isEmpty() || checkedByClient.size() >= MAX_CLIENTS) {
            checkedByClient.clear();
        }
        if (waiting.isEmpty()) {
            return null;
        }
        Attempt next =
                Collections.min(
                        waiting,
                        Comparator.comparing(each -> checkedByClient.getOrDefault(each.client, 0)));
        checkedByClient.merge(next.client, 1, Integer::sum);
        remove(next);
        return next;
    }

    /** Returns whether a password is right. The fingerprint is null for an unknown user. */
    private boolean verify(byte[] password, String hash, @Nullable String fingerprint) {
        if (fingerprint != null && passed.contains(fingerprint)) {
            return true;
        }
        if (!matches(password, hash) || fingerprint == null) {
            return false;
        }
        if (passed.size() >= MAX_PASSED) {
            passed.clear();
        }
        passed.add(fingerprint);
        return true;
    }

    private static byte[] credentials(@Nullable String authorization) {
        if (authorization == null
                || !authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return new byte[0];
        }
        try {
            return Base64.getDecoder().decode(authorization.substring(BASIC.length()).trim());
        } catch (IllegalArgumentException notBase64) {
            return new byte[0];
        }
    }

    /** Returns what is remembered instead of the password. */
    private String fingerprint(String hash, byte[] credentials) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(secret);
        digest.update(hash.getBytes(StandardCharsets.UTF_8));
        return Base64.getEncoder().encodeToString(digest.digest(credentials));
    }

    private static boolean matches(byte[] password, String hash) {
        try {
            if (hash.startsWith("$2")) {
                int length = Math.min(password.length, MAX_BCRYPT_BYTES);
                return BCrypt.checkpw(Arrays.copyOf(password, length), hash);
            }
            byte[] computed = Crypt.crypt(password, hash).getBytes(StandardCharsets.UTF_8);
            return MessageDigest.isEqual(computed, hash.getBytes(StandardCharsets.UTF_8));
        } catch (IllegalArgumentException invalidHash) {
            LOG.warn("cannot check a password: basic-auth has a hash that is not valid");
            return false;
        }
    }

    /** Drops the passwords that wait to be checked. */
    @Override
    public void close() {
        synchronized (this) {
            List.copyOf(waiting).forEach(this::remove);
        }
        hashing.close();
    }
}
