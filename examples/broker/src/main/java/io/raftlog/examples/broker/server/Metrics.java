package io.raftlog.examples.broker.server;

import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.raftlog.examples.broker.Broker;
import io.raftlog.examples.broker.Refusal;
import io.raftlog.examples.broker.proto.GroupStatus;
import io.raftlog.examples.broker.proto.TopicStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Writes the meters of raftlog and of the broker for Prometheus. Thread-safe. */
final class Metrics {
  private static final Duration CATALOG_WAIT = Duration.ofSeconds(1);

  final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MultiGauge ends = gauge("broker.topic.end.offset");
  private final MultiGauge lags = gauge("broker.subscription.lag");

  // The catalog keeps the subscriptions, so raftlog does not know them. Its dashboard and its alert
  // for a stuck subscription read these names.
  private final MultiGauge raftlogLags = gauge("raftlog.subscription.lag");
  private final MultiGauge positions = gauge("raftlog.subscription.position");

  private MultiGauge gauge(String name) {
    return MultiGauge.builder(name).register(registry);
  }

  synchronized String scrape(Broker broker) {
    List<TopicStatus> topics = topics(broker);
    ends.register(
        topics.stream().map(topic -> Row.of(tags(topic), topic.getEndOffset())).toList(), true);
    Tags member = Tags.of("member", broker.node().id().toString());
    lags.register(rows(topics, Tags.empty(), GroupStatus::getLag), true);
    raftlogLags.register(rows(topics, member, GroupStatus::getLag), true);
    positions.register(rows(topics, member, GroupStatus::getPosition), true);
    return registry.scrape();
  }

  /** The alerts need raftlog's meters most when the catalog does not answer. */
  private static List<TopicStatus> topics(Broker broker) {
    try {
      return broker.topicStatuses(CATALOG_WAIT);
    } catch (Refusal e) {
      return List.of();
    }
  }

  private static List<Row<?>> rows(
      List<TopicStatus> topics, Tags more, ToLongFunction<GroupStatus> value) {
    List<Row<?>> rows = new ArrayList<>();
    for (TopicStatus topic : topics) {
      for (GroupStatus group : topic.getSubscriptionsList()) {
        Tags tags = tags(topic).and(more).and("subscription", group.getSubscription());
        rows.add(Row.of(tags, value.applyAsLong(group)));
      }
    }
    return rows;
  }

  private static Tags tags(TopicStatus topic) {
    return Tags.of("topic", topic.getTopic(), "log", topic.getTopicId());
  }
}
