package io.neurocache.edge.cache.upstream;

import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.neurocache.edge.client.Caller;
import io.neurocache.edge.client.OriginCall;
import io.neurocache.edge.client.OriginClient;
import io.neurocache.edge.client.OriginFailure;
import io.neurocache.edge.client.OriginListener;
import io.neurocache.edge.http.Credentials;
import io.neurocache.edge.http.Fields;
import io.neurocache.edge.http.RequestHead;
import io.neurocache.edge.http.ResponseHead;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.rules.AbsoluteUrl;
import io.neurocache.edge.http.rules.StorePolicy;
import io.neurocache.edge.model.config.OriginGroup;
import io.neurocache.edge.model.config.TlsSettings;
import org.jspecify.annotations.Nullable;

/**
 * A GET or HEAD request to an origin that follows redirects to the hosts in {@code
 * follow-redirects}. The listener sees a single response, whose headers are chosen by {@link
 * RedirectFields}.
 *
 * <p>The redirect itself is never remembered. Every range request and revalidation starts at the
 * origin again, because the URLs that origins redirect to are often signed and expire quickly.
 */
final class RedirectingCall extends ForwardingCall {
    private static final int MAX_REDIRECTS = 5;

    private final OriginClient origins;
    private final EventLoop loop;
    private final OriginGroup group;
    private final RequestHead request;
    private final Caller caller;
    private final OriginListener listener;

    /** The headers of the origin's redirect, once it has been followed. */
    private Fields redirect = Fields.EMPTY;

    private int redirects;

    /**
     * The longest lifetime that the response may inherit from the file that the redirects lead to.
     */
    private long maxTtlSeconds = StorePolicy.UNLIMITED;

    /** A server, with the path and query to request from it. */
    private record Location(OriginAddress server, String target) {}

    RedirectingCall(
            OriginClient origins,
            EventLoop loop,
            OriginGroup group,
            RequestHead request,
            Caller caller,
            OriginListener listener) {
        this.origins = origins;
        this.loop = loop;
        this.group = group;
        this.request = request;
        this.caller = caller;
        this.listener = listener;
    }

    OriginCall start() {
        var origin = new Location(group.addresses().getFirst().withoutPath(), request.target());
        forwardTo(new Hop(origin, group, request, caller).call);
        return this;
    }

    /** Returns whether the request has no credentials other than the route's fixed headers. */
    private boolean isAnonymous() {
        Fields fixed = group.site().fixedFields();
        return Credentials.find(
                        request.fields()
                                .without(line -> line.value().equals(fixed.first(line.name()))))
                == null;
    }

    private void follow(Location next) {
        redirects++;
        var service =
                OriginGroup.ofService(
                        next.server,
                        group.connectTimeout(),
                        group.responseTimeout(),
                        TlsSettings.DEFAULT);
        var head =
                new RequestHead(
                        request.method(),
                        next.server.tls() ? "https" : "http",
                        "",
                        next.target,
                        RedirectFields.toTarget(request.fields()));
        forwardTo(
                new Hop(
                                next,
                                service,
                                head,
                                Caller.of(caller.client(), null, caller.purpose(), null, null))
                        .call);
    }

    /**
     * Returns whether {@code follow-redirects} allows a location. The site and its origins are
     * excluded, because a request to them has to pass the site's access rules.
     */
    private boolean mayFollow(Location next) {
        String authority = next.server.authority();
        boolean isOwn =
                group.site().hosts().contains(authority)
                        || authority.equals(request.fields().first("X-Forwarded-Host"))
                        || group.addresses().stream()
                                .anyMatch(each -> each.withoutPath().equals(next.server));
        return !isOwn
                && caller.redirectHosts().stream()
                        .anyMatch(host -> host.allows(next.server, next.target));
    }

    /**
     * Returns the location to which a response redirects, or null if it is not a valid redirect.
     */
    private static @Nullable Location resolve(Location base, ResponseHead response) {
        var from =
                new AbsoluteUrl(
                        base.server.tls() ? "https" : "http", base.server.authority(), base.target);
        AbsoluteUrl to = from.redirectedBy(response);
        if (to == null) {
            return null;
        }
        try {
            OriginAddress server =
                    to.isSameOrigin(from)
                            ? base.server
                            : OriginAddress.parse(to.scheme() + "://" + to.authority());
            return new Location(server, to.target());
        } catch (IllegalArgumentException malformed) {
            return null;
        }
    }

    /**
     * The request to one server. Once it has been redirected, the rest of its response is
     * discarded.
     */
    private final class Hop implements OriginListener {
        private final Location location;
        private final OriginCall call;
        private boolean isRedirected;

        Hop(Location location, OriginGroup to, RequestHead head, Caller from) {
            this.location = location;
            this.call = origins.send(loop, to, head, 0, from, this);
        }

        @Override
        public void interim(ResponseHead head) {
            if (redirects == 0) {
                listener.interim(head);
            }
        }

        @Override
        public void head(ResponseHead head, long bodyLength) {
            boolean isRedirect = AbsoluteUrl.isRedirect(head);
            Location next = resolve(location, head);
            if (isRedirect && redirects == MAX_REDIRECTS) {
                fail("the request was redirected more than " + MAX_REDIRECTS + " times");
            } else if (next != null && mayFollow(next)) {
                redirect = redirects == 0 ? head.fields() : redirect;
                if (head.status() != 301 && head.status() != 308) {
                    // A temporary redirect, such as /latest, may soon lead to a different file.
                    maxTtlSeconds = caller.redirectTtlSeconds();
                }
                discardBody();
                follow(next);
            } else if (redirects == 0) {
                listener.head(head, bodyLength);
            } else if (isRedirect) {
                fail(
                        "the server redirected to "
                                + (next == null ? "an invalid URL" : next.server)
                                + ", which follow-redirects does not allow");
            } else {
                listener.head(
                        RedirectFields.merge(redirect, head, isAnonymous(), maxTtlSeconds),
                        bodyLength);
            }
        }

        /**
         * Cancels the call after the current read, so that the connection can be reused if the body
         * is short.
         */
        private void discardBody() {
            isRedirected = true;
            loop.execute(call::cancel);
        }

        private void fail(String detail) {
            discardBody();
            listener.failed(new OriginFailure(OriginFailure.Kind.MALFORMED, upstream(), detail));
        }

        @Override
        public void data(ByteBuf data) {
            if (isRedirected) {
                data.release();
            } else {
                listener.data(data);
            }
        }

        @Override
        public void end(Fields trailers) {
            if (!isRedirected) {
                listener.end(redirects == 0 ? trailers : Fields.EMPTY);
            }
        }

        @Override
        public void failed(OriginFailure failure) {
            if (!isRedirected) {
                listener.failed(failure);
            }
        }
    }
}
