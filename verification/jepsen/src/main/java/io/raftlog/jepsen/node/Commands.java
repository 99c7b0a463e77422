package io.raftlog.jepsen.node;

import io.raftlog.Consistency;
import io.raftlog.LogRecord;
import io.raftlog.LogStatus;
import io.raftlog.Members;
import io.raftlog.NodeId;
import io.raftlog.OffsetOutOfRangeException;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadOptions;
import io.raftlog.Replicated;
import io.raftlog.Retention;
import io.raftlog.SequenceGapException;
import io.raftlog.StateStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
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
 * N read local|linearizable OFFSET MAX TIMEOUT WAIT   N ok END OFFSET:PRODUCER:SEQUENCE:BASE64,…
 * N claim SUBSCRIPTION                                N ok CLAIM POSITION
 * N deliver CLAIM MAX                                 N ok END OFFSET:PRODUCER:SEQUENCE:BASE64,…
 * N commit CLAIM POSITION                             N ok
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
 * N shape PEER DELAY JITTER BYTES_BETWEEN_FLIPS       N ok
 *                                                     N fail|info EXCEPTION DETAIL
 * </pre>
 *
 * <p>Durations are in milliseconds. As in Jepsen's histories, {@code fail} means that the request
 * had no effect, and {@code info} that the outcome is unknown. DETAIL is the expected sequence
 * after a gap, the end offset for a read beyond it, the start offset for a read before it, or else
 * -1.
 */
final class Commands {
  private static final Duration QUERY_TIMEOUT = Duration.ofSeconds(3);

  private final RaftLogNode node;
  private final Replicated<Registers> machine;
  private final RaftLog log;
  private final Members members;
  private final Map<String, String> addresses;
  private final Map<String, LinkProxy> links;
  private final Subscribers subscribers;

  Commands(
      RaftLogNode node,
      Replicated<Registers> machine,
      Map<String, String> addresses,
      Map<String, LinkProxy> links) {
    this.node = node;
    this.machine = machine;
    this.log = node.log(NodeMain.LOG_ID);
    this.members = node.members();
    this.addresses = addresses;
    this.subscribers = new Subscribers(log);
    this.links = links;
  }

  void execute(String line, Consumer<String> answer) {
    String[] fields = line.split(" ", -1);
    Consumer<String> reply = text -> answer.accept(fields[0] + " " + text);
    try {
      switch (fields[1]) {
        case "append" -> append(log, fields, reply);
        case "read" -> read(log, fields, reply);
        case "on" -> onCreatedLog(fields, reply);
        case "create" ->
            answer(
                node.createLog(fields[2], NodeMain.logOptions().build()),
                created -> "ok " + id(fields[2], created),
                reply);
        case "delete" -> answer(node.deleteLog(fields[2]), nothing -> "ok", reply);
        case "logs" -> reply.accept(createdLogs());
        case "submit" -> submit(fields[2], reply);
        case "query" -> query(fields[2], reply);
        case "health" -> reply.accept(("ok " + whatHasStopped()).strip());
        case "claim" -> answer(subscribers.claim(fields[2]), text -> "ok " + text, reply);
        case "deliver" ->
            reply.accept(deliver(Long.parseLong(fields[2]), Integer.parseInt(fields[3])));
        case "commit" ->
            answer(
                subscribers.commit(Long.parseLong(fields[2]), Long.parseLong(fields[3])),
                nothing -> "ok",
                reply);
        case "retain" ->
            answer(
                log.changeRetention(Retention.ofBytes(Long.parseLong(fields[2]))),
                nothing -> "ok",
                reply);
        case "add", "remove", "replace" -> answer(change(fields), nothing -> "ok", reply);
        case "status" -> reply.accept(status(log.status()));
        case "shape" -> {
          shape(fields);
          reply.accept("ok");
        }
        default -> throw new IllegalArgumentException("no such command: " + fields[1]);
      }
    } catch (IllegalArgumentException e) {
      reply.accept(failure(e));
    }
  }

  private CompletableFuture<Void> change(String[] fields) {
    String member = fields[fields.length - 1];
    String address = addresses.getOrDefault(member, "");
    return switch (fields[1]) {
      case "add" -> members.add(member, address);
      case "remove" -> members.remove(member);
      default -> members.replace(fields[2], member, address);
    };
  }

