package io.neurocache.loops;

import io.netty.channel.IoEvent;
import io.netty.channel.IoHandle;
import io.netty.channel.IoHandler;
import io.netty.channel.IoHandlerContext;
import io.netty.channel.IoOps;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.unix.FileDescriptor;
import java.util.function.BooleanSupplier;

/**
 * Wraps Netty's epoll handler to work around two channel registration bugs in Netty 4.2.22. Each
 * instance is confined to its event loop.
 */
final class RegisteredEpoll implements IoHandler {
    private final IoHandler epoll;
    private long polls;

    private RegisteredEpoll(IoHandler epoll) {
        this.epoll = epoll;
    }

    static IoHandler wrap(IoHandler io) {
        return io instanceof EpollIoHandler ? new RegisteredEpoll(io) : io;
    }

    /**
     * Drops events that were polled before the channel was registered. Such an event, for example a
     * hang-up, belongs to a closed socket whose file descriptor has since been reused.
     */
    @SuppressWarnings("try") // Netty declares close() as throwing Exception.
    private record Handle(EpollIoHandle of, BooleanSupplier wasPolled) implements EpollIoHandle {
        @Override
        public void handle(IoRegistration registration, IoEvent event) {
            if (wasPolled.getAsBoolean()) {
                of.handle(registration, event);
            }
        }

        @Override
        public FileDescriptor fd() {
            return of.fd();
        }

        @Override
        public void close() throws Exception {
            of.close();
        }
    }

    /**
     * Keeps a channel in the epoll set even when it is not interested in any events, for example
     * after the peer has half-closed the connection. Netty would otherwise remove the channel and
     * never add it back, causing the next read or blocked write to fail.
     */
    private record Registration(IoRegistration of) implements IoRegistration {
        /**
         * Replaces an empty interest set with {@code EPOLLET}. Edge-triggered mode prevents epoll
         * from reporting the same hang-up repeatedly.
         */
        @Override
        public long submit(IoOps ops) {
            return of.submit(EpollIoOps.NONE.equals(ops) ? EpollIoOps.EPOLLET : ops);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // The signature comes from Netty.
        public <T> T attachment() {
            return of.attachment();
        }

        @Override
        public boolean isValid() {
            return of.isValid();
        }

        @Override
        public boolean cancel() {
            return of.cancel();
        }
    }

    @Override
    public IoRegistration register(IoHandle handle) throws Exception {
        long before = polls;
        return new Registration(
                epoll.register(new Handle((EpollIoHandle) handle, () -> polls > before)));
    }

    @Override
    public int run(IoHandlerContext context) {
        polls++;
        return epoll.run(context);
    }

    @Override
    public void prepareToDestroy() {
        epoll.prepareToDestroy();
    }

    @Override
    public void destroy() {
        epoll.destroy();
    }

    @Override
    public void wakeup() {
        epoll.wakeup();
    }

    @Override
    public boolean isCompatible(Class<? extends IoHandle> type) {
        return epoll.isCompatible(type);
    }
}
