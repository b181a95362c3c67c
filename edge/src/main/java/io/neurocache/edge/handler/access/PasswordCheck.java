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
 * Verifies HTTP Basic credentials (RFC 7617) against SHA-crypt and bcrypt hashes, for routes that
 * use {@code basic-auth}.
 *
 * <p>These hashes deliberately take milliseconds to compute, so they are computed on a dedicated
 * thread. Credentials that have been verified once are remembered as a keyed SHA-256 fingerprint,
 * which lets later requests skip the slow hash.
 *
 * <p>The queue favors the client that has had the fewest checks since the queue was last empty, so
 * that a client guessing passwords cannot starve legitimate logins.
 *
 * <p>This class is thread-safe, and callers never block while a hash is computed.
 */
public final class PasswordCheck implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PasswordCheck.class);
    private static final String BASIC = "Basic ";

    /**
     * The maximum password length. It is limited because hashing time grows quadratically with the
     * length.
     */
    private static final int MAX_PASSWORD_BYTES = 256;

    /**
     * The number of password bytes that bcrypt uses. Longer passwords are truncated, as in other
     * bcrypt implementations.
     */
    private static final int MAX_BCRYPT_BYTES = 72;

    private static final int MAX_WAITING = 2048;
    private static final int MAX_CLIENTS = 10_000;
    private static final int MAX_PASSED = 10_000;

    /** The outcome of a password check. */
    public enum Result {
        PASSED,
        /** The user name or password is wrong or missing. */
        FAILED,
        /**
         * The check was shed because the queue is full and this client has the most queued checks.
         */
        OVERLOADED
    }

    private final byte[] secret = new byte[32];
    private final Set<String> passed = ConcurrentHashMap.newKeySet();
    private final Worker hashing;

    /** Whether a task that drains the queue has been scheduled. */
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    // The following fields are guarded by this object's lock.
    private final Budget places = new Budget(MAX_WAITING);
    private final Set<Attempt> waiting = new LinkedHashSet<>();
    private final Map<Object, Integer> checkedByClient = new HashMap<>();

    /**
     * Creates an instance with no remembered credentials. Its hashing thread runs only while it is
     * needed.
     */
    public PasswordCheck(EdgeEnvironment environment) {
        new SecureRandom().nextBytes(secret);
        hashing = environment.worker("edge-password");
    }

    /**
     * Checks a request's credentials, asynchronously if a hash has to be computed.
     *
     * @param users the password hashes by user name. The map must not be empty.
     * @param authorization the value of the {@code Authorization} header, or null if it is absent
     * @param client the key that identifies the client in a {@link Budget}
     * @param callback receives the result once, on any thread, unless the check is canceled. It
     *     must not block.
     * @return an action that cancels the check if it is still queued. The caller should run the
     *     action when the client disconnects.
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
        // Compute a hash even for an unknown user, so that response times do not reveal which user
        // names exist.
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

    /** A queued password check, guarded by the lock of the enclosing instance. */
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

    /**
     * Returns whether a password is correct, and remembers its fingerprint if so. The fingerprint
     * is null for an unknown user, who is always rejected.
     */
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

    /**
     * Decodes Basic credentials to {@code user:password}. Any other value yields an empty array.
     */
    static byte[] credentials(@Nullable String authorization) {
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

    /** Returns a keyed hash of the credentials, which is remembered in place of the password. */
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
            LOG.warn("cannot check a password: the basic-auth setting contains an invalid hash");
            return false;
        }
    }

    /** Discards the queued checks and stops the hashing thread. */
    @Override
    public void close() {
        synchronized (this) {
            List.copyOf(waiting).forEach(this::remove);
        }
        hashing.close();
    }
}
