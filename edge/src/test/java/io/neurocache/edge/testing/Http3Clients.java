package io.neurocache.edge.testing;

import io.neurocache.testing.TestTimeouts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import tech.kwik.flupke.Http3Client;

/** Creates HTTP/3 clients with the Flupke library. This class is stateless and thread-safe. */
public final class Http3Clients {

    // kwik 0.10.8 has an assertion that can fail if one thread sends a packet while another
    // processes an acknowledgement. The error kills the receiver thread, and the connection hangs
    // until its idle timeout. With assertions disabled, as in production, kwik keeps working.
    static {
        Http3Clients.class.getClassLoader().setPackageAssertionStatus("tech.kwik", false);
    }

    private Http3Clients() {}

    /**
     * Returns a client with an open connection.
     *
     * @param first requested to open the connection; the response is ignored
     */
    public static HttpClient connected(URI first) throws IOException, InterruptedException {
        HttpClient client =
                Http3Client.newBuilder()
                        .logger(new KwikHandshakeGate(TestTimeouts.WAIT))
                        .disableCertificateCheck()
                        .connectTimeout(TestTimeouts.WAIT)
                        .build();
        client.send(HttpRequest.newBuilder(first).build(), BodyHandlers.discarding());
        return client;
    }
}
