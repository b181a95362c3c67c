package io.neurocache.neurod.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.neurocache.testing.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs the gdnsd DNS server for www.shop.test until {@link #close} is called. Confined to one
 * thread.
 */
final class Gdnsd implements AutoCloseable {
    static final String IN_SYDNEY = "1.1.1.1";
    static final String IN_JAKARTA = "180.1.1.1";

    private static final Path PROGRAM = Path.of("/usr/sbin/gdnsd");
    private static final String ZONE =
            """
            @ SOA ns hostmaster 1 7200 1800 259200 900
            @ NS ns
            ns A 192.0.2.1
            """;

    private final int port = FreePorts.next();
    private final Path log;
    private final Process process;

    /** Skips the test if the program is not installed. Continuous integration installs it. */
    static void assumeInstalled() {
        assumeTrue(Files.isExecutable(PROGRAM), "no DNS server: install gdnsd");
    }

    /** Starts the server with the output of {@code neuroctl dns --geoip City.mmdb}. */
    Gdnsd(Path folder, String config) throws IOException {
        String record =
                config.lines().filter(line -> line.contains("DYNA")).findFirst().orElseThrow();
        Files.writeString(
                Files.createDirectories(folder.resolve("zones")).resolve("shop.test"),
                ZONE + record.substring(1).strip() + "\n");
        Files.write(
                Files.createDirectories(folder.resolve("geoip")).resolve("City.mmdb"), cities());
        String options =
                ("options => { listen => \"127.0.0.1:%d\", run_dir => \"%s\", state_dir => \"%s\""
                                + " }\n")
                        .formatted(port, folder.resolve("run"), folder.resolve("state"));
        Files.writeString(folder.resolve("config"), options + config);
        log = folder.resolve("log");
        process =
                new ProcessBuilder(PROGRAM.toString(), "-c", folder.toString(), "start")
                        .redirectErrorStream(true)
                        .redirectOutput(log.toFile())
                        .start();
    }

    /** Returns a MaxMind database whose only node tests the first bit of an IPv4 address. */
    private static byte[] cities() {
        ByteBuffer file = ByteBuffer.allocate(1024);
        byte[] sydney = city(-33.9, 151.2);
        // Two pointers of three bytes: the number of nodes, plus 16, plus the offset of the data.
        file.put(2, (byte) 17).put(5, (byte) (17 + sydney.length)).position(6 + 16);
        file.put(sydney).put(city(-6.2, 106.8));
        file.put("\u00ab\u00cd\u00efMaxMind.com".getBytes(ISO_8859_1)).put((byte) 0xe9);
        text(file, "node_count").put(new byte[] {(byte) 0xc1, 1});
        text(file, "record_size").put(new byte[] {(byte) 0xa1, 24});
        text(file, "ip_version").put(new byte[] {(byte) 0xa1, 4});
        text(text(file, "database_type"), "Test-City");
        text(file, "languages").put(new byte[] {0, 4});
        text(file, "binary_format_major_version").put(new byte[] {(byte) 0xa1, 2});
        text(file, "binary_format_minor_version").put((byte) 0xa0);
        text(file, "build_epoch").put(new byte[] {1, 2, 1});
        text(file, "description").put((byte) 0xe0);
        return written(file);
    }

    private static byte[] city(double latitude, double longitude) {
        ByteBuffer map = ByteBuffer.allocate(64).put((byte) 0xe1);
        text(map, "location").put((byte) 0xe2);
        text(map, "latitude").put((byte) 0x68).putDouble(latitude);
        text(map, "longitude").put((byte) 0x68).putDouble(longitude);
        return written(map);
    }

    private static ByteBuffer text(ByteBuffer to, String text) {
        return to.put((byte) (0x40 | text.length())).put(text.getBytes(ISO_8859_1));
    }

    private static byte[] written(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.position()];
        buffer.get(0, bytes);
        return bytes;
    }

    /** Returns the addresses for a visitor (RFC 7871); none if the server does not respond yet. */
    List<String> resolve(String visitor) {
        ByteBuffer query = ByteBuffer.allocate(128);
        query.putInt(1 << 16).putInt(1 << 16).putInt(1); // the ID, one question and one OPT record
        query.put("\3www\4shop\4test\0\0\1\0\1".getBytes(ISO_8859_1));
        int answersAt = query.position();
        query.put(new byte[] {0, 0, 41, 4, 0, 0, 0, 0, 0, 0, 12, 0, 8, 0, 8, 0, 1, 32, 0});
        query.put(InetAddress.ofLiteral(visitor).getAddress());
        List<String> addresses = new ArrayList<>();
        try (DatagramSocket socket = new DatagramSocket()) {
            assertTrue(process.isAlive(), Files.readString(log));
            socket.setSoTimeout(500);
            socket.send(
                    new DatagramPacket(
                            query.array(),
                            query.position(),
                            InetAddress.ofLiteral("127.0.0.1"),
                            port));
            ByteBuffer reply = ByteBuffer.allocate(1024);
            socket.receive(new DatagramPacket(reply.array(), reply.capacity()));
            for (int i = 0; i < reply.getShort(6); i++) {
                byte[] address = new byte[4];
                reply.get(answersAt + 16 * i + 12, address);
                addresses.add(InetAddress.getByAddress(address).getHostAddress());
            }
        } catch (SocketTimeoutException _) {
            return List.of();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return addresses;
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
