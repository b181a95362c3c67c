package io.neurocache.base.x509;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.util.Base64;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Iterator;
import java.util.List;

/**
 * Rejects certificates that would be expensive for the JDK to parse. With deeply nested algorithm
 * identifiers, a certificate of 2 KB can occupy a thread for years. With many elements of
 * indefinite length, a certificate of 100 KB can take up a gigabyte of memory.
 *
 * <p>A trust manager cannot perform this check, because the JDK parses a peer's certificates before
 * it calls the trust manager. Only {@link CertificateFactory#generateCertificate}, which TLS
 * handshakes use, is guarded.
 */
public final class GuardedCertificateFactory extends CertificateFactorySpi {
    /** The maximum size of a certificate, which matches the JDK's limit for a TLS message. */
    private static final int MAX_BYTES = 32 << 10;

    /** A real certificate contains this byte only by chance, typically fewer than ten times. */
    private static final byte INDEFINITE_LENGTH = (byte) 0x80;

    private static final int MAX_INDEFINITE_LENGTHS = 64;

    /** Roughly how much a certificate with many small fields grows when it is parsed. */
    private static final int PARSED_BYTES_PER_BYTE = 20;

    /** The largest parsed size of a certificate that may stay in the JDK's cache. */
    private static final int MAX_CACHED_BYTES = 64 << 10;

    /** The deepest nesting in a real certificate, which occurs in an RSASSA-PSS public key. */
    private static final int MAX_DEPTH = 8;

    /** The depth of the unique IDs, which are the only fields with an implicit tag. */
    private static final int UNIQUE_ID_DEPTH = 3;

    /**
     * The object identifier of RSAES-OAEP, which TLS does not use. The JDK looks for algorithms in
     * its parameters regardless of their tag, so even a string could hide the nesting.
     */
    private static final byte[] OAEP = HexFormat.of().parseHex("2a864886f70d010107");

    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int SEQUENCE = 0x30;
    private static final int CONSTRUCTED = 0x20;
    private static final int CONTEXT = 0x80;
    private static final int LONG_LENGTH = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;
    private static final String MALFORMED = "the certificate is malformed";

    private final CertificateFactory jdk;

    /**
     * Creates a factory that delegates to the JDK's own. The JDK calls this constructor.
     *
     * @throws GeneralSecurityException if the JDK's factory is not available
     */
    public GuardedCertificateFactory() throws GeneralSecurityException {
        jdk = CertificateFactory.getInstance("X.509", "SUN");
    }

    /**
     * Makes this class the default X.509 factory of the entire JVM. Call this method before using
     * Netty's TLS classes, because they keep the factory that they get first.
     */
    public static void install() {
        var provider = new GuardProvider();
        provider.put("CertificateFactory.X.509", GuardedCertificateFactory.class.getName());
        Security.insertProviderAt(provider, 1);
    }

