package io.raftlog.simulation.operations;

import io.raftlog.BackpressureException;
import io.raftlog.ConsumeOptions;
import io.raftlog.ConsumerFeed;
import io.raftlog.Events;
import io.raftlog.Failure;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.shared.writes.CheckedFuture;
import io.raftlog.internal.shared.writes.ReopeningProducer;
import io.raftlog.internal.shared.writes.Writes;
import io.raftlog.simulation.checkers.Violation;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A consumer group whose handler writes results to a target log without waiting for them, and the
 * checks of those results. A result is a text that names the group and the source record.
 */
final class Pipeline {
  static final String SOURCE = "orders";
  static final String DEAD_LETTERS = "failed";

  /** The call with which the handler writes. */
  enum Call {
    REQUEST,
    /** A request in the callback of another request, which stores a draft of the result. */
    CHAINED,
    SEND,
    /** {@link Producer#append}, which a full log rejects. */
    APPEND,
    /** A {@link ReopeningProducer}, as Spring's template uses it. */
    TEMPLATE;

    boolean needsProducer() {
      return this == SEND || this == APPEND;
    }

    boolean isRequest() {
      return this == REQUEST || this == CHAINED;
    }
  }

  /** What a handler's call adds to the futures of its writes. */
  private enum Callback {
    NONE,
    LOGS,
    RETHROWS,
    RECOVERS,
    HANDLES
  }

  /** An offset that a slice has committed, and the target log's end when the commit was seen. */
  private record Commit(int slice, long position, long targetEnd) {}

  /** The group's part in one process. */
  private final class Stage {
    final Instance process;

    /** The source record of each result that is in flight. */
    final Map<String, LogRecord> inFlight = new LinkedHashMap<>();

    /** The current producer is the last. A node holds its producers only weakly. */
    final List<Producer> producers = new ArrayList<>();

    boolean needsProducer = call.needsProducer();
    @Nullable ReopeningProducer template;
    @Nullable ConsumerFeed feed;

    Stage(Instance process) {
      this.process = process;
    }
  }

  final String target;

  private final World world;
  private final Site site;
  private final SeededRandom random;
  private final String name;
  private final Call call;
  private final ConsumeOptions options;
  private final boolean keepsKeys;
  private final List<Callback> callbacks;
  private final Map<Instance, Stage> stages = new LinkedHashMap<>();
  private final List<Commit> commits = new ArrayList<>();
  private final long[] positions;

  /** The producers that have fenced others. No run may depend on when they are collected. */
  private final List<Producer> rivals = new ArrayList<>();

  /** The results from whose failure a handler has recovered. They may be missing, or late. */
  private final Set<String> recovered = new HashSet<>();

  private boolean hasOverlapped;

  Pipeline(World world, Site site, Call call, boolean takesBatches, String target) {
    this.world = world;
    this.site = site;
    this.random = world.newRandom();
    this.name = call + (takesBatches ? "-batches" : "-records");
    this.call = call;
    this.target = target;
    // Any failure that counts as the record's fault makes a dead letter. Crashes never do.
    this.options =
        ConsumeOptions.DEFAULT
            .withSlices(random.pick(List.of(1, 3)))
            .withMaxBatch(takesBatches ? random.pick(List.of(12, 100)) : 1)
            .withDeadLetters(DEAD_LETTERS)
            .withAttempts(100)
            .withRetryIf(failure -> false);
    this.keepsKeys = random.chance(0.7);
    this.callbacks =
        random.chance(0.5)
            ? List.of(Callback.values())
            : List.of(Callback.NONE, Callback.LOGS, Callback.RETHROWS);
    this.positions = new long[options.slices()];
  }

  /** Starts the consumer of a new process, and eventually replaces a producer that has stopped. */
  void supervise(Instance process) {
    stages.keySet().removeIf(each -> !each.isAlive());
    Stage stage = stages.computeIfAbsent(process, Stage::new);
    if (stage.needsProducer && random.chance(0.05)) {
      stage.needsProducer = false;
      var unused =
          process
              .log(target)
              .producer(producerId(process))
              .thenAccept(stage.producers::add)
              .whenComplete((done, thrown) -> stage.needsProducer = thrown != null);
    }
    if (stage.feed == null && (!call.needsProducer() || !stage.producers.isEmpty())) {
      stage.feed = process.log(SOURCE).consumeBatches(name, options, batch -> handle(stage, batch));
    }
  }

