package io.raftlog.simulation.operations;

import io.raftlog.AccessRefusedException;
import io.raftlog.Answer;
import io.raftlog.AppendResult;
import io.raftlog.Commands;
import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.Producer;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.internal.support.Futures;
import io.raftlog.simulation.cluster.SeededRandom;
import io.raftlog.simulation.cluster.World;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/** Makes the calls of one client, and checks each outcome when it arrives. */
final class ClientCalls {
  /** The kinds of calls. */
  enum Kind {
    PRODUCE,
    APPEND,
    COMMAND,
    COMMAND_WITH_ID,
    READ
  }

  private static final Duration TIMEOUT = Site.OPTIONS.appendTimeout();

  /** How long a call may outlast its timeout. */
  private static final long GRACE_NANOS = Site.SECOND;

  final ClientProcess client;

  /** The kinds of calls that the scenario's fault may cause to fail. */
  final Set<Kind> mayFail = EnumSet.noneOf(Kind.class);

  private final World world;
  private final ProgressGroup group;
  private final ClientHistory history;
  private final RaftLog log;
  private final Producer producer;
  private final SeededRandom random;
  private int lastName;

  /** The end of the log, as far as this client's completed calls have shown it. */
  private long seenEndOffset;

  ClientCalls(
      World world,
      ProgressGroup group,
      ClientHistory history,
      ClientProcess client,
      Producer producer) {
    this.world = world;
    this.group = group;
    this.history = history;
    this.client = client;
    this.producer = producer;
    this.log = client.log(ProgressLoad.LOG);
    this.random = world.newRandom();
  }

  void callAny() {
    Commands commands = client.commands(ProgressLoad.LOG);
    String name = client.id() + "-" + ++lastName;
    Kind kind = random.pick(List.of(Kind.values()));
    switch (kind) {
      case PRODUCE -> {
        for (long i = random.between(1, 3); i > 0; i--) {
          var unused = produce(payloadBytes());
        }
      }
      case APPEND -> appendSequence(name);
      case COMMAND -> submit(kind, name, commands::submit);
      case COMMAND_WITH_ID -> submit(kind, name, command -> commands.submit(name, command));
      case READ -> read();
    }
  }

  private int payloadBytes() {
    return (int) random.logUniform(ClientHistory.SMALLEST_PAYLOAD, 400);
  }

  CompletableFuture<Long> produce(int bytes) {
    return write(
        Kind.PRODUCE,
        producer.id(),
        bytes,
        payload -> producer.append(ClientHistory.message(payload)).thenApply(AppendResult::offset));
  }

  /**
   * Pipelines appends with explicit sequence numbers. A member often throttles a new producer id.
   */
  private void appendSequence(String producerId) {
    for (long sequence : List.of(0L, 1L)) {
      var unused = append(producerId, sequence, payloadBytes());
    }
  }

  CompletableFuture<Long> append(String producerId, long sequence, int bytes) {
    return write(
        Kind.APPEND,
        producerId,
        bytes,
        payload ->
            log.append(producerId, sequence, ClientHistory.message(payload))
                .thenApply(AppendResult::offset));
  }

  private void submit(Kind kind, String name, Function<byte[], CompletableFuture<Answer>> call) {
    var unused =
        write(kind, name, payloadBytes(), command -> call.apply(command).thenApply(Answer::offset));
  }

  private CompletableFuture<Long> write(
      Kind kind, String stream, int bytes, Function<byte[], CompletableFuture<Long>> call) {
    CompletableFuture<Long> result = history.write(stream, bytes, call);
    watch(kind, result, offset -> seenEndOffset = Math.max(seenEndOffset, offset + 1));
    return result;
  }

  void read() {
    long seen = seenEndOffset;
    long from = random.between(0, seen);
    boolean isLocal = random.chance(0.8);
    world.counters.add(isLocal ? "client.reads.local" : "client.reads.linearizable");
    ReadOptions options =
        ReadOptions.DEFAULT
            .withMaxRecords(3)
            .withTimeout(TIMEOUT)
            .withConsistency(isLocal ? Consistency.LOCAL : Consistency.LINEARIZABLE);
    watch(
        Kind.READ,
        log.read(from, options),
        found -> {
          group.require(
              found.endOffset() >= seen,
              "MonotonicReads",
              () -> "%s saw the end offset %d after %d".formatted(client, found.endOffset(), seen));
          group.require(
              found.records().stream()
                  .map(LogRecord::offset)
                  .toList()
                  .equals(LongStream.range(from, found.nextOffset()).boxed().toList()),
              "ReadsAreSlices",
              () -> "a read from offset %d returned %s".formatted(from, found));
          seenEndOffset = Math.max(seenEndOffset, found.endOffset());
          history.read(found.records());
        });
  }

  private <T> void watch(Kind kind, CompletableFuture<T> call, Consumer<T> onSuccess) {
    long calledMillis = world.now() / Site.MILLI;
    Supplier<String> what = () -> "%s from %d ms on %s".formatted(kind, calledMillis, client);
    var unused =
        call.whenComplete(
            (value, thrown) ->
                world.watch(
                    () -> {
                      if (thrown == null) {
                        client.trace("succeeded", kind + " " + calledMillis);
                        onSuccess.accept(value);
                      } else {
                        failed(kind, what, Futures.cause(thrown));
                      }
                    }));
    if (kind != Kind.PRODUCE) { // a producer retries indefinitely
      world.queue.after(
          TIMEOUT.toNanos() + GRACE_NANOS,
          () ->
              group.require(
                  call.isDone(),
                  "CallsKeepTheirDeadlines",
                  () -> what.get() + " has outlasted its timeout"));
    }
  }

  private void failed(Kind kind, Supplier<String> what, Throwable cause) {
    client.trace("failed", kind + " " + cause.getClass().getSimpleName());
    Supplier<String> detail = () -> what.get() + " failed with " + cause;
    group.require(!(cause instanceof OffsetOutOfRangeException), "MonotonicReads", detail);
    group.require(
        cause instanceof RaftLogException && !(cause instanceof AccessRefusedException),
        "FailsAsDocumented",
        detail);
    group.require(mayFail.contains(kind), "CallsSurviveTheFault", detail);
  }
}
