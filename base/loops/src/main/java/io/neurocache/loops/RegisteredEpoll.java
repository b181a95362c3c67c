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

/** Corrects two bugs in how Netty 4.2.18 registers channels. Confined to its event loop. */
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
     * Drops events that were polled before the registration. They are those of a closed socket with
     * the same descriptor, such as its hang-up.
     */
    @SuppressWarnings("try") // Netty declares that close throws any exception.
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
     * Keeps a channel in the epoll set while it waits for no event, as after its peer's half-close.
     * Netty removes it and never adds it again, so that its next read or blocked write fails.
     */
    private record Registration(IoRegistration of) implements IoRegistration {
        /** Edge-triggered, because epoll would otherwise report a hang-up again and again. */
        @Override
        public long submit(IoOps ops) {
            return of.submit(EpollIoOps.NONE.equals(ops) ? EpollIoOps.EPOLLET : ops);
        }

        @Override
        @SuppressWarnings("TypeParameterUnusedInFormals") // Netty declares it so.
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
