package io.raftlog.jepsen.client;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.HistoryWriter;
import io.raftlog.simulation.checkers.RecordKey;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Appends the records of one producer until all are in the log. After any failure it retries with
 * the same sequence number, like the simulator's producers. The subclass decides in which order and
 * how often each sequence number is sent.
 */
abstract class ProducerClient extends Client {
  /** One call of append. */
  private record Attempt(long op, RecordKey first, int count) {}

  /** The largest number of records in one call. */
  private static final int MAX_LIST = 5;

  private final Set<Attempt> outstanding = new HashSet<>();

  /** For each sequence number, how many attempts may have appended it or may still do so. */
  private final Map<Long, Integer> possible = new HashMap<>();

  private final Map<Long, Integer> versions = new HashMap<>();

  /** The first sequence number that is not yet known to be in the log. */
  private long proven;

  /** The highest sequence number sent so far, plus one. */
  private long called;

  ProducerClient(
      String name,
      SplittableRandom random,
      HistoryWriter history,
      Servers servers,
      double stepMillis) {
    super(name, random, history, servers, stepMillis);
  }

  /** Called when an append has failed. {@code definitely} is true if it certainly had no effect. */
  abstract void onFailure(boolean definitely);

  final long proven() {
    return proven;
  }

  final boolean isIdle() {
    return outstanding.isEmpty();
  }

  @Override
  final boolean isDone() {
    return proven >= called && outstanding.isEmpty();
  }

  /**
   * Chooses a random batch size for an append that starts at {@code sequence}. All records of a
   * batch have the same payload version. If every earlier attempt with this sequence number was
   * definitely rejected, the sequence number may get a new version, and thus a different payload.
   */
  final int drawList(long sequence, double probability) {
    Integer calls = possible.get(sequence);
    if (calls != null && calls == 0 && random.nextBoolean()) {
      possible.remove(sequence);
      versions.merge(sequence, 1, Integer::sum);
    }
    int most = random.nextDouble() < probability ? 1 + random.nextInt(MAX_LIST) : 1;
    int count = 1;
    while (count < most && version(sequence + count) == version(sequence)) {
      count++;
    }
    return count;
  }

  /** Calls append. Returns false if the node cannot be reached. */
  final boolean call(String node, long sequence, int count) {
    NodeConnection connection = connect(node);
    if (connection == null) {
      return false;
    }
    RecordKey first = new RecordKey(name, sequence, version(sequence));
    long op = history.append(name, connection.session(), first, count, proven);
    Attempt attempt = new Attempt(op, first, count);
    outstanding.add(attempt);
    for (int i = 0; i < count; i++) {
      possible.merge(sequence + i, 1, Integer::sum);
    }
    called = Math.max(called, sequence + count);
    connection.send(
        "append " + name + " " + sequence + " " + Payloads.base64(first, count),
        here(answer -> completed(attempt, answer)));
    return true;
  }

  private int version(long sequence) {
    return versions.getOrDefault(sequence, 0);
  }

  private void completed(Attempt attempt, Answer answer) {
    outstanding.remove(attempt);
    long first = attempt.first().sequence();
    if (answer.ok()) {
      history.appended(
          name, attempt.op(), answer.number(0), attempt.count(), answer.fields().get(1));
      prove(first + attempt.count());
      return;
    }
    boolean definitely = answer.kind() == Answer.Kind.FAIL;
    String error = answer.fields().get(0);
    long detail = answer.number(1);
    history.failed(name, attempt.op(), Event.APPEND, definitely, error, detail);
    if (definitely) {
      for (int i = 0; i < attempt.count(); i++) {
        possible.computeIfPresent(first + i, (sequence, calls) -> calls - 1);
      }
    }
    if (error.equals("SequenceGapException")) {
      prove(detail);
    }
    onFailure(definitely);
  }

  private void prove(long sequence) {
    for (; proven < sequence; proven++) {
      possible.remove(proven);
      versions.remove(proven);
    }
  }
}