    @Override
    public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
        try {
            InputStream input = in.markSupported() ? in : new BufferedInputStream(in);
            input.mark(Integer.MAX_VALUE);
            byte[] bytes = input.readAllBytes();
            input.reset();
            if (!isSequence(bytes)) {
                // The JDK accepts PEM even in a handshake, which would hide the nesting.
                bytes = decodePem(bytes);
                input = new ByteArrayInputStream(bytes);
            }
            if (!isSequence(bytes)) {
                throw new CertificateException(MALFORMED);
            }
            ByteBuffer der = ByteBuffer.wrap(bytes);
            checkElement(der, 1);
            int parsedBytes = checkParsedSize(der.flip());
            Certificate certificate = jdk.generateCertificate(input);
            if (parsedBytes > MAX_CACHED_BYTES) {
                clearCache();
            }
            return certificate;
        } catch (IOException | IllegalArgumentException | BufferUnderflowException e) {
            throw new CertificateException(MALFORMED, e);
        }
    }

    private static boolean isSequence(byte[] bytes) {
        return bytes.length > 0 && bytes[0] == SEQUENCE;
    }

    private static byte[] decodePem(byte[] pem) {
        String[] parts = new String(pem, ISO_8859_1).split("-----", 4);
        return Base64.getMimeDecoder().decode(parts.length == 4 ? parts[2] : "");
    }

    /**
     * Limits the memory that the parsed certificate needs. For each element of indefinite length,
     * the JDK keeps a copy of all the bytes that follow. Because extensions can hide such elements
     * under any tag, this method counts every byte that might introduce one.
     *
     * @return an estimate of the parsed certificate's size in bytes
     */
    private static int checkParsedSize(ByteBuffer der) throws CertificateException {
        if (der.limit() > MAX_BYTES) {
            throw new CertificateException("the certificate is larger than 32 KiB");
        }
        int count = 0;
        while (der.hasRemaining()) {
            if (der.get() == INDEFINITE_LENGTH && ++count > MAX_INDEFINITE_LENGTHS) {
                throw new CertificateException("parsing the certificate might use too much memory");
            }
        }
        return der.limit() * (PARSED_BYTES_PER_BYTE + count);
    }

    /**
     * Empties the JDK's cache of 750 parsed certificates, so that large ones cannot fill the heap.
     */
    @SuppressWarnings("NullAway") // A null stream is the only way to clear the cache.
    private void clearCache() {
        try {
            var _ = jdk.generateCertificate(null);
        } catch (CertificateException _) {
            // The JDK always reports the missing stream after it has cleared the cache.
        }
    }

    /** Consumes one DER element and checks everything that is nested in it. */
    private static void checkElement(ByteBuffer der, int depth) throws CertificateException {
        int tag = der.get();
        int length = readLength(der);
        int start = der.position();
        ByteBuffer content = der.position(start + length).slice(start, length);
        if (tag == OBJECT_IDENTIFIER && content.equals(ByteBuffer.wrap(OAEP))) {
            throw new CertificateException("certificates that use RSAES-OAEP are not supported");
        }
        boolean isConstructed = (tag & CONSTRUCTED) != 0;
        // The JDK looks for algorithms under a context-specific tag even if the tag is primitive.
        boolean mayHideNesting = !isConstructed && (tag & CONTEXT) != 0 && depth > UNIQUE_ID_DEPTH;
        if (mayHideNesting || (isConstructed && depth > MAX_DEPTH)) {
            throw new CertificateException("the certificate's fields are nested too deeply");
        }
        while (isConstructed && content.hasRemaining()) {
            checkElement(content, depth + 1);
        }
    }

    /** Rejects indefinite lengths, because the JDK rewrites such elements before it parses them. */
    private static int readLength(ByteBuffer der) throws CertificateException {
        int first = Byte.toUnsignedInt(der.get());
        if (first < LONG_LENGTH) {
            return first;
        }
        int count = first - LONG_LENGTH;
        if (count == 0 || count > MAX_LENGTH_BYTES) {
            throw new CertificateException(MALFORMED);
        }
        int length = 0;
        for (int i = 0; i < count; i++) {
            length = (length << Byte.SIZE) | Byte.toUnsignedInt(der.get());
        }
        return length;
    }

    @Override
    public Collection<? extends Certificate> engineGenerateCertificates(InputStream in)
            throws CertificateException {
        return jdk.generateCertificates(in);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
        return jdk.generateCertPath(in);
    }

    @Override
    public CertPath engineGenerateCertPath(InputStream in, String encoding)
            throws CertificateException {
        return jdk.generateCertPath(in, encoding);
    }

    @Override
    public CertPath engineGenerateCertPath(List<? extends Certificate> certificates)
            throws CertificateException {
        return jdk.generateCertPath(certificates);
    }

    @Override
    public Iterator<String> engineGetCertPathEncodings() {
        return jdk.getCertPathEncodings();
    }

    @Override
    public CRL engineGenerateCRL(InputStream in) throws CRLException {
        return jdk.generateCRL(in);
    }

    @Override
    public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
        return jdk.generateCRLs(in);
    }

    /** The security provider through which the JDK finds this factory. */
    private static final class GuardProvider extends Provider {
        private static final long serialVersionUID = 1;

        GuardProvider() {
            super("NeuroCache", "1", "Rejects certificates that are expensive to parse");
        }
    }
}
