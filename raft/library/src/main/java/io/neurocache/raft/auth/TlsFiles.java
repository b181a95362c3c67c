package io.neurocache.raft.auth;

import java.nio.file.Path;

/**
 * The PEM files of one side of a connection.
 *
 * @param certificate the certificate, followed by intermediate ones up to the authority
 * @param key the private key of the certificate, in PKCS#8 and not encrypted
 * @param authority the certificates of the cluster's authority, which signs all trusted
 *     certificates
 */
public record TlsFiles(Path certificate, Path key, Path authority) {}
