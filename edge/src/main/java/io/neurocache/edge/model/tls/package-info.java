/**
 * The node's TLS certificates, which are read from the operator's PEM files or issued by the
 * cluster's own certificate authority. This package uses only the JDK's cryptography.
 *
 * <pre>{@code
 * CertificateSource source = new CertificateSource.Development(dataDirectory.resolve("tls"));
 * ServerCertificate certificate = source.load(authority, Clock.systemUTC());
 * SslContextBuilder.forServer(certificate.key(), certificate.chain());
 * }</pre>
 *
 * <p>Classes in this package are thread-safe unless documented otherwise.
 */
package io.neurocache.edge.model.tls;
