package io.neurocache.neurod.health;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.neurocache.cluster.admin.AdminJson;
import org.junit.jupiter.api.Test;

class ProblemTest {
    @Test
    void hasTheDocumentedFieldsInJson() {
        Problem problem = new Problem("a:b", Problem.Severity.WARNING, "b", 7, 2, "M.", "H.");
        assertEquals(
                """
                {"id":"a:b","severity":"warning","subject":"b","since":7,"count":2,\
                "message":"M.","hint":"H."}\
                """,
                AdminJson.write(problem));
    }
}
