package io.raftlog.simulation.operations;

import io.raftlog.Consistency;
import io.raftlog.RaftLog;
import io.raftlog.Retention;
import io.raftlog.StartAt;
import io.raftlog.SubscribeOptions;
import io.raftlog.Subscription;
import io.raftlog.SubscriptionStatus;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Appends dead letters to a shared log, while an operator replays and trims them, and nodes and
 * links fail. A replay makes the same changes to subscriptions as raftlog-admin, but copies no
 * records.
 */
public final class DeadLetterLog {
  private static final String SOURCE = "orders";
  private static final String FAILED = Queues.DEAD_LETTERS;
  private static final String IDLE_BOOKMARK = new DeadLetterSource(SOURCE, "idle").bookmark();
  private static final String RETRIES = "retries";
  private static final long LIMIT_BYTES = 3_000;
  private static final Retention AGED = Retention.ofAge(Duration.ofSeconds(2));
  private static final List<Retention> RETENTIONS =
      List.of(
          Retention.NEEDED,
          Retention.NEEDED.withHeldBytes(LIMIT_BYTES),
          Retention.ofMaxBytes(LIMIT_BYTES),
          Retention.FOREVER,
          AGED);

  /** A consumer group that writes dead letters. */
  private static final class Writer {
    final DeadLetterSource source;
    final NavigableSet<Long> acknowledged = new TreeSet<>();

    /** The highest offset to which the operator has tried to move the bookmark. */
    long replayedOffset;

    Writer(String group) {
      source = new DeadLetterSource(SOURCE, group);
    }
  }

  private final World world;
  private final Site site;
  private final Script script;
  private final SeededRandom random;
  private final Retention retention;

  /** Whether a group consumes the log under an age, so that pending dead letters expire. */
  private final boolean isExpiring;

  private final List<Writer> writers = List.of(new Writer("mails"), new Writer("billing"));
  private long trimmedOffset;
  private int appends;

  private DeadLetterLog(World world) {
    this.world = world;
    this.site = new Site(world);
    this.script = new Script(world, site, "operator");
    this.random = world.newRandom();
    this.retention = random.pick(RETENTIONS);
    this.isExpiring = retention.equals(AGED) && random.chance(0.6);
  }

  /**
   * Runs to the end.
   *
   * @param seconds the virtual time under faults
   * @throws Violation when a rule is broken
   */
  public static void run(World world, long seconds) {
    DeadLetterLog run = new DeadLetterLog(world);
    run.site.startMembers(List.of(SOURCE, FAILED));
    run.script.runToEnd(() -> run.operate(seconds));
  }

  private void operate(long seconds) {
    call("set the retention", log -> log.changeRetention(retention));
    call("create an idle bookmark", log -> log.subscription(IDLE_BOOKMARK));
    if (isExpiring) {
      call("create a group", log -> log.subscription(RETRIES));
    }
    new Outages(world, site).start();
    world.queue.after(seconds * Site.SECOND, () -> site.isHealed = true);
    keepWorking();
    while (!site.isHealed) {
      script.sleep(random.exponential(2 * Site.SECOND));
      Writer writer = random.pick(writers);
      long until = writer.acknowledged.isEmpty() ? 0 : writer.acknowledged.last() + 1;
      if (isExpiring) {
        consume(until);
      }
      if (random.chance(0.25) && !isExpiring) {
        script.note("trim", until);
        trimmedOffset = Math.max(trimmedOffset, until);
        call("trim", log -> log.trimBefore(until));
      } else {
        replay(writer, until);
      }
    }
    script.sleep(2 * Outages.LONGEST_NANOS);
    checkThatNothingIsRetained();
  }

  private void checkThatNothingIsRetained() {
    long end = call("read the end", log -> log.endOffset(Consistency.LINEARIZABLE));
    if (isExpiring) {
      consume(end);
    } else {
      writers.forEach(writer -> replay(writer, end));
      call("release all records", log -> log.changeRetention(Retention.NEEDED));
    }
    script.await(
        "OnlyPendingDeadLettersAreKept",
        () -> "a trim to " + end + " under " + retention,
        () ->
            site.running().stream()
                .anyMatch(each -> each.log(FAILED).status().startOffset() == end));
  }

