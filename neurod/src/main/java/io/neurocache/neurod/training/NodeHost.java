package io.neurocache.neurod.training;

import io.neurocache.cluster.protocol.NodeStatus;
import io.neurocache.cluster.server.ClusterAccess;
import io.neurocache.neurod.prediction.PredictionService;
import java.io.IOException;

/** Lets the training scheduler use the parts of a running node. */
public record NodeHost(
        ClusterAccess cluster, PredictionService prediction, ModelPublisher publisher)
        implements TrainingScheduler.Host {
    @Override
    public boolean isLeader() {
        NodeStatus status = cluster.status();
        return status.leader() == status.node();
    }

    @Override
    public long recordedResponses() {
        return prediction.status().stats().recorded();
    }

    @Override
    public void publish(byte[] model) throws IOException, InterruptedException {
        publisher.publish(model);
    }
}
