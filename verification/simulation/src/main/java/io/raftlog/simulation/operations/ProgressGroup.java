package io.raftlog.simulation.operations;

import io.raftlog.Batch;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.ConsumerStatus;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.ProblemKind;
import io.raftlog.SubscriptionStatus;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.handles.NodeLog;
import io.raftlog.internal.replica.tables.Subscribed;
import io.raftlog.internal.support.Slicing;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.World;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A consumer group on members or clients, and the checks of its progress and status. */
final class ProgressGroup {
  /** How long a record may wait while nothing is wrong. */
  static final long PROMPT_NANOS = 5 * Site.SECOND;

  /** An acknowledged record. */
  record Job(long offset, byte key) {
    int slice(int count) {
      return Slicing.sliceOf(ByteBuffer.wrap(new byte[] {key}), offset, count);
    }
  }

  /**
   * Exempts the records that no instance can handle from the progress check.
   *
   * @param reportNanos the time from which the cause must be reported without interruption
   */
  private record Excuse(Predicate<Job> covers, long reportNanos, BooleanSupplier isReported) {}

  final String name;

  /** The options of the instances that start from now on. */
  ConsumeOptions options;

  /** Runs for each record in a member's handler, and may throw or block. */
  BiConsumer<NodeProcess, LogRecord> behavior = (process, record) -> {};

  /** How long a record may stay unhandled, unless an {@link Excuse} covers it. */
  long boundNanos = PROMPT_NANOS;

  /** Whether an owner may lose a slice before it has committed its offset. */
  boolean mayRedeliver;

  /** The offset of the only record that must go to the dead-letter log, or -1. */
  long deadOffset = -1;

  private final World world;
  private final Site site;
  private final String progressRule;
  private final OwnerOrder owners;
  private final Map<Instance, ConsumerFeed> feeds = new LinkedHashMap<>();
  private final Set<Long> finished = new HashSet<>();
  private final Map<Byte, Long> lastOffsetByKey = new HashMap<>();

  /** The unhandled records, each with the time when it was acknowledged or last excused. */
  private final Map<Job, Long> waiting = new LinkedHashMap<>();

  private @Nullable Excuse excuse;

  ProgressGroup(World world, Site site, String name, String progressRule, ConsumeOptions options) {
    this.world = world;
    this.site = site;
    this.name = name;
    this.progressRule = progressRule;
    this.options = options;
    this.owners = new OwnerOrder(world);
  }

  static byte keyOf(LogRecord record) {
    return Objects.requireNonNull(record.key()).duplicate().get();
  }

  /** Starts a consumer on each running process that has never had one. */
  void joinNewProcesses() {
    feeds.keySet().removeIf(process -> !process.isAlive());
    site.running().stream().filter(process -> !feeds.containsKey(process)).forEach(this::consume);
  }

  void consume(Instance process) {
    feeds.put(
        process,
        process
            .log(ProgressLoad.LOG)
            .consumeBatches(name, options, records -> handle(process, records)));
  }

  boolean hasFeed(Instance process) {
    return feeds.containsKey(process);
  }

  ConsumerFeed feed(Instance process) {
    return Objects.requireNonNull(feeds.get(process));
  }

  List<Integer> slicesOf(Instance process) {
    return feed(process).status().slices();
  }

  Stream<ConsumerStatus> statuses() {
    return feeds.values().stream().map(ConsumerFeed::status);
  }

  boolean isBalanced() {
    IntSummaryStatistics owned =
        statuses().mapToInt(status -> status.slices().size()).summaryStatistics();
    return owned.getSum() == options.slices() && owned.getMax() - owned.getMin() <= 1;
  }

  boolean reports(String cause) {
    return statuses().anyMatch(status -> status.problem().contains(cause));
  }

  boolean isBlockedBy(String cause) {
    return statuses()
        .anyMatch(
            status ->
                status.state() == ConsumerStatus.State.BLOCKED && status.problem().contains(cause));
  }