  /** A node that lags may lack the log, or still have an earlier one of that name. */
  private void onCreatedLog(String[] fields, Consumer<String> reply) {
    String name = fields[2].split("@", 2)[0];
    Optional<RaftLog> created =
        node.findLog(name).filter(found -> id(name, found).equals(fields[2]));
    String[] request = Arrays.copyOfRange(fields, 2, fields.length);
    if (created.isEmpty()) {
      reply.accept("fail " + NodeMain.NO_SUCH_LOG + " -1");
    } else if (request[1].equals("append")) {
      append(created.get(), request, reply);
    } else {
      read(created.get(), request, reply);
    }
  }

  private static String id(String name, RaftLog log) {
    return name + "@" + log.status().formationId().map(UUID::toString).orElse("unformed");
  }

  private String createdLogs() {
    List<String> led = new ArrayList<>();
    List<String> leaderless = new ArrayList<>();
    for (String name : node.logs()) {
      if (!name.equals(NodeMain.LOG_ID) && !name.equals(NodeMain.MACHINE_LOG_ID)) {
        node.findLog(name)
            .ifPresent(
                one -> (one.status().leader().isPresent() ? led : leaderless).add(id(name, one)));
      }
    }
    return "ok " + String.join(",", led) + " " + String.join(",", leaderless);
  }

  private void submit(String requestId, Consumer<String> reply) {
    answer(
        machine.submit(requestId, Registers.command(requestId)),
        result ->
            "ok " + new String(result.value(), StandardCharsets.UTF_8) + " " + result.offset(),
        reply);
  }

  private void query(String consistency, Consumer<String> reply) {
    ReadOptions options =
        ReadOptions.DEFAULT.withConsistency(consistency(consistency)).withTimeout(QUERY_TIMEOUT);
    answer(
        machine.query(options, Registers::summary),
        state -> "ok " + state + " " + machine.status().snapshotOffset(),
        reply);
  }

  /** Returns an empty string if the node and its machine work. */
  private String whatHasStopped() {
    if (members.isRemoved()) {
      return "it takes itself for removed";
    }
    if (!node.isAlive()) {
      String failures =
          statuses()
              .flatMap(status -> status.failure().stream())
              .distinct()
              .collect(Collectors.joining("; "));
      return "it is not alive: " + failures.replace('\n', ' ');
    }
    StateStatus state = machine.status();
    return state.phase() == StateStatus.Phase.STOPPED || state.phase() == StateStatus.Phase.CLOSED
        ? "its state machine is "
            + state.phase()
            + state.failure().map(reason -> ": " + reason).orElse("").replace('\n', ' ')
        : "";
  }

  private Stream<LogStatus> statuses() {
    return node.logs().stream().flatMap(name -> node.findLog(name).stream()).map(RaftLog::status);
  }

  private static Consistency consistency(String name) {
    return name.equals("local") ? Consistency.LOCAL : Consistency.LINEARIZABLE;
  }

  private static void append(RaftLog log, String[] fields, Consumer<String> reply) {
    List<byte[]> payloads = new ArrayList<>();
    for (String payload : fields[4].split(",", -1)) {
      payloads.add(Base64.getDecoder().decode(payload));
    }
    answer(
        log.append(fields[2], Long.parseLong(fields[3]), payloads),
        result -> "ok " + result.offset() + " " + result.outcome(),
        reply);
  }

  private static void read(RaftLog log, String[] fields, Consumer<String> reply) {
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
    Subscribers.Delivered delivered = subscribers.take(claim, max);
    return delivered.ended() == null
        ? records(log.status().endOffset(), delivered.records())
        : failure(delivered.ended());
  }

  private static <T> void answer(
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

  /** VOTING covers all logs: the next disk may be emptied only when each has its voters back. */
  private String status(LogStatus status) {
    return "ok "
        + (members.isRemoved() ? NodeMain.REMOVED : status.role())
        + " "
        + status.term()
        + " "
        + status.leader().map(NodeId::toString).orElse("-")
        + " "
        + (node.isReady() && statuses().allMatch(LogStatus::voting))
        + " "
        + status.endOffset();
  }

  private void shape(String[] fields) {
    LinkProxy link = links.get(fields[2]);
    if (link == null) {
      throw new IllegalArgumentException("no proxied link to " + fields[2]);
    }
    link.shape(
        new LinkProxy.Shape(
            Long.parseLong(fields[3]), Long.parseLong(fields[4]), Integer.parseInt(fields[5])));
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