  /** Stops a process's producer, by registering its id in another process. */
  void fence(Instance victim, Instance other) {
    if (!call.isRequest()) {
      var unused = other.log(target).producer(producerId(victim)).thenAccept(rivals::add);
    }
  }

  private String producerId(Instance process) {
    return name + "-" + process.id();
  }

  private void handle(Stage stage, List<LogRecord> records) throws InterruptedException {
    Callback callback = random.pick(callbacks);
    Producer producer =
        call.needsProducer() ? stage.producers.get(stage.producers.size() - 1) : null;
    for (LogRecord record : records) {
      if (random.chance(0.1)) {
        stage.process.runtime().deliveries().maybeSleep(random.logUniform(1, 200) * Site.MILLI);
      }
      for (String result : resultsOf(record)) {
        String key = keepsKeys ? record.keyText() : null;
        Message message =
            key == null ? Message.ofText(result) : Message.ofText(result).withTextKey(key);
        CompletableFuture<?> write =
            producer != null
                ? produce(stage, producer, message)
                : call == Call.TEMPLATE
                    ? templateOf(stage).append(List.of(message))
                    : request(stage, result, message);
        watch(stage, record, result, write);
        var unused = addCallback(callback, write, result);
      }
    }
  }

  private CompletableFuture<?> request(Stage stage, String result, Message message) {
    Events events = stage.process.events(target);
    if (call == Call.REQUEST) {
      return events.appendRequest(result, message);
    }
    String draft = "draft of " + result;
    return events
        .appendRequest(draft, Message.ofText(draft))
        .thenCompose(offset -> events.appendRequest(result, message));
  }

  /** Compares a new write with the process's writes in flight, and follows it to its outcome. */
  private void watch(Stage stage, LogRecord record, String result, CompletableFuture<?> write) {
    stage.process.trace("writes", result);
    for (LogRecord other : stage.inFlight.values()) {
      hasOverlapped |= sliceOf(other) == sliceOf(record);
    }
    if (stage.inFlight.put(result, record) != null) {
      report("PendingWritesAreNotRepeated", result + " is still in flight");
    }
    CheckedFuture.observe(
        write,
        thrown -> {
          stage.inFlight.remove(result);
          String outcome = thrown == null ? "stored" : "failed";
          stage.process.trace(outcome, result);
          world.counters.add("pipelines." + outcome);
        });
  }

  /**
   * Reports a violation without throwing it, because a consumer catches what its handler throws.
   */
  private void report(String rule, String detail) {
    world.report(new Violation(rule, detail + ": " + this));
  }

  /** Returns the key within which a record's results must stay in order, or null. */
  private @Nullable String orderKeyOf(LogRecord record) {
    return hasTotalOrder() ? "" : record.keyText();
  }

  private boolean hasTotalOrder() {
    return options.slices() == 1 && options.maxBatch() == 1;
  }

  /** Returns a record's results, in the order in which they must be stored. */
  private List<String> resultsOf(LogRecord record) {
    String result = name + " " + record.offset();
    return keepsKeys && record.key() != null && record.offset() % 5 == 0
        ? List.of(result, result + " again")
        : List.of(result);
  }

  private CompletableFuture<?> produce(Stage stage, Producer producer, Message message)
      throws InterruptedException {
    try {
      CompletableFuture<?> write =
          call == Call.SEND ? producer.send(message) : producer.append(message);
      CheckedFuture.observe(write, thrown -> maybeReplace(stage, producer, thrown));
      return write;
    } catch (RuntimeException e) {
      maybeReplace(stage, producer, e);
      throw e;
    }
  }

  private ReopeningProducer templateOf(Stage stage) {
    if (stage.template == null) {
      RaftLog log = stage.process.log(target);
      stage.template =
          ReopeningProducer.on(
              log,
              new ReopeningProducer.Settings(
                  producerId(stage.process),
                  random.chance(0.5),
                  Writes.of(log).account(),
                  failure -> world.counters.add("pipelines.template.failed")));
    }
    return stage.template;
  }

