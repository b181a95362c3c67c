package io.neurocache.edge.handler.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.FakeCluster;
import io.neurocache.edge.testing.VirtualEdge;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that HTTP clients cannot use the keys with which nodes announce personalized pages. */
class ReservedKeysTest {
    @TempDir Path folder;

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    POST   | /purge                       | {"keys":["a","neurocache/unshared/1"]}
                    POST   | /purge                       | {"keys":["/cache/neurocache/unshared/1"],"soft":true}
                    PUT    | /cache/neurocache/unshared/1 | body
                    DELETE | /cache/neurocache/unshared/1 | ''
                    """)
    void aWriteToAReservedKeyDoesNotReachTheLog(String method, String path, String body)
            throws Exception {
        try (VirtualEdge rig =
                VirtualEdge.start(
                        folder, new Routes(List.of()), edge -> new FakeCluster(edge::apply))) {
            var response = rig.send(method, path, body);

            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).contains("reserved");
            assertThat(rig.cluster().submitted()).isEmpty();
        }
    }
}
