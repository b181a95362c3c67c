package io.neurocache.edge.cache.fill;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.edge.cache.fill.Fingerprint.Comparison;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.rules.Audience;
import io.neurocache.edge.http.rules.CacheKey;
import io.neurocache.edge.http.rules.Conditional;
import io.neurocache.edge.http.rules.Slices;
import io.neurocache.edge.http.rules.Storability;
import io.neurocache.edge.model.coherence.ActivePurges;
import io.neurocache.edge.model.coherence.ActivePurges.Verdict;
import io.neurocache.edge.model.coherence.Cluster;
import io.neurocache.edge.model.environment.EdgeContext;
import io.neurocache.edge.model.environment.SteadyClock;
import io.neurocache.edge.store.Acquired;
import io.neurocache.edge.store.ObjectRef;
import io.neurocache.edge.store.ResponseStore;
import io.neurocache.edge.store.StoredHead;
import io.neurocache.edge.store.Variants;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether the origin sends the same response to a <i>guest</i> (a client without
 * credentials) as to a <i>member</i> (a client with credentials). Responses to members are not
 * stored (see {@link Audience}), so without this check, a site that gives every visitor a cookie
 * would never have a cache hit.
 *
 * <p>The check begins only after the origin has responded to the member, so it cannot consume a
 * single-use link. It has three steps:
 *
 * <ol>
 *   <li>Unless a fresh guest response is already stored, an ordinary {@link Fill} repeats the
 *       request without credentials. Only the response to this second request is stored.
 *   <li>Meanwhile, the check computes a checksum of the member's response body as it passes
 *       through.
 *   <li>If the responses are identical, the stored response may from then on be served to requests
 *       whose credentials have the same names as the member's. If the responses differ, the stored
 *       response is not served to such requests.
 * </ol>
 *
 * <p>Other members that request the object during the check wait for the result, up to a timeout.
 *
 * <p>On a route whose lifetime comes from a recognized preset, the client's address counts as a
 * credential too. In such an <i>address check</i>, the first client takes the role of the member,
 * and the fill repeats its request as a <i>stranger</i>, with an address that is not on any allow
 * list. Only the stranger's response is ever stored. If the two responses are similar, later fills
 * use the stranger's address from the start, so the page costs only one extra request.
 *
 * <p>Except for {@link #defer} and {@link #isOfAddress}, all methods must be called on the event
 * loop of the member's fill.
 */
final class GuestCheck {
    /**
     * The size of the largest body that the check waits for. Larger bodies may take minutes to
     * arrive, so they are compared by their validators if they have any.
     */
    private static final long MAX_AWAITED_BYTES = 1024 * 1024;

    /**
     * The backoff after an origin error or a concurrent purge. It is short because the next attempt
     * may well succeed.
     */
    private static final Duration FAILURE_BACKOFF = Duration.ofSeconds(1);

    /**
     * The maximum number of attempts to update the stored response's {@link Audience}. Two attempts
     * are needed because the compressor may replace the stored response once during the update.
     */
    private static final int MAX_UPDATE_ATTEMPTS = 2;

    /**
     * The fraction by which the lengths of the two responses may differ in an address check. Many
     * pages contain a nonce or a timestamp, so they are never identical.
     */
    private static final double LENGTH_TOLERANCE = 0.1;

    private final SteadyClock clock;
    private final Cluster cluster;
    private final ResponseStore store;
    private final Variants variants;
    private final KeyHints hints;
    private final OriginAllowance allowance;
    private final AtomicInteger waiting;
    private final Fetcher fetcher;
    private final GuestChecks checks;

    private final FillRequest member;
    private final FillRequest guest;
    private final ResponseHead response;
    private final long announcedLength;
    private final Duration lifetime;
    private final boolean isOfAddress;
    private final EventLoop loop;

    private final CRC32C checksum = new CRC32C();
    private long receivedBytes;

    /**
     * The number of bytes that were sent to the member but have not yet been credited against the
     * cost of the guest fetch.
     */
    private long uncreditedBytes;

    private boolean hasFetched;

    /** The fingerprint of the member's response, or null while its body is still arriving. */
    private @Nullable Fingerprint memberFingerprint;

    private boolean hasGuestResponse;
    private @Nullable Future<?> timeoutTimer;

    /**
     * Whether the stored response may be served to the member. The disk thread that compares the
     * responses writes this field.
     */
    private volatile boolean isAdmitted;

    // Guarded by this.
    private final Set<WaitingRequest> deferred = new LinkedHashSet<>();
    private boolean isDeferring = true;

    /** Runs the fill that repeats a member's request without its credentials. */
    interface Fetcher {
        /**
         * Starts a fill on the current event loop, unless the object is already being fetched.
         *
         * @param asStranger whether to hide the client's address from the origin
         * @param stale a stored response to validate, or null. The caller retains ownership of its
         *     reference.
         * @param whenClosed receives true if the origin's response was uncacheable
         */
        void fetch(
                FillRequest guest,
                boolean asStranger,
                EventLoop loop,
                @Nullable StaleResponse stale,
                Consumer<Boolean> whenClosed);
    }

    /**
     * Creates a check. Call {@link #start} to begin it.
     *
     * @param guest the member's request without its credentials
     * @param response the status and headers that the member received
     * @param bodyLength the length of the member's response body in bytes, or -1 if it is unknown
     * @param lifetime the freshness lifetime of the member's response
     * @param isOfAddress whether this is an address check
     */
    GuestCheck(
            EdgeContext context,
            ResponseStore store,
            Variants variants,
            KeyHints hints,
            OriginAllowance allowance,
            AtomicInteger waiting,
            Fetcher fetcher,
            GuestChecks checks,
            FillRequest member,
            FillRequest guest,
            ResponseHead response,
            long bodyLength,
            Duration lifetime,
            boolean isOfAddress,
            EventLoop loop) {
        this.clock = context.clock();
        this.cluster = context.cluster();
        this.store = store;
        this.variants = variants;
        this.hints = hints;
        this.allowance = allowance;
        this.waiting = waiting;
        this.fetcher = fetcher;
        this.checks = checks;
        this.member = member;
        this.guest = guest;
        this.response = response;
        Slices slices = Slices.of(response.fields());
        this.announcedLength = slices == null ? bodyLength : slices.length();
        this.lifetime = lifetime;
        this.isOfAddress = isOfAddress;
        this.loop = loop;
    }

    boolean isOfAddress() {
        return isOfAddress;
    }

    /** Begins the check. Other members wait for the result for at most the given timeout. */
    void start(Duration timeout) {
        timeoutTimer = loop.schedule(this::onTimeout, timeout.toNanos(), TimeUnit.NANOSECONDS);
        boolean hasValidator =
                response.fields().contains("ETag") || response.fields().contains("Last-Modified");
        if (isLong() && hasValidator) {
            bodyEnded(false);
        }
        loop.execute(this::fetchAsGuest);
    }

    /**
     * Adds the next chunk of the member's response body to the checksum. The caller retains
     * ownership of the buffer.
     */
    void received(ByteBuf data) {
        if (memberFingerprint == null) {
            receivedBytes += data.readableBytes();
            for (ByteBuffer part : data.nioBuffers()) {
                checksum.update(part);
            }
        }
    }

    /**
     * Credits the member for the body bytes sent to it. The guest fetch is charged to the member's
     * {@link OriginAllowance}, and this credit ensures that a member who reads the whole response
     * does not end up in debt.
     */
    void sent(int bytes) {
        uncreditedBytes += bytes;
        if (hasFetched) {
            allowance.sent(member.client().visitor().address(), uncreditedBytes);
            uncreditedBytes = 0;
        }
    }

    /**
     * Records that the member's response body has ended. Subsequent calls have no effect.
     *
     * @param isWhole whether the entire body was passed to {@link #received}
     */
    void bodyEnded(boolean isWhole) {
        if (memberFingerprint != null) {
            return;
        }
        if (isWhole) {
            int crc = (int) checksum.getValue();
            memberFingerprint = new Fingerprint(response, receivedBytes, OptionalInt.of(crc));
        } else if (isLong() || Conditional.mayGetPartialResponse(member.head().fields())) {
            memberFingerprint = new Fingerprint(response, announcedLength, OptionalInt.empty());
        } else {
            // Compare only the status. Validators are weaker evidence than a checksum, and the next
            // member's response can provide a checksum.
            memberFingerprint = Fingerprint.ofStatus(response.status());
        }
        compareWhenReady();
    }

    private boolean isLong() {
        return announcedLength > MAX_AWAITED_BYTES || response.fields().contains(Slices.FIELD);
    }

    private void fetchAsGuest() {
        withStored(stored -> {
            if (!isOfAddress && stored != null && isFresh(stored.head())) {
                foundForGuests(stored.head());
            } else if (checks.isPaused(member)) {
                finish();
            } else {
                fetcher.fetch(
                        guest,
                        isOfAddress,
                        loop,
                        stored == null
                                ? null
                                : new StaleResponse(stored, StaleResponse.Fallback.FORBIDDEN),
                        isRefused -> loop.execute(() -> fetchedAsGuest(isRefused)));
            }
        });
    }

    private void fetchedAsGuest(boolean isRefused) {
        hasFetched = true;
        sent(0);
        withStored(stored -> {
            StoredHead head = stored == null ? null : stored.head();
            if (head != null && isFresh(head)) {
                foundForGuests(head);
            } else {
                // Back off for longer if the response is uncacheable or is never fresh, because
                // another attempt would have the same result.
                boolean isLasting =
                        isRefused
                                || (head != null
                                        && !Storability.hasStatedLifetime(head.freshness()));
                checks.pause(member, isLasting ? lifetime : FAILURE_BACKOFF);
                if (isOfAddress && stored != null) {
                    // The origin has just responded to the client, so this failure is not an outage
                    // that would justify serving the expired page.
                    stored.discard();
                }
                finish();
            }
        });
    }

    private void foundForGuests(StoredHead stored) {
        Audience audience = stored.audience();
        if (isOfAddress
                || (audience.kind().isCompared() && !audience.isClosedTo(member.unkeyedFields()))) {
            hasGuestResponse = true;
            compareWhenReady();
        } else {
            isAdmitted = audience.admits(member.unkeyedFields());
            finish();
        }
    }

    private boolean isFresh(StoredHead head) {
        return head.verdict(cluster.activePurges(), guest.key()) == Verdict.CURRENT
                && head.freshness().isServable(clock.millis());
    }

    /**
     * Runs an action with the stored guest response, or with null if there is none. The action only
     * borrows the reference. If the response is not in memory, it is first loaded asynchronously.
     */
    private void withStored(Consumer<@Nullable ObjectRef> action) {
        Acquired found =
                variants.tryAcquire(guest.key(), guest.routeIdentity(), guest.head().fields());
        if (found == Acquired.Nothing.ON_DISK) {
            variants.load(
                    guest.key(),
                    guest.routeIdentity(),
                    guest.head().fields(),
                    loop,
                    () -> withStored(action));
            return;
        }
        try (ObjectRef stored = found instanceof ObjectRef object ? object : null) {
            action.accept(stored);
        }
    }

    private void compareWhenReady() {
        Fingerprint own = memberFingerprint;
        if (!hasGuestResponse) {
            return;
        }
        byte[] key = CacheKey.bytes(guest.key());
        if (own == null) {
            unregisterIfSlow();
        } else if (isOfAddress) {
            withStored(stored -> compareLengths(stored, own));
        } else if (store.isWritable(key)) {
            store.change(key, () -> updateAudience(own), loop, this::finish);
        } else {
            finish();
        }
    }

    /**
     * Ends an address check. If the stranger got a clearly different page, such as a "coming soon"
     * notice, that page is discarded so that it does not hide the real page from permitted clients.
     * If the length of the client's page is unknown, the length from an earlier check is used.
     */
    private void compareLengths(@Nullable ObjectRef stored, Fingerprint own) {
        long length = Math.max(own.length(), announcedLength);
        if (stored != null
                && length >= 0
                && Math.abs(stored.contentLength() - length) > LENGTH_TOLERANCE * length) {
            checks.unmarkOpenToStrangers(guest);
            checks.pause(member, lifetime);
            stored.discard();
        } else if (stored != null && (length >= 0 || !checks.discardIfResized(guest, stored))) {
            checks.markOpenToStrangers(guest, stored.contentLength());
            isAdmitted = true;
        }
        finish();
    }

    /**
     * Compares the two responses and records the result in the stored metadata. Runs on a disk
     * thread.
     */
    private void updateAudience(Fingerprint own) {

        for (int attempt = 0; attempt < MAX_UPDATE_ATTEMPTS; attempt++) {
            try (ObjectRef stored =
                    variants.acquire(guest.key(), guest.routeIdentity(), guest.head().fields())) {
                if (stored != null && tryUpdate(stored, own)) {
                    return;
                }
            }
        }
    }

    /**
     * Makes one attempt to update the audience. Returns false if the stored response was replaced
     * or removed concurrently.
     */
    private boolean tryUpdate(ObjectRef stored, Fingerprint own) {
        StoredHead head = stored.head();
        if (!head.audience().kind().isCompared()) {
            return true;
        }
        OptionalInt storedChecksum =
                head.isSliced() ? OptionalInt.empty() : OptionalInt.of(stored.checksum());
        Comparison comparison =
                own.compareWith(
                        new Fingerprint(head.response(), stored.contentLength(), storedChecksum));
        Audience before = head.audience();
        Audience after =
                switch (comparison) {
                    case SAME -> before.admitting(member.unkeyedFields());
                    case DIFFERENT -> before.excluding(member.unkeyedFields());
                    case UNKNOWN -> before;
                };
        ActivePurges purges = cluster.activePurges();
        boolean isWritten =
                after.equals(before)
                        || variants.replaceAudience(stored, after, guest.key(), purges);
        isAdmitted = isWritten && after.admits(member.unkeyedFields());
        return isWritten;
    }

    /**
     * Defers a request until the check has finished, and then retries it. Returns false if the
     * check has already finished or timed out. Must be called on the request's event loop.
     */
    boolean defer(WaitingRequest request) {
        synchronized (this) {
            if (!isDeferring) {
                return false;
            }
            deferred.add(request);
            waiting.incrementAndGet();
        }
        request.whenGone(() -> leave(request));
        return true;
    }

    private void leave(WaitingRequest request) {
        synchronized (this) {
            if (!deferred.remove(request)) {
                return;
            }
            waiting.decrementAndGet();
        }
        request.cancel();
    }

    private void onTimeout() {
        timeoutTimer = null;
        hints.markPersonal(member);
        releaseDeferred();
        unregisterIfSlow();
    }

    /**
     * Unregisters this check if it has timed out waiting for the member's response body, so that
     * one slow reader cannot block checks for other members.
     */
    private void unregisterIfSlow() {
        if (timeoutTimer == null && hasGuestResponse) {
            checks.remove(member, this);
        }
    }

    private void finish() {
        if (timeoutTimer != null) {
            timeoutTimer.cancel(false);
        }
        if (isAdmitted) {
            hints.markCacheable(member.key());
            hints.unmarkPersonal(member);
        } else if (isOfAddress) {
            hints.markUncacheable(member, response.status());
        } else {
            // Disable collapsing so that the waiting members send their own requests in parallel.
            hints.markPersonal(member);
        }
        checks.remove(member, this);
        releaseDeferred();
    }

    private void releaseDeferred() {
        List<WaitingRequest> released;
        synchronized (this) {
            isDeferring = false;
            released = List.copyOf(deferred);
            deferred.clear();
            waiting.addAndGet(-released.size());
        }
        for (WaitingRequest request : released) {
            if (request.isGone()) {
                request.cancel();
            } else {
                request.retry();
            }
        }
    }
}
