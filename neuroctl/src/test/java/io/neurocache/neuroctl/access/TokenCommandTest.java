package io.neurocache.neuroctl.access;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenCommandTest {
    @ParameterizedTest
    @CsvSource({
        "https://127.0.0.1:8080, this machine",
        "https://[::1]:8080, this machine",
        "https://localhost, this machine",
        "https://localhost.example:8080, another machine",
        "https://10.0.0.1:8080, another machine"
    })
    void aLoopbackAddressIsNotOfferedToOtherMachines(String url, String where) {
        assertThat(TokenCommand.Create.instructions("admin", url))
                .endsWith(where + ": neuroctl login " + url);
    }
}
