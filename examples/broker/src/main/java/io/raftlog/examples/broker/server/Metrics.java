package io.raftlog.examples.broker.server;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftlog.examples.broker.proto.GroupStatus;
import io.raftlog.examples.broker.proto.NodeStatus;
import io.raftlog.examples.broker.proto.TopicStatus;
import java.util.ArrayList;
import java.util.List;

/** Writes the meters of raftlog and of the broker for Prometheus. Thread-safe. */
final class Metrics {
  final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MultiGauge ends = MultiGauge.builder("broker.topic.end.offset").register(registry);
  private final MultiGauge lags = MultiGauge.builder("broker.subscription.lag").register(registry);

  synchronized String scrape(NodeStatus status) {
    List<MultiGauge.Row<?>> topics = new ArrayList<>();
    List<MultiGauge.Row<?>> groups = new ArrayList<>();
    for (TopicStatus topic : status.getTopicsList()) {
      Tags tags = Tags.of("topic", topic.getTopic(), "log", topic.getTopicId());
      topics.add(MultiGauge.Row.of(tags, topic.getEndOffset()));
      for (GroupStatus group : topic.getSubscriptionsList()) {
        groups.add(
            MultiGauge.Row.of(tags.and("subscription", group.getSubscription()), group.getLag()));
      }
    }
    ends.register(topics, true);
    lags.register(groups, true);
    return registry.scrape();
  }
}
