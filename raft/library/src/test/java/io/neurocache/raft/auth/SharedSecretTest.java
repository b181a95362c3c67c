package io.neurocache.raft.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The shared secret and what is derived from it. */
class SharedSecretTest {
    private static final String OLD = "an-old-secret-of-thirty-two-or-more";
    private static final String NEW = "another-secret-of-thirty-two-or-more";

    private static final byte[] VALUE = "a private key".getBytes(StandardCharsets.US_ASCII);

    @TempDir Path folder;

    private final SharedSecret secret = SharedSecret.of(List.of(OLD));

    /**
     * Computed by an independent implementation. If the derivation changed, upgraded nodes could
     * not authenticate with their clusters.
     */
    @ParameterizedTest
    @CsvSource({
        "example-secret-of-32-characters-or-more, "
                + "6314b130ae8517a3c7138b00f798d556b67066d41ee87daf2e135f4cfa01b6ad",
        "an-old-secret-of-thirty-two-or-more, "
                + "9697d1b1897491de454e59e5d0de1bcde8fbc4153a063e953b4dfc88a9b36a74",
        "another-secret-of-thirty-two-or-more, "
                + "4e0900070f63c8879656c491a92b4dcfdde86e51925977af0624a0f5a2e0d9a4",
        "ssssssssssssssssssssssssssssssss, "
                + "b5dfe89cfdf19ea363336c6343085a5c2d5d2cca0d8de7f7f1bf41620039e3c0"
    })
    void derivesTheExpectedCaKey(String text, String hash) {
        assertEquals(hash, SharedSecret.of(List.of(text)).authority().hash());
    }

    @Test
    void keysDependOnTheirPurposeAndSecret() {
        assertEquals(
                List.of("548386ac63d677e7552391921513191e87f058d6bdc7755e84554d806e7586c0"),
                secret.adminTokens());
        assertFalse(Arrays.equals(secret.keys("a").getFirst(), secret.keys("b").getFirst()));
        List<byte[]> rotated = SharedSecret.of(List.of(NEW, OLD)).keys("a");
        assertArrayEquals(secret.keys("a").getFirst(), rotated.getLast());
        assertFalse(Arrays.equals(rotated.getFirst(), rotated.getLast()));
    }

    @Test
    void aGeneratedSecretIsRandomPrivateAndKept() throws IOException {
        Path file = folder.resolve("secret");
        SharedSecret.createIfMissing(file);
        String text = SharedSecret.read(file).text();
        SharedSecret.createIfMissing(file);
        SharedSecret.createIfMissing(folder.resolve("other"));

        assertTrue(text.matches("[0-9a-f]{64}\\n"));
        assertEquals(text, Files.readString(file));
        assertNotEquals(text, Files.readString(folder.resolve("other")));
        assertEquals(
                "rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }

    @Test
    void unsealingRequiresTheSameNameAndSecret() {
        byte[] sealed = secret.seal("name", VALUE);
        SharedSecret.Opened opened = secret.open("name", sealed).orElseThrow();
        assertArrayEquals(VALUE, opened.value());
        assertTrue(opened.isCurrent());
        SharedSecret rotated = SharedSecret.of(List.of(NEW, OLD));
        assertArrayEquals(VALUE, rotated.open("name", sealed).orElseThrow().value());
        assertFalse(rotated.open("name", sealed).orElseThrow().isCurrent());
        assertFalse(Arrays.equals(sealed, secret.seal("name", VALUE)), "a nonce was used twice");

        assertTrue(secret.open("other", sealed).isEmpty());
        assertTrue(SharedSecret.of(List.of(NEW)).open("name", sealed).isEmpty());
        assertTrue(secret.open("name", VALUE).isEmpty(), "not sealed");
        for (int i = 0; i < sealed.length; i++) {
            byte[] changed = sealed.clone();
            changed[i] ^= 1;
            assertTrue(secret.open("name", changed).isEmpty(), "byte " + i);
        }
    }

    @Test
    void fileContainsASecretPerLine() throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), OLD + "\r\n\n" + NEW + "\n");
        SharedSecret read = SharedSecret.read(file);
        assertEquals(OLD + "\n" + NEW + "\n", read.text());
        assertThat(read.toString()).doesNotContain("secret-of");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\n\n", "short", "with a blank, though it is long enough", "ä"})
    void invalidSecretIsNotShownInTheError(String text) throws IOException {
        Path file = Files.writeString(folder.resolve("secret"), text);
        AuthException e = assertThrows(AuthException.class, () -> SharedSecret.read(file));
        assertThat(e.getMessage()).startsWith(file.toString());
        assertTrue(text.isBlank() || !e.getMessage().contains(text), e.getMessage());
    }

    @Test
    void errorNamesTheMissingFile() {
        Path none = folder.resolve("none");
        AuthException e = assertThrows(AuthException.class, () -> SharedSecret.read(none));
        assertEquals(none + ": no such file", e.getMessage());
    }
}
