package io.neurocache.neurod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The socket at which systemd receives the messages of a service. Needs Linux. */
public final class NotifySocket implements AutoCloseable {
    private final Socket socket;

    /** Binds a path, or an abstract name after {@code @}. */
    public NotifySocket(String name) throws IOException {
        Epoll.ensureAvailability();
        socket = Socket.newSocketDomainDgram();
        socket.bind(new DomainSocketAddress(name.replaceFirst("^@", "\0")));
    }

    /** Returns the messages that have arrived since the last call. */
    public List<String> messages() throws IOException {
        List<String> messages = new ArrayList<>();
        ByteBuffer buffer = ByteBuffer.allocateDirect(1024);
        for (int n = socket.read(buffer, 0, 1024); n > 0; n = socket.read(buffer, 0, 1024)) {
            messages.add(UTF_8.decode(buffer.slice(0, n)).toString());
        }
        return messages;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