  private void handle(Instance process, List<LogRecord> records) {
    Batch batch = Batch.of(records);
    SubscriptionId slice = SubscriptionId.of(name).slice(batch.slice(), batch.slices());
    Subscribed claim = ((NodeLog) process.log(ProgressLoad.LOG)).backend().positions().get(slice);
    owners.begins(slice, process.session(), Objects.requireNonNull(claim).generation());
    if (process instanceof NodeProcess member) {
      records.forEach(record -> behavior.accept(member, record));
    }
    for (LogRecord record : records) {
      long offset = record.offset();
      world.counters.add("progress.handled");
      process.trace("handled", name + " " + offset);
      if (finished.add(offset)) {
        Long before = lastOffsetByKey.put(keyOf(record), offset);
        require(
            before == null || before < offset,
            "KeysStayInOrder",
            () -> "offset " + offset + " follows " + before);
      } else {
        require(
            mayRedeliver,
            "CleanHandoversRepeatNothing",
            () -> "offset " + offset + " was redelivered");
      }
    }
  }

  void acknowledged(Job job) {
    waiting.put(job, world.now());
  }

  /** Accounts for a record that the operator skips. */
  void skipped(long offset) {
    finished.add(offset);
  }

  boolean isFinished(long offset) {
    return finished.contains(offset);
  }

  boolean hasFinishedAll() {
    return waiting.isEmpty();
  }

  /** Lets some records wait, provided that the cause is reported after a grace period. */
  void excuse(Predicate<Job> covers, long graceNanos, BooleanSupplier isReported) {
    excuse = new Excuse(covers, world.now() + graceNanos, isReported);
  }

  /**
   * Lets some records wait behind a running handler. They must count as lag, but no cause needs to
   * be reported.
   */
  void excuseAsLag(Predicate<Job> covers) {
    excuse(covers, 0, () -> true);
  }

  void endExcuse() {
    excuse = null;
  }

  /** Checks progress, status and accounting at this moment. */
  void check() {
    require(
        mayRedeliver || statuses().noneMatch(each -> each.problemKind() == ProblemKind.EXAMINING),
        "OrderlyEndsUseNoAttempt",
        () -> "a slice is examined, although no owner has vanished");
    if (deadOffset >= 0 && site.running().stream().anyMatch(this::seesDeadLetter)) {
      finished.add(deadOffset);
    }
    waiting.keySet().removeIf(job -> finished.contains(job.offset));
    if (waiting.isEmpty()) {
      return;
    }
    long now = world.now();
    long committed = subscriptions().mapToLong(SubscriptionStatus::position).max().orElse(0);
    boolean isExcused = false;
    for (Map.Entry<Job, Long> entry : waiting.entrySet()) {
      Job job = entry.getKey();
      if (excuse != null && excuse.covers.test(job)) {
        entry.setValue(now);
        isExcused = true;
      }
      require(
          now - entry.getValue() <= boundNanos,
          progressRule,
          () -> "%s has waited for over %d ms".formatted(job, boundNanos / Site.MILLI));
      require(
          job.offset >= committed,
          "UnhandledRecordsCountAsLag",
          () -> "%s is before the committed offset %d".formatted(job, committed));
    }
    if (excuse != null && isExcused && now >= excuse.reportNanos) {
      require(
          excuse.isReported.getAsBoolean(), "StallsAreReported", () -> "no status names the cause");
    }
  }

  private boolean seesDeadLetter(NodeProcess process) {
    return process.log(options.deadLetters().orElseThrow()).status().endOffset() > 0;
  }

  /** The group's subscription, as each running member sees it. */
  Stream<SubscriptionStatus> subscriptions() {
    return site.running().stream()
        .flatMap(process -> process.log(ProgressLoad.LOG).subscriptions().stream())
        .filter(status -> status.name().equals(name));
  }

  void checkDeadLetters(List<LogRecord> letters) {
    List<Long> offsets =
        letters.stream()
            .flatMap(letter -> DeadLetter.header(letter, DeadLetter.OFFSET).stream())
            .map(Long::valueOf)
            .toList();
    world.counters.add("progress.deadLetters", offsets.size());
    List<Long> expected = deadOffset < 0 ? List.of() : List.of(deadOffset);
    require(
        offsets.equals(expected),
        "OnlyBadRecordsAreDeadLetters",
        () -> "expected the dead letters %s, but found %s".formatted(expected, offsets));
  }

  /**
   * Reports a violation without throwing it, because a consumer catches what its handler throws.
   */
  void require(boolean holds, String rule, Supplier<String> detail) {
    if (!holds) {
      world.report(
          new Violation(
              rule,
              "at %d ms, %s: %s%s".formatted(world.now() / Site.MILLI, detail.get(), this, site)));
    }
  }

  @Override
  public String toString() {
    return statuses()
        .map(status -> "\n    " + status)
        .collect(Collectors.joining("", "group " + name, ""));
  }
}
