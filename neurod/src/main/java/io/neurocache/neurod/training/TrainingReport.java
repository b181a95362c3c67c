package io.neurocache.neurod.training;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.neurocache.neurod.json.Measured;
import io.neurocache.raft.ByteString;
import io.neurocache.raft.wire.Default;
import io.neurocache.raft.wire.JsonRecords;
import java.io.IOException;

/**
 * The trainer's evaluation of a new model.
 *
 * @param isWorthActivating whether the model is worth activating
 * @param steps number of requests in the evaluation
 * @param without share of them predicted correctly without the model, 0 to 1
 * @param with the same with the model
 */
record TrainingReport(
        @JsonProperty("pays") boolean isWorthActivating,
        @JsonProperty("judged_steps") @Default long steps,
        @JsonProperty("top1_without") @Measured double without,
        @JsonProperty("top1_with") @Measured double with) {
    /**
     * Parses the trainer's line of JSON.
     *
     * @throws IOException if it is malformed or does not say whether the model is worth activating
     */
    static TrainingReport parse(String line) throws IOException {
        try {
            return JsonRecords.read(ByteString.utf8(line), TrainingReport.class);
        } catch (IllegalArgumentException e) {
            throw new IOException("the trainer's report is invalid: " + e.getMessage(), e);
        }
    }
}
