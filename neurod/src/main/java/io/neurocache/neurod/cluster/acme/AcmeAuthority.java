package io.neurocache.neurod.cluster.acme;

import io.neurocache.base.x509.Certificates;
import io.neurocache.edge.http.address.HostMap;
import io.neurocache.edge.model.config.Listener.Scheme;
import io.neurocache.edge.model.tls.AcmeCertificates;
import io.neurocache.edge.model.tls.ServerCertificate;
import io.neurocache.neurod.common.config.Acme;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.OrderBuilder;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.challenge.TlsAlpn01Challenge;
import org.shredzone.acme4j.challenge.TokenChallenge;
import org.shredzone.acme4j.connector.Connection;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.connector.Resource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.shredzone.acme4j.toolbox.JSONBuilder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A connection to a certificate authority. All methods block, each wait with a deadline. For one
 * thread at a time.
 */
final class AcmeAuthority implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeAuthority.class);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    private static final Duration DNS_TIMEOUT = Duration.ofMinutes(2);
    private static final String NO_ACCOUNT = "urn:ietf:params:acme:error:accountDoesNotExist";

    private final Acme acme;
    private final KeyPair account;
    private final HttpClient client;
    private final Session session;

    /** Makes the response to a challenge available on all nodes. */
    interface Publisher {
        /** Returns when the authority may ask any node. */
        void publish(String keyAuthorization) throws IOException, InterruptedException;
    }

    /** The time that the authority suggests, and when to ask again if it says so. */
    record RenewalWindow(Instant start, Instant end, @Nullable Instant nextCheck) {}

    /** Reads the file with the trusted authorities, but does not connect yet. */
    AcmeAuthority(Acme acme, KeyPair account) throws IOException, GeneralSecurityException {
        this.acme = acme;
        this.account = account;
        HttpClient.Builder builder =
                HttpClient.newBuilder()
                        .followRedirects(HttpClient.Redirect.NORMAL)
                        .connectTimeout(CONNECT_TIMEOUT);
        if (acme.authorities() != null) {
            var trust = Certificates.trusting(Certificates.read(acme.authorities()));
            builder.sslContext(Certificates.clientContext(trust.getTrustManagers()));
        }
        this.client = builder.build();
        this.session =
                new Session(
                        acme.directory(),
                        new GenericAcmeProvider() {
                            @Override
                            public HttpClient createHttpClient(NetworkSettings settings) {
                                return client;
                            }
                        });
    }

    /**
     * Orders a certificate for a host.
     *
     * @param attempt counted from 0; selects the challenge
     * @param replaced the certificate that it renews; null if it is the first
     * @throws AcmeException when the authority refuses, with its reason
     * @throws IOException when the cluster or the DNS does not take the response to the challenge
     */
    ServerCertificate order(
            String host, int attempt, @Nullable X509Certificate replaced, Publisher publisher)
            throws AcmeException, IOException, GeneralSecurityException, InterruptedException {
        Login login = login();
        OrderBuilder builder = login.newOrder().domain(host);
        if (replaced != null && session.resourceUrlOptional(Resource.RENEWAL_INFO).isPresent()) {
            AcmeCertificates.renewalId(replaced).ifPresent(builder::replaces);
        }
        Order order = builder.create();
        for (Authorization authorization : order.getAuthorizations()) {
            if (authorization.getStatus() != Status.VALID) {
                authorize(authorization, challengeType(acme, host, attempt), publisher);
            }
        }
        check(order.waitUntilReady(MAX_WAIT), order.getError());
        KeyPair keys = AcmeCertificates.newKeys();
        finalizeOrder(login, order, AcmeCertificates.request(host, keys));
        check(order.waitForCompletion(MAX_WAIT), order.getError());
        ServerCertificate issued =
                new ServerCertificate(
                        keys.getPrivate(), order.getCertificate().getCertificateChain());
        if (!issued.leaf().getPublicKey().equals(keys.getPublic())
                || !HostMap.covers(issued.hosts(), host)) {
            throw new AcmeException("the authority sent a certificate for another key or host");
        }
        return issued;
    }

    /** Returns the account of the key, and creates it if there is none. */
    private Login login() throws AcmeException {
        AccountBuilder builder =
                new AccountBuilder()
                        .addEmail(acme.email())
                        .agreeToTermsOfService()
                        .useKeyPair(account);
        Acme.Binding binding = acme.binding();
        if (binding == null) {
            return builder.createLogin(session);
        }
        try {
            // Some authorities accept a binding only once.
            return new AccountBuilder().onlyExisting().useKeyPair(account).createLogin(session);
        } catch (AcmeServerException e) {
            if (!e.getType().toString().equals(NO_ACCOUNT)) {
                throw e;
            }
            // By default a long key selects HS512, which several authorities reject.
            return builder.withKeyIdentifier(binding.keyId(), binding.hmac())
                    .withMacAlgorithm("HS256")
                    .createLogin(session);
        }
    }

    /** A failure may be due to a closed port or a foreign zone, so the challenges take turns. */
    static String challengeType(Acme acme, String host, int attempt) {
        List<String> types = new ArrayList<>();
        if (acme.dns() != null) {
            types.add(Dns01Challenge.TYPE);
        }
        for (Scheme scheme : host.startsWith("*") ? List.<Scheme>of() : acme.schemes()) {
            types.add(scheme == Scheme.HTTP ? Http01Challenge.TYPE : TlsAlpn01Challenge.TYPE);
        }
        return types.get(attempt % types.size());
    }

    /** Does what {@code Order.execute} does, which cannot be compiled without BouncyCastle. */
    private void finalizeOrder(Login login, Order order, byte[] request) throws AcmeException {
        try (Connection connection = session.connect()) {
            JSONBuilder claims = new JSONBuilder().putBase64("csr", request);
            connection.sendSignedRequest(order.getFinalizeLocation(), claims, login);
        }
    }

    private void authorize(Authorization authorization, String type, Publisher publisher)
            throws AcmeException, IOException, InterruptedException {

        TokenChallenge challenge =
                authorization
                        .<TokenChallenge>findChallenge(type)
                        .orElseThrow(
                                () -> new AcmeException("the authority does not offer " + type));
        Acme.Dns dns = acme.dns();
        if (dns == null || !(challenge instanceof Dns01Challenge byDns)) {
            publisher.publish(challenge.getAuthorization());
            trigger(authorization, challenge);
            return;
        }
        // The identifier of a wildcard's authorization is the domain above it.
        String name = "_acme-challenge." + authorization.getIdentifier().getDomain() + ".";
        DnsRecord record = new DnsRecord(dns, name, byDns.getDigest(), DNS_TIMEOUT);
        try {
            record.change(DnsRecord.Action.PRESENT);
            Thread.sleep(acme.dnsDelay());
            trigger(authorization, challenge);
        } finally {
            try {
                record.change(DnsRecord.Action.CLEANUP);
            } catch (IOException e) {
                LOG.warn("cannot remove the TXT record {}: {}", name, e.getMessage());
            }
        }
    }

    private static void trigger(Authorization authorization, Challenge challenge)
            throws AcmeException, InterruptedException {
        challenge.trigger();
        Status status = authorization.waitForCompletion(MAX_WAIT);
        check(
                status,
                authorization.findChallenge(challenge.getType()).flatMap(Challenge::getError));
    }

    private static void check(Status status, Optional<Problem> problem) throws AcmeException {
        if (status == Status.INVALID) {
            throw new AcmeException(
                    problem.flatMap(Problem::getDetail).orElse("the authority gave no reason"));
        }
    }

    /** Returns the suggested time for a renewal; empty if the authority has no such service. */
    Optional<RenewalWindow> renewalWindow(X509Certificate certificate)
            throws AcmeException, IOException {
        // The timeout of a request ends with the head of its response.
        CompletableFuture.delayedExecutor(1, TimeUnit.MINUTES).execute(this::close);
        Optional<String> id = AcmeCertificates.renewalId(certificate);
        String base =
                session.resourceUrlOptional(Resource.RENEWAL_INFO).map(Object::toString).orElse("");
        if (id.isEmpty() || base.isEmpty()) {
            return Optional.empty();
        }
        URI url = URI.create(base + (base.endsWith("/") ? "" : "/") + id.get());
        // Requests for this are not signed, so the account does not matter.
        RenewalInfo info =
                session.login(acme.directory().toURL(), account).bindRenewalInfo(url.toURL());
        Optional<Instant> nextCheck = info.fetch();
        return Optional.of(
                new RenewalWindow(
                        info.getSuggestedWindowStart(),
                        info.getSuggestedWindowEnd(),
                        nextCheck.orElse(null)));
    }

    /** Aborts requests in progress. */
    @Override
    public void close() {
        client.shutdownNow();
    }
}
