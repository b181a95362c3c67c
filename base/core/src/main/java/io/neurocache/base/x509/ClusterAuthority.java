package io.neurocache.base.x509;

import io.neurocache.base.Check;
import io.neurocache.base.Sha256;
import io.neurocache.base.x509.CertificateIssuer.Authority;
import io.neurocache.base.x509.CertificateIssuer.Validity;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.ECFieldFp;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import javax.crypto.KeyAgreement;

/**
 * The certificate authority of a cluster. Its P-256 key is computed from a seed, so all holders of
 * the cluster's secret have the same authority without exchanging anything.
 *
 * <p>During a rotation there is a seed, and an authority, for each secret. A chain then has a pair
 * for each: a certificate for the same key, followed by its authority. Other TLS software uses the
 * first pair and {@link ClusterTrust} any, so two sides need only one secret in common. Letting one
 * authority sign the other would be the usual way, but anyone could record that certificate, and
 * with it the old secret would remain valid after its removal.
 *
 * <p>Safe from any thread. Keys are computed at their first use, which takes a tenth of a second in
 * a new JVM.
 */
public final class ClusterAuthority {
    /** The size of a seed: 128 bits more than a key, so that its reduction has no usable bias. */
    public static final int SEED_BYTES = 48;

    // The subjects have a space, so the certificate of a site cannot have one of them.
    static final String NODE = "NeuroCache node";
    static final String OPERATOR = "NeuroCache operator";
    static final String EDGE = "NeuroCache edge";

    /** An authority ends with its secret, not on a date (RFC 5280 §4.1.2.5). */
    private static final Validity FOREVER =
            new Validity(Instant.EPOCH, Instant.parse("9999-12-31T23:59:59Z"));

    private final CertificateIssuer issuer = new CertificateIssuer(new SecureRandom());
    private final List<byte[]> seeds;
    private List<Authority> authorities = List.of();

    /** Creates the authorities of these seeds; the first is the current one. */
    public ClusterAuthority(List<byte[]> seeds) {
        Check.argument(
                !seeds.isEmpty() && seeds.stream().allMatch(seed -> seed.length == SEED_BYTES),
                "there must be a seed, and each must have 48 bytes");
        this.seeds = List.copyOf(seeds);
    }

    /** Returns the SHA-256 of an authority's public key (SubjectPublicKeyInfo), in hexadecimal. */
    public static String hashOf(X509Certificate authority) {
        return Sha256.hex(authority.getPublicKey().getEncoded());
    }

    /** Returns the {@linkplain #hashOf hash} of the current authority, the same on all nodes. */
    public String hash() {
        return hashes().getFirst();
    }

    public List<String> hashes() {
        return certificates().stream().map(ClusterAuthority::hashOf).toList();
    }

    /** Returns their certificates. Names and keys are the same on all nodes; signatures differ. */
    public List<X509Certificate> certificates() {
        return authorities().stream().map(Authority::certificate).toList();
    }

    /** Returns a value that changes with the authorities, without computing their keys. */
    public byte[] digest() {
        MessageDigest digest = Sha256.newDigest();
        seeds.forEach(digest::update);
        return digest.digest();
    }

    /** Issues the chain of a node's Raft port, which both accepts and opens connections. */
    public List<X509Certificate> node(PublicKey key, Validity validity)
            throws GeneralSecurityException {
        return chain(NODE, key, validity, CertificateIssuer.SERVER_AND_CLIENT);
    }

    /** Issues the chain of an operator, which only opens connections. */
    public List<X509Certificate> operator(PublicKey key, Validity validity)
            throws GeneralSecurityException {
        return chain(OPERATOR, key, validity, CertificateIssuer.CLIENT);
    }

    /** Issues the chain of a node's edge listener. */
    public List<X509Certificate> edge(PublicKey key, SubjectNames names, Validity validity)
            throws GeneralSecurityException {
        byte[] alternativeNames = CertificateIssuer.alternativeNames(names);
        return chain(EDGE, key, validity, CertificateIssuer.SERVER, alternativeNames);
    }

    /** Issues the development certificate of a site, which {@link ClusterTrust} never accepts. */
    public X509Certificate site(PublicKey key, SubjectNames names, Validity validity)
            throws GeneralSecurityException {
        return issuer.server(key, names, validity, authorities().getFirst());
    }

    private List<X509Certificate> chain(
            String subject, PublicKey key, Validity validity, byte[]... extensions)
            throws GeneralSecurityException {
        List<X509Certificate> chain = new ArrayList<>();
        for (Authority authority : authorities()) {
            chain.add(issuer.leaf(key, subject, validity, authority, extensions));
            chain.add(authority.certificate());
        }
        return chain;
    }

    private synchronized List<Authority> authorities() {
        if (authorities.isEmpty()) {
            authorities = seeds.stream().map(this::authorityOf).toList();
        }
        return authorities;
    }

    private Authority authorityOf(byte[] seed) {
        try {
            KeyPair keys = keysOf(seed);
            // Browsers list authorities by name; the hash distinguishes those of several clusters.
            String name =
                    "NeuroCache CA " + Sha256.hex(keys.getPublic().getEncoded()).substring(0, 8);
            return new Authority(issuer.authority(name, keys, FOREVER), keys.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new AssertionError("every Java platform must have P-256", e);
        }
    }

    /**
     * Reduces a seed to a private key as in FIPS 186-5 §A.2.1. A key generator with a seeded random
     * source would depend on how the JDK draws from it.
     *
     * <p>The JDK has no method for the public key. But a key agreement with the base point yields
     * its x, the curve's equation leaves two values for y, and a signature shows which one it is.
     */
    private static KeyPair keysOf(byte[] seed) throws GeneralSecurityException {
        AlgorithmParameters named = AlgorithmParameters.getInstance("EC");
        named.init(new ECGenParameterSpec("secp256r1"));
        ECParameterSpec p256 = named.getParameterSpec(ECParameterSpec.class);
        KeyFactory factory = KeyFactory.getInstance("EC");
        BigInteger range = p256.getOrder().subtract(BigInteger.ONE);
        BigInteger scalar = new BigInteger(1, seed).mod(range).add(BigInteger.ONE);
        PrivateKey key = factory.generatePrivate(new ECPrivateKeySpec(scalar, p256));

        KeyAgreement agreement = KeyAgreement.getInstance("ECDH");
        agreement.init(key);
        agreement.doPhase(
                factory.generatePublic(new ECPublicKeySpec(p256.getGenerator(), p256)), true);
        BigInteger x = new BigInteger(1, agreement.generateSecret());
        BigInteger p = ((ECFieldFp) p256.getCurve().getField()).getP();
        BigInteger square =
                x.pow(3).add(p256.getCurve().getA().multiply(x)).add(p256.getCurve().getB());
        BigInteger y = square.modPow(p.add(BigInteger.ONE).shiftRight(2), p); // As p mod 4 = 3.
        PublicKey first = factory.generatePublic(new ECPublicKeySpec(new ECPoint(x, y), p256));
        var second = new ECPublicKeySpec(new ECPoint(x, p.subtract(y)), p256);
        return new KeyPair(
                PrivateKeys.matches(key, first) ? first : factory.generatePublic(second), key);
    }
}
