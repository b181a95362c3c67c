package io.neurocache.neurod.demo;

import io.neurocache.cluster.client.ClientConfig;
import io.neurocache.cluster.client.Endpoint;
import io.neurocache.cluster.client.RaftClient;
import io.neurocache.cluster.protocol.Consistency;
import io.neurocache.cluster.protocol.Reply;
import io.neurocache.raft.ByteString;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Writes keys through the Raft port while nodes fail, and reads them back:
 *
 * <pre>
 * KvDemo write  NODES FILE SECONDS   writes one key after another; logs acknowledged ones in FILE
 * KvDemo verify NODES FILE           reads every key in FILE; exit code 1 if one is missing
 * </pre>
 *
 * <p>NODES is a list such as 127.0.0.1:7000,127.0.0.1:7001. Confined to the main thread.
 */
public final class KvDemo {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private KvDemo() {}

    public static void main(String[] args) throws IOException {
        if (args.length == 4 && args[0].equals("write")) {
            Duration time = Duration.ofSeconds(Long.parseLong(args[3]));
            System.out.println(write(args[1], Path.of(args[2]), time));
        } else if (args.length == 3 && args[0].equals("verify")) {
            int lost = verify(args[1], Files.readAllLines(Path.of(args[2])));
            System.exit(lost == 0 ? 0 : 1);
        } else {
            System.err.println("usage: KvDemo write NODES FILE SECONDS | verify NODES FILE");
            System.exit(2);
        }
    }

    /** Returns a client that finds the leader and retries. */
    private static RaftClient client(String nodes) {
        return new RaftClient(new ClientConfig(Endpoint.list(nodes), TIMEOUT));
    }

    /**
     * Writes for the given time. Returns the number of acknowledged writes and the longest wait.
     */
    private static String write(String nodes, Path file, Duration time) throws IOException {
        long end = System.nanoTime() + time.toNanos();
        long last = System.nanoTime();
        long longest = 0;
        int written = 0;
        try (RaftClient client = client(nodes);
                BufferedWriter acknowledged = Files.newBufferedWriter(file)) {
            while (last - end < 0) {
                String key = "demo/" + (written + 1);
                String value = "value-" + (written + 1);
                client.put(ByteString.utf8(key), ByteString.utf8(value));
                acknowledged.write(key + " " + value + "\n");
                acknowledged.flush();
                written++;
                long now = System.nanoTime();
                longest = Math.max(longest, now - last);
                last = now;
            }
        }
        return "%s writes acknowledged, the longest wait was %s ms"
                .formatted(written, longest / 1_000_000);
    }

    /** Reads all acknowledged keys, prints a summary, and returns the number of lost ones. */
    private static int verify(String nodes, List<String> acknowledged) throws IOException {
        int lost = 0;
        try (RaftClient client = client(nodes)) {
            for (String line : acknowledged) {
                String[] keyAndValue = line.split(" ", 2);
                ByteString key = ByteString.utf8(keyAndValue[0]);
                Optional<ByteString> found =
                        client.get(key, Consistency.LINEARIZABLE).map(Reply.Found::value);
                if (!found.equals(Optional.of(ByteString.utf8(keyAndValue[1])))) {
                    System.out.println(keyAndValue[0] + " is lost: " + found);
                    lost++;
                }
            }
        }
        int all = acknowledged.size();
        System.out.println((all - lost) + " of " + all + " acknowledged writes found");
        return lost;
    }
}
