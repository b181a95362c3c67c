package io.neurocache.edge.model.config;

import io.neurocache.base.Check;
import io.neurocache.edge.http.Tokens;
import io.neurocache.edge.http.address.AddressRange;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Who may use a route: the restrictions of all its rules.
 *
 * @param allow lists of addresses; a client must be on each of them
 * @param deny lists of addresses that may not, even if they are allowed
 * @param users passwords by user name, hashed with SHA-crypt or bcrypt; a client must be in each
 *     map
 * @param rateLimits each of them counts the request
 * @param signatures a URL must be signed for each
 * @param services each of them must approve the request
 */
public record AccessRules(
        List<List<AddressRange>> allow,
        List<List<AddressRange>> deny,
        List<Map<String, String>> users,
        List<RateLimit> rateLimits,
        List<SignedUrls> signatures,
        List<ForwardAuth> services) {
    /** SHA-crypt with at most a million rounds, or bcrypt up to cost 14: about a second. */
    private static final Pattern PASSWORD_HASH =
            Pattern.compile(
                    "\\$(5\\$(rounds=\\d{4,6}\\$)?[./\\w]{1,16}\\$[./\\w]{43}"
                            + "|6\\$(rounds=\\d{4,6}\\$)?[./\\w]{1,16}\\$[./\\w]{86}"
                            + "|2[aby]\\$(0[4-9]|1[0-4])\\$[./A-Za-z0-9]{53})");

    static String passwordHash(String text) {
        Check.argument(
                PASSWORD_HASH.matcher(text).matches(),
                "must be a hash from \"openssl passwd -6\", not a password; or bcrypt with a"
                        + " cost of 4 to 14");
        return text;
    }

    /**
     * How many requests each client address may send.
     *
     * @param requests from 1 to {@link #MAX_REQUESTS}, in one burst or spread over the period
     * @param period from 1 s to {@link #MAX_PERIOD}
     * @param id distinguishes the limits of different rules
     */
    public record RateLimit(int requests, Duration period, int id) {
        public static final int MAX_REQUESTS = 1_000_000;

        public static final Duration MAX_PERIOD = Duration.ofDays(1);

        public RateLimit {
            boolean isPeriod = period.toSeconds() >= 1 && period.compareTo(MAX_PERIOD) <= 0;
            Check.argument(
                    requests >= 1 && requests <= MAX_REQUESTS && isPeriod,
                    "must be 1 to " + MAX_REQUESTS + " requests in 1s to 1d");
        }

        /** Parses a limit such as {@code 100/1m} or {@code 10/s}. Its ID is 0. */
        static RateLimit parse(String text) {
            int slash = text.indexOf('/');
            long requests = Tokens.digits(text.substring(0, Math.max(slash, 0)), Integer.MAX_VALUE);
            Check.argument(
                    requests != Tokens.NOT_A_NUMBER,
                    "must be REQUESTS/TIME, such as 100/1m or 10/s");
            String period = text.substring(slash + 1);
            return new RateLimit(
                    (int) requests,
                    Units.parseDuration(period.matches("[a-z]+") ? "1" + period : period),
                    0);
        }

        @Override
        public String toString() {
            return requests + "/" + Units.formatDuration(period);
        }
    }

    /** Returns whether only some clients may use the route. With {@code deny} it stays public. */
    public boolean isRestricted() {
        return !allow.isEmpty() || !users.isEmpty() || !signatures.isEmpty() || !services.isEmpty();
    }

    /** Returns the fields that the services add to requests, to name the user. */
    public List<String> identityFields() {
        return services.stream().flatMap(service -> service.copied().stream()).toList();
    }

    /** Returns whether a client that passes other rules would pass these for another URL. */
    boolean followFrom(AccessRules passed, InetAddress client) {
        return permits(client)
                && signatures.isEmpty()
                && passed.users.containsAll(users)
                && passed.services.containsAll(services);
    }

    public boolean permits(InetAddress address) {
        for (int index = 0; index < allow.size(); index++) {
            if (!AddressRange.anyContains(allow.get(index), address)) {
                return false;
            }
        }
        for (int index = 0; index < deny.size(); index++) {
            if (AddressRange.anyContains(deny.get(index), address)) {
                return false;
            }
        }
        return true;
    }
}
