package io.raftlog.internal.remote.server;

import io.raftlog.ClientRights;
import io.raftlog.ClientRights.Action;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.shared.Printable;
import io.raftlog.internal.shared.QuotaStatus;
import io.raftlog.internal.shared.RateLimit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures the clients' use of their quotas on one log, and warns before a quota is reached. Used
 * only by the thread that serves clients; any thread may call {@link #latest}.
 */
final class QuotaWatch {
  private static final Logger LOG = LoggerFactory.getLogger(Endpoint.class);
  private static final int MAX_PRINCIPALS = 1_024;

  /**
   * How long a principal's quotas are still measured after it disconnects, because short-lived jobs
   * use up quotas too.
   */
  private static final long WATCH_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final long WARNING_NANOS = TimeUnit.MINUTES.toNanos(10);

  /**
   * The maximum number of producer and subscription names that one measurement matches against ACL
   * patterns. If that is not enough for all principals, they take turns.
   */
  private static final int MAX_MATCHES = 10_000;

  /**
   * The maximum number of producer ids that are copied per call of {@link #measure}, on average.
   * Each measurement copies the whole producer table, so a log with a larger table skips some
   * measurements.
   */
  private static final int MAX_COPIED_IDS = 20_000;

  /** The quotas of one principal, or the shared quotas. */
  private static final class Usage {
    final Map<String, RateLimit> warnings = new HashMap<>();
    List<QuotaStatus> quotas = List.of();
    long round;
  }

  private record Watched(Permissions who, long seenNanos, Usage usage) {}

  private final ServedLog log;
  private final Map<String, Watched> principals = new TreeMap<>();
  private final Usage shared = new Usage();
  private long measuredNanos;
  private long round;
  private int turnsToSkip;
  private volatile List<QuotaStatus> latest = List.of();

  QuotaWatch(ServedLog log, long nowNanos) {
    this.log = log;
    this.measuredNanos = nowNanos;
  }

  List<QuotaStatus> latest() {
    return latest;
  }

  long measuredNanos() {
    return measuredNanos;
  }

  void watch(Permissions who, long nowNanos) {
    Watched last = principals.get(who.rights().principal());
    if (last != null || principals.size() < MAX_PRINCIPALS) {
      principals.put(
          who.rights().principal(),
          new Watched(who, nowNanos, last == null ? new Usage() : last.usage()));
    }
  }

  void measure(long nowNanos) {
    measuredNanos = nowNanos;
    log.attachments.forEach(attachment -> watch(attachment.session.permissions(), nowNanos));
    principals.values().removeIf(each -> nowNanos - each.seenNanos() >= WATCH_NANOS);
    if (principals.isEmpty()) {
      latest = List.of();
      return;
    }
    if (turnsToSkip > 0) {
      turnsToSkip--;
    } else {
      turnsToSkip = log.names.tableSize() / MAX_COPIED_IDS;
      log.names.withProducersInUse(this::count);
    }
  }

  private void count(List<String> producers) {
    round++;
    List<SubscriptionId> slices = log.backend.positions().groups().slices();
    update(shared, sharedQuotas(producers.size(), slices.size()));
    principals.values().stream()
        .sorted(Comparator.comparingLong(each -> each.usage().round))
        .limit(1L + MAX_MATCHES / (1 + producers.size() + slices.size()))
        .forEach(each -> update(each.usage(), quotasOf(each.who(), producers, slices)));
    List<QuotaStatus> all = new ArrayList<>(shared.quotas);
    principals.values().forEach(each -> all.addAll(each.usage().quotas));
    latest = List.copyOf(all);
  }

  private List<QuotaStatus> sharedQuotas(int producers, int slices) {
    int maxProducers = log.backend.settings().maxProducers();
    int maxSlices =
        principals.values().stream()
            .mapToInt(each -> each.who().rights().maxSubscriptions())
            .reduce(PositionTable.MAX_SUBSCRIPTIONS - NameQuotas.RESERVED_SUBSCRIPTIONS, Math::max);
    return List.of(
        new QuotaStatus("producers", Optional.empty(), producers, maxProducers - maxProducers / 4),
        new QuotaStatus(
            "subscriptions",
            Optional.empty(),
            slices,
            Math.min(maxSlices, PositionTable.MAX_SUBSCRIPTIONS)));
  }

  private List<QuotaStatus> quotasOf(
      Permissions who, List<String> producers, List<SubscriptionId> slices) {
    ClientRights rights = who.rights();
    Optional<String> principal = Optional.of(rights.principal());
    List<QuotaStatus> quotas = new ArrayList<>();
    if (rights.allows(Action.APPEND, log.id())) {
      long used = producers.stream().filter(log.names.ownership(who)::owns).count();
      quotas.add(new QuotaStatus("producers", principal, used, rights.maxProducers()));
    }
    if (rights.allows(Action.SUBSCRIBE, log.id())) {
      long used =
          slices.stream()
              .filter(
                  id ->
                      !id.kind().isReplayProgress()
                          && who.maySubscribe(log.id(), id.group().toString()))
              .count();
      quotas.add(new QuotaStatus("subscriptions", principal, used, rights.maxSubscriptions()));
    }
    if (rights.allows(Action.SUBMIT, log.id())) {
      quotas.addAll(log.machine.requestQuotas(rights.principal()));
    }
    return quotas;
  }

  private void update(Usage usage, List<QuotaStatus> quotas) {
    usage.quotas = quotas;
    usage.round = round;
    for (QuotaStatus quota : quotas) {
      if (quota.isNearLimit()
          && usage
              .warnings
              .computeIfAbsent(quota.name(), name -> new RateLimit(WARNING_NANOS))
              .isDue(measuredNanos)) {
        LOG.warn(
            "node={} log={} client quota is nearly used up: quota={} principal={} used={} limit={}. Calls that exceed the limit are rejected; raise the quota or reduce its use, and check with `raftlog clients`",
            log.backend.replica().config().core().self(),
            log.id(),
            quota.name(),
            Printable.of(quota.principal().orElse("*")),
            quota.used(),
            quota.limit());
      }
    }
  }
}
