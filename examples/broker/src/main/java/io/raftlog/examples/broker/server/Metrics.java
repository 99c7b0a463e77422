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

/** Exports raftlog's and the broker's metrics in the Prometheus format. Thread-safe. */
final class Metrics {
  private static final Duration CATALOG_WAIT = Duration.ofSeconds(1);

  final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final MultiGauge ends = gauge("broker.topic.end.offset");
  private final MultiGauge lags = gauge("broker.subscription.lag");

  // The broker stores subscriptions in its catalog, so raftlog reports no metrics for them. Publish
  // them under raftlog's metric names too, for its dashboard and its stuck-subscription alert.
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

  /**
   * Returns the topic statuses, or an empty list if the catalog query fails. The scrape must still
   * succeed then, because the alerts depend on raftlog's metrics during an outage.
   */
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
