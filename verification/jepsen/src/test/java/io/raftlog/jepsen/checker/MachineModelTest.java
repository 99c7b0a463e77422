package io.raftlog.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.jepsen.node.Registers;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MachineModelTest {
  private static final String EMPTY = new Registers().summary();

  private final Script script = new Script();
  private final Registers machine = new Registers();

  @BeforeEach
  void useTheLog() {
    script.append("p0/0v0", 0).nemesis("workload", "'value':'ends'").finalLog("p0/0v0");
  }

  @Test
  void shouldAcceptRepeatedRequestsAndALocalQueryThatLags() {
    script.failed(script.call("m", "submit", "n2/b", "a"), "info", "NoAnswer", -1);
    String answer = apply("a");
    submit("b", apply("b"), 7);
    submit("a", answer, 3);
    submit("a", answer, 3);
    query("n2/b", "local", EMPTY);
    endWith(machine.summary(), 5);

    assertThat(script.verdict().isValid()).isTrue();
  }

  @Test
  void shouldCatchARequestThatIsAppliedTwice() {
    submit("a", apply("a"), 0);
    submit("a", apply("a"), 1);

    assertOnly(Anomaly.WRONG_ANSWER);
  }

  @Test
  void shouldCatchALostCommand() {
    submit("a", new Registers().apply(Registers.command("a")), 0);
    submit("b", apply("b"), 1);

    assertOnly(Anomaly.WRONG_ANSWER);
  }

  @Test
  void shouldCatchANodeThatEndsInAnEarlierState() {
    submit("a", apply("a"), 0);
    endWith(EMPTY, 5);

    assertThat(script.verdict().findings().counts())
        .containsOnlyKeys(Anomaly.WRONG_STATE, Anomaly.STALE_STATE);
  }

  @Test
  void shouldCatchAStateThatTheModelNeverReaches() {
    String answer = apply("a");
    submit("a", answer, 0);
    query("n2/b", "local", answer + ":0");
    endWith(machine.summary(), 5);

    assertOnly(Anomaly.WRONG_STATE);
  }

  @Test
  void shouldCatchAStaleLinearizableQuery() {
    submit("a", apply("a"), 0);
    query("n2/b", "linearizable", EMPTY);
    endWith(machine.summary(), 5);

    assertOnly(Anomaly.STALE_STATE);
  }

  @Test
  void shouldCatchALocalQueryThatMissesACommandOfItsNode() {
    submit("a", apply("a"), 0);
    query("n1/a", "local", EMPTY);
    endWith(machine.summary(), 5);

    assertOnly(Anomaly.STALE_STATE);
  }

  @Test
  void shouldCatchACommandThatIsAppliedBeforeAnEarlierOne() {
    String first = apply("b");
    submit("a", apply("a"), 1);
    submit("b", first, 0);
    endWith(machine.summary(), 5);

    assertOnly(Anomaly.STALE_STATE);
  }

  @Test
  void shouldCatchARunWithoutASnapshot() {
    submit("a", apply("a"), 0);
    endWith(machine.summary(), 0);

    assertOnly(Anomaly.NOTHING_DONE);
  }

  private String apply(String requestId) {
    return machine.apply(Registers.command(requestId));
  }

  private void submit(String requestId, String answer, long offset) {
    script.answered(script.call("m", "submit", "n1/a", requestId), "submit", answer, offset);
  }

  private void query(String session, String consistency, String state) {
    script.answered(script.call("m", "query", session, consistency), "query", state, 0);
  }

  private void endWith(String state, long snapshotOffset) {
    long op = script.call("final-n3", "query", "n3", "linearizable");
    script.answered(op, "query", state, snapshotOffset);
  }

  private void assertOnly(Anomaly anomaly) {
    assertThat(script.verdict().findings().counts()).containsOnlyKeys(anomaly);
  }
}
