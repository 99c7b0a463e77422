package io.raftlog.jepsen.client;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.HistoryWriter;
import io.raftlog.simulation.checkers.RecordKey;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * Appends through a registered {@code Producer}. After a failure, and occasionally at random, it
 * registers its id again on a random node, and resumes after the last sequence. It does not wait
 * for the appends of the earlier registration, which must be fenced.
 *
 * <p>Each registration uses its own payload version. A record therefore belongs to exactly one
 * call, and the checkers notice any stored record whose append was rejected.
 */
final class RegisteredProducer extends Client {
  private static final int MAX_OUTSTANDING = 32;
  private static final int MAX_LIST = 3;
  private static final double MOVES = 0.005;

  private record Registration(NodeConnection connection, int version) {}

  private @Nullable Registration current;
  private boolean registers;
  private int lastVersion;
  private long next;
  private long proven;
  private int outstanding;

  RegisteredProducer(
      String name,
      SplittableRandom random,
      HistoryWriter history,
      Servers servers,
      double stepMillis) {
    super(name, random, history, servers, stepMillis);
  }

  /**
   * Requires a successful registration. Otherwise an earlier producer would not be fenced, and
   * could still append during the final reads.
   */
  @Override
  boolean isDone() {
    return current != null && outstanding == 0;
  }

  @Override
  void step() {
    Registration own = current;
    if (own == null) {
      register();
    } else if (!isStopping() && outstanding < MAX_OUTSTANDING) {
      append(own, 1 + random.nextInt(MAX_LIST));
      if (random.nextDouble() < MOVES) {
        current = null;
      }
    }
  }

  private void register() {
    NodeConnection connection = registers ? null : connectToAny();
    if (connection == null) {
      return;
    }
    registers = true;
    Registration wanted = new Registration(connection, ++lastVersion);
    long op = history.call(name, Event.REGISTER, connection.session(), name);
    connection.send(
        "register " + name + " " + wanted.version(),
        here(
            answer -> {
              registers = false;
              if (answer.ok()) {
                history.answered(name, op, Event.REGISTER, answer.fields().get(0), -1);
                next = answer.number(0) + 1;
                current = wanted;
              } else {
                failed(op, Event.REGISTER, answer);
              }
            }));
  }

  private void append(Registration own, int count) {
    RecordKey first = new RecordKey(name, next, own.version());
    next += count;
    outstanding++;
    long op = history.append(name, own.connection().session(), first, count, proven);
    own.connection()
        .send(
            "produce "
                + name
                + " "
                + own.version()
                + " "
                + first.sequence()
                + " "
                + Payloads.base64(first, count),
            here(
                answer -> {
                  outstanding--;
                  if (answer.ok()) {
                    history.appended(name, op, answer.number(0), count, answer.fields().get(1));
                    proven = Math.max(proven, first.sequence() + count);
                    return;
                  }
                  failed(op, Event.APPEND, answer);
                  if (own.equals(current)) {
                    current = null;
                  }
                }));
  }

  private void failed(long op, String f, Answer answer) {
    history.failed(
        name, op, f, answer.kind() == Answer.Kind.FAIL, answer.fields().get(0), answer.number(1));
  }
}