  private void consume(long until) {
    call("consume", log -> log.subscription(RETRIES).thenCompose(owner -> owner.commit(until)));
  }

  /** Opens a window, is interrupted, and finishes the window in a second attempt. */
  private void replay(Writer writer, long until) {
    script.note("replay", writer.source + " " + until);
    String bookmark = writer.source.bookmark();
    String window = writer.source.windowEnd();
    call(
        "open a window",
        log -> log.subscription(window, StartAt.offset(until), SubscribeOptions.DEFAULT));
    long first = call("claim the bookmark", log -> log.subscription(bookmark)).position();
    script.sleep(random.exponential(Site.SECOND));
    long second = call("claim it again", log -> log.subscription(bookmark)).position();
    Violation.unless(
        first == second,
        "BookmarksRestDuringReplays",
        () -> bookmark + " moved from " + first + " to " + second);
    writer.replayedOffset = Math.max(writer.replayedOffset, until);
    call("commit", log -> log.subscription(bookmark).thenCompose(owner -> owner.commit(until)));
    call("close the window", log -> log.subscription(window).thenCompose(Subscription::remove));
  }

  /** Retries a call on any member until it succeeds. */
  private <T> T call(String what, Function<RaftLog, CompletableFuture<T>> call) {
    AtomicReference<CompletableFuture<T>> last = new AtomicReference<>();
    script.insist(
        what,
        site::members,
        agent -> {
          NodeProcess process =
              site.running().stream()
                  .filter(each -> each.agent().orElseThrow().equals(agent))
                  .findAny()
                  .orElseThrow();
          last.set(Futures.unwrapped(call.apply(process.log(FAILED))));
          return Objects.requireNonNull(last.get());
        });
    return Objects.requireNonNull(last.get()).join();
  }

  private void keepWorking() {
    world.queue.after(
        random.exponential(100 * Site.MILLI),
        () -> {
          site.running().forEach(process -> world.watch(() -> step(process.log(FAILED))));
          keepWorking();
        });
  }

  private void step(RaftLog log) {
    if (!site.isHealed && random.chance(0.2)) {
      Writer writer = random.pick(writers);
      // Use a new slice for each append, so that no append depends on the outcome of another.
      String producer = writer.source.writer(appends++, Integer.MAX_VALUE);
      var unused =
          log.append(producer, 0, new byte[100])
              .thenAccept(result -> writer.acknowledged.add(result.offset()))
              .exceptionally(thrown -> null);
    }
    // Catch up first: a follower that installs a checkpoint shows the new start before the
    // bookmarks.
    var unused =
        log.endOffset(Consistency.LINEARIZABLE).thenRun(() -> world.watch(() -> check(log)));
  }

  private void check(RaftLog log) {
    long start = log.status().startOffset();
    Violation.unless(
        positionOf(log, IDLE_BOOKMARK).orElse(start) >= start,
        "IdleGroupsLoseNothing",
        () -> describe(log));
    if (!isExpiring) {
      writers.forEach(writer -> checkFirstPending(log, start, writer));
    }
  }

  private void checkFirstPending(RaftLog log, long start, Writer writer) {
    Long pending = writer.acknowledged.ceiling(writer.replayedOffset);
    if (pending == null) {
      return;
    }
    boolean hasSizeLimit = Math.min(retention.heldBytes(), retention.maxBytes()) == LIMIT_BYTES;
    boolean isKeptOrReported = positionOf(log, writer.source.bookmark()).orElse(start) <= pending;
    Violation.unless(
        isKeptOrReported && (hasSizeLimit || start <= Math.max(pending, trimmedOffset)),
        "NoDeadLetterIsLostSilently",
        () -> "offset " + pending + " of " + writer.source + " is pending, but " + describe(log));
    world.counters.add(pending < start ? "deadLetters.reported" : "deadLetters.kept");
  }

  private static OptionalLong positionOf(RaftLog log, String name) {
    return log.subscriptions().stream()
        .filter(each -> each.name().equals(name))
        .mapToLong(SubscriptionStatus::position)
        .findAny();
  }

  private String describe(RaftLog log) {
    return "the log starts at %s with %s and %s"
        .formatted(log.status().startOffset(), log.subscriptions(), retention);
  }
}
