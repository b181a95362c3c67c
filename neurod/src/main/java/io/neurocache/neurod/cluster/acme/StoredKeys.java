package io.neurocache.neurod.cluster.acme;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;

/** Converts an EC key pair to and from one line of text for the {@link SealedStore}. */
final class StoredKeys {
    private StoredKeys() {}

    static String text(KeyPair keys) {
        Base64.Encoder base64 = Base64.getEncoder();
        return base64.encodeToString(keys.getPublic().getEncoded())
                + " "
                + base64.encodeToString(keys.getPrivate().getEncoded());
    }

    static KeyPair parse(String text) throws GeneralSecurityException {
        String[] keys = text.split(" ", 2);
        Base64.Decoder base64 = Base64.getDecoder();
        KeyFactory factory = KeyFactory.getInstance("EC");
        return new KeyPair(
                factory.generatePublic(new X509EncodedKeySpec(base64.decode(keys[0]))),
                factory.generatePrivate(new PKCS8EncodedKeySpec(base64.decode(keys[1]))));
    }
}
