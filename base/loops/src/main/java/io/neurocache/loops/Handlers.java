package io.neurocache.loops;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import java.io.IOException;
import java.util.function.Consumer;

/** Turns functions into handlers that react to one event. */
public final class Handlers {
    private Handlers() {}

    public interface SetUp<C> {
        void accept(C channel) throws IOException;
    }

    /** Returns a handler that sets each new channel up, and closes it if that fails. */
    public static <C extends Channel> ChannelHandler onInit(SetUp<C> setUp) {
        return new ChannelInitializer<C>() {
            @Override
            protected void initChannel(C channel) throws IOException {
                setUp.accept(channel);
            }
        };
    }

    /** Returns a handler that sees each inbound message before the next handler gets it. */
    public static ChannelHandler onRead(Consumer<Object> observer) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext ctx, Object message) {
                observer.accept(message);
                ctx.fireChannelRead(message);
            }
        };
    }

    /** Returns a handler at which exceptions end. */
    public static ChannelHandler onError(Consumer<Throwable> action) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
                action.accept(cause);
            }
        };
    }
}
