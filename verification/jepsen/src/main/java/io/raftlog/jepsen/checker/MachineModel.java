package io.raftlog.jepsen.checker;

import io.raftlog.jepsen.history.Event;
import io.raftlog.jepsen.history.Operation;
import io.raftlog.jepsen.history.RecordedRun;
import io.raftlog.jepsen.node.Registers;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Checks the replicated state machine against a reference model, which applies each successful
 * request once, in offset order. Clients retry every request until it succeeds, so the model sees
 * all commands in the log.
 */
final class MachineModel {
  private final RecordedRun run;
  private final Findings findings;

  /** Element n is the model's state after n commands. */
  private final List<String> states = new ArrayList<>();

  /**
   * The time at which each command was first submitted, in the order in which the model applied the
   * commands.
   */
  private final List<Long> calledMicros = new ArrayList<>();

  MachineModel(RecordedRun run, Findings findings) {
    this.run = run;
    this.findings = findings;
  }

  void check() {
    List<Operation> submits = run.operations(Event.SUBMIT);
    if (submits.isEmpty() || !replay(submits)) {
      return;
    }
    List<Operation> queries = run.operations(Event.QUERY).stream().filter(Operation::ok).toList();
    queries.forEach(this::checkState);
    checkRealTime(submits, queries);
    if (queries.stream().noneMatch(query -> isFinal(query) && answer(query).number("offset") > 0)) {
      findings.add(Anomaly.NOTHING_DONE, () -> "no state machine has a snapshot in the end");
    }
  }

  /**
   * Applies the commands to the model and compares the results. Returns false at the first
   * mismatch, because all later results would differ too.
   */
  private boolean replay(List<Operation> submits) {
    Map<String, Long> firstCalls = new HashMap<>();
    submits.forEach(call -> firstCalls.putIfAbsent(call.argument(), call.invoked().micros()));
    Map<String, Operation> applied = new HashMap<>();
    Registers model = new Registers();
    states.add(model.summary());
    for (Operation submit : sorted(submits, Comparator.comparingLong(MachineModel::offset))) {
      Operation first = applied.putIfAbsent(submit.argument(), submit);
      if (first == null) {
        String expected = model.apply(Registers.command(submit.argument()));
        if (!expected.equals(submit.result())) {
          findings.add(Anomaly.WRONG_ANSWER, () -> "the model answers " + expected + ": " + submit);
          return false;
        }
        states.add(model.summary());
        calledMicros.add(Objects.requireNonNull(firstCalls.get(submit.argument())));
      } else if (offset(first) != offset(submit) || !first.result().equals(submit.result())) {
        findings.add(Anomaly.WRONG_ANSWER, () -> "two answers: " + first + " and " + submit);
        return false;
      }
    }
    return true;
  }

  private void checkState(Operation query) {
    int last = states.size() - 1;
    String expected = states.get(isFinal(query) ? last : Math.min(count(query), last));
    if (!expected.equals(query.result())) {
      findings.add(Anomaly.WRONG_STATE, () -> "the model has " + expected + ": " + query);
    }
  }

  /**
   * Checks real-time order. A command or a linearizable query must see every command that any node
   * had reflected in a response before the call began. A local query must only see the commands
   * that its own process had acknowledged.
   */
  private void checkRealTime(List<Operation> submits, List<Operation> queries) {
    Highest seen = new Highest();
    Map<String, Highest> bySession = new HashMap<>();
    List<Operation> all = new ArrayList<>(submits);
    all.addAll(queries);
    for (Operation one : sorted(all, Comparator.comparingLong(any -> answer(any).micros()))) {
      seen.add(answer(one).micros(), count(one));
      Highest own = bySession.computeIfAbsent(one.invoked().text("session"), any -> new Highest());
      if (one.f().equals(Event.SUBMIT)) {
        own.add(answer(one).micros(), count(one));
        continue;
      }
      long known =
          (one.argument().equals(Event.LINEARIZABLE) ? seen : own).before(one.invoked().micros());
      if (count(one) < known) {
        findings.add(Anomaly.STALE_STATE, () -> known + " commands were seen before " + one);
      }
    }
    for (int i = 0; i < calledMicros.size(); i++) {
      int number = i + 1;
      long known = seen.before(calledMicros.get(i));
      if (known >= number) {
        findings.add(
            Anomaly.STALE_STATE,
            () -> known + " commands were seen before command " + number + " was submitted");
      }
    }
  }

  /** Returns only the successful operations, in the given order. */
  private static List<Operation> sorted(List<Operation> operations, Comparator<Operation> order) {
    return operations.stream().filter(Operation::ok).sorted(order).toList();
  }

  private static boolean isFinal(Operation query) {
    return query.invoked().process().startsWith(Event.FINAL);
  }

  /**
   * Returns how many commands the state machine had applied, according to the operation's result.
   */
  private static int count(Operation operation) {
    return Integer.parseInt(operation.result().split(":", 2)[0]);
  }

  private static long offset(Operation submit) {
    return answer(submit).number("offset");
  }

  private static Event answer(Operation operation) {
    return Objects.requireNonNull(operation.completed());
  }
}
