package io.raftlog.internal.replica.trim;

import io.raftlog.NodeId;
import io.raftlog.Retention;
import io.raftlog.internal.format.entry.Member;
import io.raftlog.internal.format.entry.Membership;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.message.AppendResponse;
import io.raftlog.internal.raft.RaftCore;
import io.raftlog.internal.replica.log.Mark;
import io.raftlog.internal.replica.log.ReplicaParts;
import io.raftlog.internal.replica.log.ReplicatedTables;
import io.raftlog.internal.replica.log.SparseIndex;
import io.raftlog.internal.replica.port.ReplicaConfig;
import io.raftlog.internal.replica.port.ReplicaConfig.RetentionOrigin;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.shared.SuggestedCommand;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects everything that decides what a log keeps: the stored retention, the retentions that the
 * voters declare, a decider's marker, and the needs of a queue. Owned by the loop thread; any
 * thread may call {@link #rules}, {@link #checkChange} and {@link #disagreement}.
 *
 * <p>A voter that declares the log without a retention keeps everything, unless the log has a
 * stored retention. Otherwise one canary could delete what the other members keep by default.
 *
 * <p>A follower reports its declared retention in each append response. The leader remembers the
 * reports for its term, so a voter that restarts does not lose its records meanwhile. A new leader
 * trims only after all voters have responded, or after {@link #AWAITED_TIMEOUTS} if a majority has.
 */
final class RetentionSources {
  /** How many election timeouts a new leader waits for a silent voter. */
  private static final int AWAITED_TIMEOUTS = 2;

  /**
   * What a member says about its retention.
   *
   * @param retention the retention that its builder sets, or null
   * @param isUndeclared whether its builder lacks the log
   */
  private record Report(@Nullable Retention retention, boolean isUndeclared) {}

  private final ReplicaParts parts;
  private final ReplicaConfig config;
  private final RaftCore core;

  /** The report of each peer that has responded in {@link #term}. */
  private final Map<NodeId, Report> reports = new HashMap<>();

  /**
   * The retentions of this node and, on the leader, of the voters; sorted by node. A value is empty
   * if the node sets no retention. Nodes that do not declare the log are left out.
   */
  private volatile Map<NodeId, Optional<Retention>> declared = Map.of();

  /** The term that this replica leads, or 0. */
  private long term;

  private long leadsSinceNanos;
  private boolean isComplete;
  private @Nullable Membership membership;

  /** The log time until which records may have request ids that a queue must keep. */
  private long requestIdsUntil = Long.MIN_VALUE;

  RetentionSources(ReplicaParts parts) {
    this.parts = parts;
    this.config = parts.config();
    this.core = parts.core();
    publish();
  }

  /** Follows the replica's leadership and members. Called in each round, and before a report. */
  // Comparing by identity is enough, because every change creates a new object.
  @SuppressWarnings("ReferenceEquality")
  void refresh(long nowNanos) {
    long ledTerm = config.core().self().equals(core.role().leader()) ? core.term() : 0;
    if (ledTerm != term) {
      term = ledTerm;
      leadsSinceNanos = nowNanos;
      isComplete = false;
      reports.clear();
      publish();
    } else if (membership != core.membership()) {
      publish();
    }
  }

  /** Records the retention in an append response of the current term. Returns whether it is new. */
  boolean onReport(NodeId peer, AppendResponse response, long nowNanos) {
    refresh(nowNanos);
    Report report = new Report(response.retention(), response.isUndeclared());
    if (term == 0 || report.equals(reports.put(peer, report))) {
      return false;
    }
    publish();
    return true;
  }

  private void publish() {
    membership = core.membership();
    Map<NodeId, Optional<Retention>> all = new TreeMap<>();
    for (NodeId voter : voters()) {
      Report report = reports.get(voter);
      if (report != null && !report.isUndeclared()) {
        all.put(voter, Optional.ofNullable(report.retention()));
      }
    }
    if (config.retentionOrigin() != RetentionOrigin.NONE) {
      all.put(config.core().self(), Optional.ofNullable(config.declaredRetention()));
    }
    declared = Collections.unmodifiableMap(all);
  }

  private List<NodeId> voters() {
    return membership == null
        ? List.of()
        : Stream.concat(membership.voters().stream(), membership.outgoing().stream())
            .map(Member::node)
            .toList();
  }

  /** Whether this leader has waited long enough for the voters' reports. */
  boolean hasReports(long nowNanos) {
    if (!isComplete) {
      NodeId self = config.core().self();
      boolean hasAll = voters().stream().allMatch(id -> id.equals(self) || reports.containsKey(id));
      boolean hasMajority = core.termAt(core.commitIndex()) == term;
      long waitedTimeouts = (nowNanos - leadsSinceNanos) / config.core().electionTimeoutNanos();
      isComplete = hasAll || (hasMajority && waitedTimeouts >= AWAITED_TIMEOUTS);
    }
    return isComplete;
  }

  /** Returns the rules for a log with these tables. */
  RetentionRules rules(ReplicatedTables tables) {
    return rules(tables.trim().retention(), tables.trim().startOffset(), tables.positions());
  }

  /** Returns the rules for a log with the given stored retention, start and subscriptions. */
  RetentionRules rules(@Nullable Retention stored, long startOffset, PositionTable positions) {
    Retention ofLog = storedOrInitial(stored);
    Collection<Optional<Retention>> ofVoters = declared.values();
    boolean keepsByDefault = ofLog == null && ofVoters.contains(Optional.empty());
    if (keepsByDefault || isEventStore(startOffset, positions)) {
      return RetentionRules.KEEP_ALL;
    }
    List<Retention> retentions =
        Stream.concat(Stream.ofNullable(ofLog), ofVoters.stream().flatMap(Optional::stream))
            .distinct()
            .toList();
    return retentions.isEmpty()
        ? RetentionRules.KEEP_ALL
        : new RetentionRules(retentions, ofLog == null ? Long.MAX_VALUE : ofLog.maxBytes());
  }

  /** The options of a log that was created at runtime count as its first stored retention. */
  @Nullable Retention storedOrInitial(@Nullable Retention stored) {
    boolean hasInitial =
        config.retentionOrigin() == RetentionOrigin.INITIAL
            && !config.retention().equals(Retention.FOREVER);
    return stored == null && hasInitial ? config.retention() : stored;
  }

  /**
   * Names the voters that keep records which the log would otherwise delete, because their options
   * differ from another voter's. Empty on a follower, which knows only its own options.
   */
  Optional<String> disagreement() {
    Map<NodeId, Optional<Retention>> voters = declared;
    ReplicatedTables tables = parts.applier().tables();
    if (voters.values().stream().distinct().count() < 2
        || isEventStore(tables.trim().startOffset(), tables.positions())) {
      return Optional.empty();
    }
    Retention stored = tables.trim().retention();
    Retention ifUnset = Objects.requireNonNullElse(stored, Retention.FOREVER);
    List<Retention> all = voters.values().stream().map(own -> own.orElse(ifUnset)).toList();
    List<String> keepers = new ArrayList<>();
    voters.forEach(
        (voter, own) -> {
          Retention kept = own.orElse(ifUnset);
          if (all.stream().anyMatch(other -> keepsMore(kept, other))
              && (stored == null || RetentionRules.isShorter(stored, kept))) {
            keepers.add(
                own.isEmpty() || kept.equals(Retention.FOREVER)
                    ? "%s keeps everything%s".formatted(voter, own.isEmpty() ? " by default" : "")
                    : "%s keeps %s".formatted(voter, kept));
          }
        });
    return keepers.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "does not trim what some members would delete, because %s. Configure the same retention on all members. The retention of a stopped member counts until the next election"
                .formatted(String.join(", and ", keepers)));
  }

  private static boolean keepsMore(Retention kept, Retention other) {
    return RetentionRules.isShorter(other, kept) || other.maxBytes() < kept.maxBytes();
  }

  private static boolean isEventStore(long startOffset, PositionTable positions) {
    return startOffset == 0 && positions.logMarks().hasDecisions();
  }

  /**
   * Whether recent records may have request ids. The producer table tells, and its answer is
   * remembered because the table may evict the producer.
   */
  boolean hasRequestIds(ReplicatedTables tables, long logTime) {
    if (tables.producers().knows(ProducerId.EVENTS)) {
      requestIdsUntil = logTime + RetentionRules.REQUEST_ID_NANOS;
    }
    return logTime < requestIdsUntil;
  }

  /**
   * Returns what the readers need. A queue keeps its recent request ids. Without a reader, it also
   * keeps the records that were appended after its last reader was removed.
   *
   * @param position the lowest committed offset of all subscriptions, or {@code Long.MAX_VALUE}
   */
  RetentionRules.Needs needs(
      ReplicatedTables tables, long position, TrimGuard.Limits limits, long logTime) {
    SparseIndex marks = parts.applier().marks();
    long queued = Long.MAX_VALUE;
    if (!tables.positions().hasReader() && !limits.isDeadLetterLog()) {
      // The entry of the removal may also contain later records.
      long removalIndex = parts.applier().tables().positions().removalIndex();
      queued = marks.floor(Mark::index, removalIndex - 1).endOffset();
    }
    if (hasRequestIds(tables, logTime)) {
      long oldest = logTime - RetentionRules.REQUEST_ID_NANOS;
      queued = Math.min(queued, marks.floor(Mark::logTimeNanos, oldest).endOffset());
    }
    return new RetentionRules.Needs(Math.min(position, limits.neededOffset()), queued);
  }

  /**
   * Rejects a stored retention that would have no effect. A new maximum size has an effect on every
   * log but a decider's.
   *
   * @throws IllegalStateException if the log would keep what the retention gives up
   */
  void checkChange(Retention wanted) {
    ReplicatedTables tables = parts.applier().tables();
    String logId = config.logId();
    if (isEventStore(tables.trim().startOffset(), tables.positions())
        && RetentionRules.canTrim(wanted)) {
      throw new IllegalStateException(
          "log %s: the retention was not changed, because the log stores a decider's events, and a decider fails once any of them is deleted. To delete events anyway, use `%s` or RaftLog.trimBefore"
              .formatted(logId, SuggestedCommand.of("trim", logId)));
    }
    Retention stored = tables.trim().retention();
    RetentionRules rules = rules(tables);
    boolean changesMaxBytes =
        wanted.maxBytes() != rules.maxBytes() && wanted.maxBytes() != rules.summary().maxBytes();
    if (wanted.equals(stored) || changesMaxBytes) {
      return;
    }
    declared.forEach(
        (voter, own) -> {
          Retention kept = own.orElse(wanted);
          if (RetentionRules.isShorter(wanted, kept) || holdsLess(wanted, kept)) {
            throw new IllegalStateException(
                "log %s: the retention was not changed to %s, because member %s is configured to keep more: %s. Change the option on all members. To free disk space now, set a maximum size or trim the log"
                    .formatted(logId, wanted, voter, kept));
          }
        });
  }

  /** Whether a retention differs from another only by keeping less for subscriptions. */
  private static boolean holdsLess(Retention first, Retention second) {
    return !RetentionRules.isAgeless(first)
        && !RetentionRules.isShorter(second, first)
        && first.heldBytes() < second.heldBytes();
  }
}
