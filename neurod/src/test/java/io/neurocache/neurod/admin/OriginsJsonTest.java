package io.neurocache.neurod.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.admin.AdminJson;
import io.neurocache.edge.http.address.OriginAddress;
import io.neurocache.edge.http.glob.Glob;
import io.neurocache.edge.model.config.Routes;
import io.neurocache.edge.testing.Rules;
import java.util.List;
import org.junit.jupiter.api.Test;

class OriginsJsonTest {
    @Test
    void rendersRoutesInOrder() {
        OriginAddress one = OriginAddress.parse("http://127.0.0.1:9000");
        OriginAddress two = OriginAddress.parse("https://two.example");
        Routes routes =
                new Routes(
                        List.of(
                                Rules.of(Glob.of("img/**"), List.of(one, two)),
                                Rules.of(Glob.of("**"), List.of(two))));
        String json = AdminJson.write(OriginsJson.routes(routes));
        assertThat(json)
                .startsWith(
                        """
                        {"routes":[{"pattern":"img/**","conditions":"","line":0,"preset":"",\
                        "keys":{"origin":"%1$s, %2$s"},"host":"","origins":["%1$s","%2$s"]}\
                        """
                                .formatted(one, two));
        assertThat(json).contains("},{\"pattern\":\"**\",");
        assertEquals("{\"routes\":[]}", AdminJson.write(OriginsJson.routes(Routes.NONE)));
    }
}
