package io.raftlog.micrometer;

import io.micrometer.core.instrument.Tags;
import io.raftlog.internal.shared.QuotaStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The gauges for the client quotas of one log. Only one thread at a time may use it. */
final class QuotaMeters {
  private final KeyedGauges<Tags> used;
  private final KeyedGauges<Tags> limits;

  QuotaMeters(MeterGroup meters) {
    used = KeyedGauges.byTags(meters, "raftlog.client.quota.used", "Used part of a client quota");
    limits = KeyedGauges.byTags(meters, "raftlog.client.quota.limit", "Limit of a client quota");
  }

  void show(List<QuotaStatus> quotas) {
    Map<Tags, Long> usedByTags = new HashMap<>();
    Map<Tags, Long> limitsByTags = new HashMap<>();
    for (QuotaStatus quota : quotas) {
      Tags tags = Tags.of("quota", quota.name(), "principal", quota.principal().orElse("*"));
      usedByTags.put(tags, quota.used());
      limitsByTags.put(tags, quota.limit());
    }
    limits.show(limitsByTags);
    used.show(usedByTags);
  }
}
