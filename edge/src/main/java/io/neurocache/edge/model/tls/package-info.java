/**
 * The certificate of the edge: read from an operator's PEM files, or issued by the cluster's
 * authority. Depends only on the JDK.
 *
 * <pre>{@code
 * CertificateSource source = new CertificateSource.Development(dataDirectory.resolve("tls"));
 * ServerCertificate certificate = source.load(authority, Clock.systemUTC());
 * SslContextBuilder.forServer(certificate.key(), certificate.chain());
 * }</pre>
 *
 * <p>Unless a class says otherwise, it is safe from any thread.
 */
package io.neurocache.edge.model.tls;