  private static void maybeReplace(Stage stage, Producer producer, @Nullable Throwable thrown) {
    Throwable cause = thrown == null ? null : Failure.of(thrown).cause();
    stage.needsProducer |=
        cause != null
            && !(cause instanceof BackpressureException || cause instanceof IllegalStateException)
            && stage.producers.indexOf(producer) == stage.producers.size() - 1;
  }

  private CompletableFuture<?> addCallback(
      Callback callback, CompletableFuture<?> write, String result) {
    return switch (callback) {
      case NONE -> write;
      case LOGS -> write.whenComplete((stored, thrown) -> world.counters.add("pipelines.logged"));
      case RETHROWS ->
          write.exceptionally(
              thrown -> {
                throw new CompletionException(thrown);
              });
      case RECOVERS -> write.thenApply(stored -> false).exceptionally(any -> recovered.add(result));
      case HANDLES -> write.handle((stored, thrown) -> thrown != null && recovered.add(result));
    };
  }

  /** Records the offsets that a replica of the source log knows as committed. */
  void observeCommits(Replica source) {
    for (int slice = 0; slice < positions.length; slice++) {
      SubscriptionId id = SubscriptionId.of(name).slice(slice, positions.length);
      long position = source.positions().get(id) == null ? 0 : source.positions().positionOf(id);
      if (position > positions[slice]) {
        positions[slice] = position;
        commits.add(new Commit(slice, position, site.committedEnd(target)));
      }
    }
  }

  /** Whether every slice has committed all of its records among the given ones. */
  boolean hasCommitted(List<LogRecord> source) {
    return source.stream().allMatch(record -> record.offset() < positions[sliceOf(record)]);
  }

  private int sliceOf(LogRecord record) {
    return GroupHistory.sliceOf(record, positions.length);
  }

  /** Checks the results at the end of a run, given all records of both logs. */
  void check(List<LogRecord> source, List<LogRecord> stored) {
    Map<String, Long> firstCopies = new HashMap<>();
    for (LogRecord record : stored) {
      Long first = firstCopies.putIfAbsent(record.text(), record.offset());
      require(
          first == null || !call.isRequest() || !record.text().startsWith(name),
          "RequestsAreStoredOnce",
          "\"%s\" is at the offsets %s and %s".formatted(record.text(), first, record.offset()));
    }
    Map<String, String> latestByKey = new HashMap<>();
    for (LogRecord record : source) {
      String key = orderKeyOf(record);
      for (String result : resultsOf(record)) {
        Long offset = firstCopies.get(result);
        if (recovered.contains(result)) {
          world.counters.add(offset == null ? "pipelines.dropped" : "pipelines.recovered");
          continue;
        }
        long end = firstCommitOf(record).targetEnd();
        require(
            offset != null && offset < end,
            "CommittedRecordsHaveResults",
            "\"%s\" is at offset %s, but its record was committed when the log ended at %s"
                .formatted(result, offset, end));
        String before = key == null ? null : latestByKey.put(key, result);
        require(
            before == null
                || Objects.requireNonNull(firstCopies.get(before)) < Objects.requireNonNull(offset),
            "ResultsStayInOrder",
            "\"%s\" at offset %s has overtaken \"%s\"".formatted(result, offset, before));
      }
    }
    require(
        hasOverlapped || (hasTotalOrder() && call.isRequest()),
        "WritesOverlap",
        "no slice ever had two writes in flight");
  }

  private Commit firstCommitOf(LogRecord record) {
    int slice = sliceOf(record);
    return commits.stream()
        .filter(commit -> commit.slice() == slice && commit.position() > record.offset())
        .findFirst()
        .orElseThrow();
  }

  private void require(boolean holds, String rule, String detail) {
    Violation.unless(holds, rule, () -> detail + ": " + this);
  }

  @Override
  public String toString() {
    return stages.values().stream()
        .map(stage -> "\n    " + (stage.feed == null ? "no consumer" : stage.feed.status()))
        .collect(
            Collectors.joining(
                "",
                "group %s with batches of %s at %s"
                    .formatted(name, options.maxBatch(), Arrays.toString(positions)),
                ""));
  }
}
