package io.raftlog.internal.cluster.catalog;

import static io.raftlog.internal.cluster.catalog.MemberRole.LEARNER;
import static io.raftlog.internal.cluster.catalog.MemberRole.NONE;
import static io.raftlog.internal.cluster.catalog.MemberRole.VOTER;

import io.raftlog.LogOptions;
import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** Fixed catalog values for the golden tests. */
public final class SampleCatalog {
  public static final NodeId N1 = new NodeId("n1");
  public static final NodeId N2 = new NodeId("n2");
  public static final UUID ORIGIN = new UUID(0x0102030405060708L, 0x090a0b0c0d0e0f10L);
  public static final UUID INCARNATION_1 = new UUID(0x1112131415161718L, 0x191a1b1c1d1e1f20L);
  static final UUID INCARNATION_2 = new UUID(0x2122232425262728L, 0x292a2b2c2d2e2f30L);

  /** No option has its default, and no two have the same value. */
  static final LogOptions OPTIONS = options().build();

  /** Leaves the two heap-dependent options at their defaults, which each node computes itself. */
  static final LogOptions OWN_DEFAULTS =
      options()
          .maxInFlightBytes(LogOptions.DEFAULT_MAX_IN_FLIGHT_BYTES)
          .cacheBytes(LogOptions.DEFAULT_CACHE_BYTES)
          .build();

  private SampleCatalog() {}

  private static LogOptions.Builder options() {
    return LogOptions.builder()
        .electionTimeout(Duration.ofMillis(701))
        .heartbeatInterval(Duration.ofMillis(102))
        .appendTimeout(Duration.ofSeconds(13))
        .maxPayloadBytes(4_004)
        .maxBatchBytes(50_005)
        .maxInFlightBytes(600_006)
        .maxInFlightAppends(707)
        .maxWaitingReads(808)
        .cacheBytes(90_009)
        .retention(new Retention(Duration.ofHours(10), 11_000_011, 12_000_012, Long.MAX_VALUE))
        .maxProducers(1_313)
        .producerExpiry(Duration.ofHours(14));
  }

  /** Returns the template as an earlier build stored it, whose default expiry was a week. */
  public static LogTemplate asLastRelease(LogTemplate template) {
    Membership founders = template.founders();
    LogSettings settings = founders.settings();
    if (settings.producerExpiryNanos() != LogOptions.DEFAULT_PRODUCER_EXPIRY.toNanos()) {
      return template;
    }
    LogSettings week = new LogSettings(settings.maxProducers(), Duration.ofDays(7).toNanos());
    return new LogTemplate(
        template.values(),
        new Membership(founders.voters(), List.of(), week, founders.planVersion()));
  }

  static LogTemplate template(LogOptions options) {
    List<Member> voters = List.of(new Member(N1, INCARNATION_1), new Member(N2, INCARNATION_2));
    return LogTemplate.of(options, new Membership(voters, List.of(), new LogSettings(1, 1), 2));
  }

  /** Returns a roster with every role, a node of unknown incarnation, and a former member. */
  public static Roster roster(Roster.Phase phase) {
    return new Roster(
        ORIGIN,
        7,
        3,
        phase,
        List.of(
            new RosterMember(N1, "one:7001", INCARNATION_1, VOTER, VOTER),
            new RosterMember(N2, "two:7002", INCARNATION_2, VOTER, LEARNER),
            new RosterMember(new NodeId("n3"), "three:7003", RosterMember.UNKNOWN, NONE, VOTER)),
        List.of(new RosterMember(N2, "old:7002", INCARNATION_2, LEARNER, NONE)));
  }

  /** Returns a catalog state with three logs, two of which share a template. */
  public static CatalogState state(Roster.Phase phase) {
    return new CatalogState(
        9,
        roster(phase),
        List.of(
            new CreatedLog("orders", 2, template(OPTIONS)),
            new CreatedLog("bills", 4, template(OWN_DEFAULTS)),
            new CreatedLog("returns", 9, template(OPTIONS))));
  }
}
