package io.neurocache.edge.handler.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.neurocache.edge.handler.access.PasswordCheck.Result;
import io.neurocache.edge.model.environment.EdgeEnvironment;
import io.neurocache.testing.TestTimeouts;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.commons.codec.digest.Crypt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class PasswordCheckTest {
    private static final String SALT = "$5$rounds=1000$salt";
    private static final Map<String, String> USERS =
            Map.of(
                    "ali",
                    Crypt.crypt("sesame", SALT),
                    "long",
                    Crypt.crypt("x".repeat(256), SALT),
                    "longer",
                    Crypt.crypt("x".repeat(257), SALT),
                    "broken",
                    "$5$",
                    "htpasswd",
                    "$2y$05$abcdefghijklmnopqrstuuxXat57odQN9KtJ7jv7/euSZcGr1VWPq",
                    "caddy",
                    "$2a$04$abcdefghijklmnopqrstuuNp0iSvv2r.ZAevnGd29e5i7bPSbQf/C",
                    "cut",
                    "$2b$04$abcdefghijklmnopqrstuubzadhGtS2zEF.gu0yd0opP6cVzb.e0i");

    private final PasswordCheck passwords = new PasswordCheck(EdgeEnvironment.real());
    private final BlockingQueue<String> results = new LinkedBlockingQueue<>();
    private final CompletableFuture<Void> proceed = new CompletableFuture<>();

    @AfterEach
    void close() {
        proceed.complete(null);
        passwords.close();
    }

    private Runnable check(String client, String credentials) {
        return check(client, credentials, result -> results.add(client + " " + result));
    }

    private Runnable check(String client, String credentials, Consumer<Result> callback) {
        byte[] bytes = credentials.getBytes(StandardCharsets.UTF_8);
        String field = "Basic " + Base64.getEncoder().encodeToString(bytes);
        return passwords.check(USERS, field, client, callback);
    }

    private String next() throws InterruptedException {
        return results.poll(TestTimeouts.SECONDS, TimeUnit.SECONDS);
    }

    /** Keeps the thread busy checking a password until {@link #proceed} completes. */
    private void occupy(String client) throws InterruptedException {
        check(
                client,
                "ali:guess",
                _ -> {
                    results.add("busy");
                    proceed.join();
                });
        assertEquals("busy", next());
    }

    /** The hashes are from libxcrypt. */
    @Test
    void acceptsTheBcryptHashesOfOtherPrograms() throws Exception {
        for (String right :
                List.of("htpasswd:open: sésame", "caddy:open: sésame", "cut:" + "x".repeat(80))) {
            check("a", right);
            assertEquals("a PASSED", next(), right);
        }
        for (String wrong : List.of("htpasswd:open: sesame", "caddy:", "cut:" + "x".repeat(71))) {
            check("a", wrong);
            assertEquals("a FAILED", next(), wrong);
        }
    }

    @Test
    void hashesACorrectPasswordOnceInTheBackground() throws Exception {
        CompletableFuture<Thread> first = new CompletableFuture<>();
        check("a", "ali:sesame", _ -> first.complete(Thread.currentThread()));
        assertNotEquals(Thread.currentThread(), first.get(TestTimeouts.SECONDS, TimeUnit.SECONDS));
        occupy("other");

        check("a", "ali:sesame");
        assertEquals("a PASSED", results.poll());
        check("a", "ali:sesam");
        assertNull(results.poll());
        proceed.complete(null);
        assertEquals("a FAILED", next());
    }

    @Test
    void aPasswordHasAtMost256Bytes() throws Exception {
        check("a", "long:" + "x".repeat(256));
        assertEquals("a PASSED", next());
        check("a", "longer:" + "x".repeat(257));
        assertEquals("a FAILED", results.poll());
    }

    @Test
    void aCheckAgainstAnInvalidHashIsAnswered() throws Exception {
        check("a", "broken:x");
        assertEquals("a FAILED", next());
    }

    @Test
    void skipsADroppedCheck() throws Exception {
        occupy("other");
        check("gone", "ali:guess").run();
        check("a", "ali:sesame");
        proceed.complete(null);
        assertEquals("a PASSED", next());
    }

    @Test
    void aLoginOvertakesAFullQueueOfGuesses() throws Exception {
        occupy("guesser");
        for (int i = 0; i < 20_000 && results.isEmpty(); i++) {
            check("guesser", "ali:" + i);
        }
        assertEquals("guesser OVERLOADED", results.poll());

        check("a", "ali:sesame");
        assertEquals("guesser OVERLOADED", results.poll());
        proceed.complete(null);
        assertEquals("a PASSED", next());
    }

    @Test
    void aLoginWaitsForOneGuessOfEachOtherClient() throws Exception {
        occupy("other");
        for (int i = 0; i < 200; i++) {
            check("guesser " + i % 20, "ali:" + i);
        }
        check("a", "ali:sesame");
        proceed.complete(null);
        for (int i = 0; i < 20; i++) {
            assertEquals("guesser " + i + " FAILED", next());
        }
        assertEquals("a PASSED", next());
    }
}
