package io.raftlog.simulation.operations;

import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RetryLaterException;
import io.raftlog.StartAt;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A consumer group on a queue. Records which offsets the group must receive, and which it handled.
 */
final class QueueGroup {
  final String logId;
  final String name;
  final ConsumeOptions options;

  /** The offsets that an instance appended after its own {@code consume} call had returned. */
  final SortedSet<Long> owed = new TreeSet<>();

  private final World world;
  private final SeededRandom random;
  private final Map<NodeProcess, ConsumerFeed> feeds = new LinkedHashMap<>();
  private final Set<Long> handled = new HashSet<>();

  /** The offsets whose key has waited. Each record makes its key wait at most once. */
  private final Set<Long> postponed = new HashSet<>();

  private final double keyWaits;

  QueueGroup(World world, String logId, String name) {
    this.world = world;
    this.random = world.newRandom();
    this.logId = logId;
    this.name = name;
    this.options =
        ConsumeOptions.DEFAULT
            .withSlices(random.pick(List.of(1, 1, 2, 4)))
            .withStart(random.pick(List.of(StartAt.earliest(), StartAt.latest())))
            .withMaxBatch(random.pick(List.of(1, 10)))
            .withBackoff(Duration.ofMillis(10), Duration.ofMillis(200))
            .withAttempts(3)
            .withDeadLetters(Queues.DEAD_LETTERS);
    this.keyWaits = random.pick(List.of(0.0, 0.2));
  }

  boolean runsOn(NodeProcess process) {
    return feeds.containsKey(process);
  }

  void consume(NodeProcess process) {
    world.counters.add("queue.consume");
    process.trace("consume", logId + "/" + name);
    feeds.put(
        process,
        process.log(logId).consumeBatches(name, options, records -> handle(process, records)));
  }

  private void handle(NodeProcess process, List<LogRecord> records) {
    process.deliveries.maybeSleep(random.exponential(20 * Site.MILLI));
    if (random.chance(keyWaits) && postponed.add(records.get(0).offset())) {
      world.counters.add("queue.waitForKey");
      throw RetryLaterException.forKey(
          "the key is down", Duration.ofMillis(random.between(100, 500)));
    }
    if (records.stream().anyMatch(Application::isBad)) {
      throw new IllegalArgumentException("the record is empty");
    }
    world.counters.add("queue.handled", records.size());
    records.forEach(record -> handled.add(record.offset()));
  }

  /**
   * Skips trimmed records that block the group, as an operator would. A group gets blocked like
   * this if a trim overtakes its creation and its creator crashes. The skip must not lose any
   * offset in {@link #owed}.
   */
  void skipTrimmed(NodeProcess process) {
    RaftLog log = process.log(logId);
    Objects.requireNonNull(feeds.get(process)).status().blockedOffset().stream()
        .filter(offset -> offset < log.status().startOffset())
        .forEach(
            offset -> {
              world.counters.add("queue.skipTrimmed");
              var unused = log.skip(name, offset);
            });
  }

  boolean hasNoLag(NodeProcess witness) {
    return witness.log(logId).subscriptions().stream()
        .anyMatch(status -> status.name().equals(name) && status.lag() == 0);
  }

  /** Checks that each owed record was handled, or is in the dead-letter log exactly once. */
  void check(List<LogRecord> deadLetterLog) {
    Set<Long> dead = new HashSet<>();
    for (LogRecord letter : deadLetterLog) {
      if (DeadLetter.header(letter, DeadLetter.SUBSCRIPTION).orElseThrow().equals(name)) {
        long offset = Long.parseLong(DeadLetter.header(letter, DeadLetter.OFFSET).orElseThrow());
        world.counters.add("queue.deadLetters");
        Violation.unless(dead.add(offset), "DeadLettersAppearOnce", () -> offset + " of " + this);
        Violation.unless(
            Application.isBad(letter),
            "OnlyBadRecordsAreDeadLetters",
            () -> offset + " of " + this);
      }
    }
    for (long offset : owed) {
      Violation.unless(
          handled.contains(offset) || dead.contains(offset),
          "RecordsAfterConsumeAreDelivered",
          () -> "offset " + offset + " never reached " + this);
    }
  }

  @Override
  public String toString() {
    return feeds.entrySet().stream()
        .filter(each -> each.getKey().isAlive())
        .map(each -> "\n    " + each.getValue().status())
        .collect(Collectors.joining("", logId + "/" + name + " from " + options.start(), ""));
  }
}
