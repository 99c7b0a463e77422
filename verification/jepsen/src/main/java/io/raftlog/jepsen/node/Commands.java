package io.raftlog.jepsen.node;

import io.raftlog.AppendResult;
import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogs;
import io.raftlog.ReadOptions;
import io.raftlog.SequenceGapException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Executes the requests of the harness.
 *
 * <pre>
 * N append PRODUCER SEQUENCE BASE64,BASE64,…          N ok OFFSET OUTCOME
 * N register PRODUCER VERSION                         N ok LAST_SEQUENCE
 * N produce PRODUCER VERSION SEQUENCE BASE64,…        N ok OFFSET OUTCOME
 * N read local|linearizable OFFSET MAX TIMEOUT WAIT   N ok END OFFSET:PRODUCER:SEQUENCE:BASE64,…
 * N claim SUBSCRIPTION                                N ok CLAIM POSITION
 * N deliver CLAIM MAX                                 N ok END OFFSET:PRODUCER:SEQUENCE:BASE64,…
 * N commit CLAIM POSITION                             N ok
 * N consume CONFIRMED_OFFSET …                        N ok END OFFSET:PRODUCER:SEQUENCE:BASE64,…
 * N burst RECORDS BYTES_PER_RECORD                    N ok
 * N watch                                             N ok
 * N watched                                           N ok pause:BEGIN:END election:TERM:TIME …
 * N retain BYTES                                      N ok
 * N add NODE, N remove NODE, N replace OLD NEW        N ok
 * N create NAME                                       N ok NAME@FORMATION
 * N delete NAME                                       N ok
 * N on NAME@FORMATION append…|read…                   as above, for a created log
 * N logs                                              N ok LED,LED,… LEADERLESS,LEADERLESS,…
 * N submit REQUEST_ID                                 N ok ANSWER OFFSET
 * N query local|linearizable                          N ok STATE SNAPSHOT_OFFSET
 * N health                                            N ok [WHAT HAS STOPPED]
 * N status                                            N ok ROLE TERM LEADER VOTING END
 * N status, of a client                               N ok CLIENT MEMBER READY
 * N shape PEER DELAY JITTER BYTES_BETWEEN_FLIPS       N ok
 *                                                     N fail|info EXCEPTION DETAIL
 * </pre>
 *
 * <p>Durations are in milliseconds. As in Jepsen's histories, {@code fail} means that the request
 * had no effect, and {@code info} that the outcome is unknown. DETAIL is the expected sequence
 * after a gap, the end offset for a read beyond it, the start offset for a read before it, or else
 * -1.
 */
abstract class Commands {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  final RaftLog log;
  private final RaftLogs logs;
  private final Subscribers subscribers;
  private final GroupConsumer group;
  private final Producers producers;

  Commands(RaftLogs logs) {
    this.logs = logs;
    this.log = logs.log(NodeMain.LOG_ID);
    this.subscribers = new Subscribers(log);
    this.group = new GroupConsumer(log);
    this.producers = new Producers(log);
  }

  /** Executes a request that differs between a member and a client. */
  abstract void executeOwn(String[] fields, Consumer<String> reply);

  void execute(String line, Consumer<String> answer) {
    String[] fields = line.split(" ", -1);
    Consumer<String> reply = text -> answer.accept(fields[0] + " " + text);
    try {
      switch (fields[1]) {
        case "append" -> append(log, fields, reply);
        case "read" -> read(log, fields, reply);
        case "submit" -> submit(fields[2], reply);
        case "claim" -> answer(subscribers.claim(fields[2]), text -> "ok " + text, reply);
        case "deliver" ->
            reply.accept(deliver(Long.parseLong(fields[2]), Integer.parseInt(fields[3])));
        case "consume" -> reply.accept(consume(fields));
        case "commit" ->
            answer(
                subscribers.commit(Long.parseLong(fields[2]), Long.parseLong(fields[3])),
                nothing -> "ok",
                reply);
        case "register" ->
            answer(producers.register(fields[2], fields[3]), last -> "ok " + last, reply);
        case "produce" -> produce(fields, reply);
        default -> executeOwn(fields, reply);
      }
    } catch (IllegalArgumentException e) {
      reply.accept(failure(e));
    }
  }

