package io.raftlog.jepsen.client;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.HistoryWriter;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Submits commands to the state machine, and queries it, through random nodes. It retries each
 * request until it succeeds, so that the checker knows every command in the log. It also resubmits
 * some successful requests, to test deduplication by request id. Owned by the client's thread.
 */
final class MachineClient extends Client {
  private record Request(String id, long firstNanos) {}

  private static final int MAX_OUTSTANDING = 16;
  private static final double QUERIES = 0.3;
  private static final double SENDS_TWICE = 0.1;
  private static final double REPEATS_LATER = 0.2;

  /**
   * The delay before a request is deliberately resubmitted. It is long enough for restarts and
   * snapshots to happen, and much shorter than the expiry of request ids.
   */
  private static final long LATER_NANOS = TimeUnit.SECONDS.toNanos(15);

  private final Deque<Request> unanswered = new ArrayDeque<>();
  private final Deque<Request> toRepeat = new ArrayDeque<>();
  private int outstanding;
  private long lastNumber;

  MachineClient(
      String name,
      SplittableRandom random,
      HistoryWriter history,
      Servers servers,
      double stepMillis) {
    super(name, random, history, servers, stepMillis);
  }

  @Override
  boolean isDone() {
    return outstanding == 0 && unanswered.isEmpty();
  }

  @Override
  void step() {
    if (outstanding >= MAX_OUTSTANDING) {
      return;
    }
    if (!unanswered.isEmpty()) {
      submit(unanswered.remove());
    } else if (!isStopping()) {
      begin();
    }
  }

  private void begin() {
    long now = System.nanoTime();
    if (!toRepeat.isEmpty() && now - toRepeat.element().firstNanos() > LATER_NANOS) {
      submit(toRepeat.remove());
    } else if (random.nextDouble() < QUERIES) {
      query(random.nextBoolean() ? Event.LINEARIZABLE : "local");
    } else {
      Request request = new Request(name + "-" + ++lastNumber, now);
      submit(request);
      if (random.nextDouble() < SENDS_TWICE) {
        submit(request);
      }
      if (random.nextDouble() < REPEATS_LATER) {
        toRepeat.add(request);
      }
    }
  }

  private void submit(Request request) {
    call(Event.SUBMIT, request.id(), () -> unanswered.add(request));
  }

  private void query(String consistency) {
    call(Event.QUERY, consistency, () -> {});
  }

  private void call(String f, String argument, Runnable onFailure) {
    @Nullable NodeConnection connection = connectToAny();
    if (connection == null) {
      onFailure.run();
      return;
    }
    long op = history.call(name, f, connection.session(), argument);
    outstanding++;
    connection.send(
        f + " " + argument,
        here(
            answer -> {
              outstanding--;
              record(history, name, op, f, answer);
              if (!answer.ok()) {
                onFailure.run();
              }
            }));
  }

  /** Writes the result of a command or a query to the history. */
  static void record(HistoryWriter history, String process, long op, String f, Answer answer) {
    if (answer.ok()) {
      history.answered(process, op, f, answer.fields().get(0), answer.number(1));
    } else {
      history.failed(process, op, f, answer.kind() == Answer.Kind.FAIL, answer.fields().get(0), -1);
    }
  }
}