  private void submit(String requestId, Consumer<String> reply) {
    answer(
        logs.commands(NodeMain.MACHINE_LOG_ID).submit(requestId, Registers.command(requestId)),
        result ->
            "ok " + new String(result.value(), StandardCharsets.UTF_8) + " " + result.offset(),
        reply);
  }

  static ReadOptions queryOptions(String consistency) {
    return ReadOptions.DEFAULT.withConsistency(consistency(consistency)).withTimeout(QUERY_TIMEOUT);
  }

  private static Consistency consistency(String name) {
    return name.equals("local") ? Consistency.LOCAL : Consistency.LINEARIZABLE;
  }

  static void append(RaftLog log, String[] fields, Consumer<String> reply) {
    answer(
        log.appendMessages(
            fields[2],
            Long.parseLong(fields[3]),
            payloads(fields[4]).stream().map(Message::of).toList()),
        Commands::appended,
        reply);
  }

  private void produce(String[] fields, Consumer<String> reply) {
    producers
        .append(fields[2], fields[3], Long.parseLong(fields[4]), payloads(fields[5]))
        .ifPresentOrElse(
            future -> answer(future, Commands::appended, reply),
            () -> reply.accept("fail " + NodeMain.NO_SUCH_PRODUCER + " -1"));
  }

  private static List<byte[]> payloads(String field) {
    return Stream.of(field.split(",", -1)).map(Base64.getDecoder()::decode).toList();
  }

  private static String appended(AppendResult result) {
    return "ok " + result.offset() + " " + result.outcome();
  }

  static void read(RaftLog log, String[] fields, Consumer<String> reply) {
    ReadOptions options =
        ReadOptions.DEFAULT
            .withConsistency(consistency(fields[2]))
            .withMaxRecords(Integer.parseInt(fields[4]))
            .withTimeout(Duration.ofMillis(Long.parseLong(fields[5])))
            .withWaitFor(Duration.ofMillis(Long.parseLong(fields[6])));
    answer(
        log.read(Long.parseLong(fields[3]), options),
        result -> records(result.endOffset(), result.records()),
        reply);
  }

  private String deliver(long claim, int max) {
    return delivered(subscribers.take(claim, max));
  }

  private String consume(String[] fields) {
    return delivered(
        group.exchange(Stream.of(fields).skip(2).map(Long::valueOf).collect(Collectors.toSet())));
  }

  private String delivered(Subscribers.Delivered delivered) {
    return delivered.ended() == null
        ? records(log.status().endOffset(), delivered.records())
        : failure(delivered.ended());
  }

  static <T> void answer(
      CompletableFuture<T> future, Function<T, String> toText, Consumer<String> reply) {
    var unused =
        future.whenComplete(
            (result, failure) ->
                reply.accept(failure == null ? toText.apply(result) : failure(failure)));
  }

  private static String records(long end, List<LogRecord> records) {
    StringBuilder text = new StringBuilder("ok ").append(end).append(' ');
    String separator = "";
    for (LogRecord record : records) {
      text.append(separator).append(record.offset());
      text.append(':').append(record.producerId());
      text.append(':').append(record.sequence());
      text.append(':').append(Base64.getEncoder().encodeToString(record.payloadBytes()));
      separator = ",";
    }
    return text.toString();
  }

  private static String failure(Throwable thrown) {
    @Nullable Throwable cause = thrown.getCause();
    Throwable failure = thrown instanceof CompletionException && cause != null ? cause : thrown;
    boolean definite =
        failure instanceof RaftLogException known
            && known.fate() == RaftLogException.Fate.NOT_APPENDED;
    long detail = -1;
    if (failure instanceof SequenceGapException gap) {
      detail = gap.expectedSequence();
    } else if (failure instanceof OffsetOutOfRangeException beyond) {
      detail = beyond.endOffset();
    } else if (failure instanceof OffsetTrimmedException trimmed) {
      detail = trimmed.startOffset();
    }
    return (definite ? "fail " : "info ") + failure.getClass().getSimpleName() + " " + detail;
  }
}
