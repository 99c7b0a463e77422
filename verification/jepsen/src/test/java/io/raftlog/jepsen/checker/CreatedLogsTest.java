package io.raftlog.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class CreatedLogsTest {
  private final Script script = new Script();

  /** Creates and deletes log a@x, then recreates it as a@y with one acknowledged record. */
  @BeforeEach
  void createAgain() {
    script.append("p0/0v0", 0).nemesis("workload", "'value':'ends'").finalLog("p0/0v0");
    create("a#1", "a@x");
    script.inLog("a@x").append("c/0v0", 0).append("c/1v0", 1);
    script.finalLogOf("any", "c/0v0", "c/1v0").inLog("");
    delete("a#1");
    create("a#2", "a@y");
    script.inLog("a@y").append("c/0v0", 0).inLog("");
  }

  @Test
  void shouldAcceptARecreatedLogThatStartsEmpty() {
    script.inLog("a@y").failed(script.append("c/1v0", 1, 1), "fail", "NoSuchLog", -1);
    endWith("a@y");

    assertThat(script.verdict().isValid()).isTrue();
  }

  @Test
  void shouldCatchALostWriteAndNameItsLog() {
    script.inLog("a@y").append("c/1v0", 1);
    endWith("a@y");

    assertOnly(Anomaly.LOST_WRITE);
    assertThat(script.verdict().findings().examples(Anomaly.LOST_WRITE).get(0))
        .startsWith("log a@y: ");
  }

  @Test
  void shouldCatchARecordOfTheDeletedLog() {
    script.inLog("a@y").finalLogOf("n2", "c/0v0", "c/1v0");

    assertOnly(Anomaly.UNSENT);
  }

  @Test
  void shouldCatchALogThatANodeLacks() {
    endWith();

    assertOnly(Anomaly.LOST_LOG);
  }

  @Test
  void shouldCatchTwoLogsWithTheSameName() {
    create("a#2", "a@z");
    endWith("a@y");

    assertOnly(Anomaly.LOST_LOG);
  }

  @Test
  void shouldCatchALogWithoutALeader() {
    script.nemesis("logs", "'node':'n2','led':[],'leaderless':['a@y']");

    assertOnly(Anomaly.LEADERLESS_LOG);
  }

  @Test
  void shouldCatchADeletedLogThatANodeKeeps() {
    delete("a#2");
    endWith("a@y");

    assertOnly(Anomaly.UNDELETED_LOG);
  }

  @Test
  void shouldCatchACreateCallThatReturnsADeletedLogsId() {
    delete("a#2");
    create("a#3", "a@y");

    assertOnly(Anomaly.UNDELETED_LOG);
  }

  @Test
  void shouldCatchALogThatNoCallHasCreated() {
    endWith("a@y", "b@z");

    assertOnly(Anomaly.UNDELETED_LOG);
  }

  @Test
  void shouldAcceptALogWhoseCreationHadAnUnknownOutcome() {
    script.failed(script.call("c", "create", "n1/a", "b#3"), "info", "NoAnswer", -1);
    endWith("a@y", "b@z");

    assertThat(script.verdict().isValid()).isTrue();
  }

  private void create(String life, String id) {
    script.answered(script.call("c", "create", "n1/a", life), "create", id, -1);
  }

  private void delete(String life) {
    script.answered(script.call("c", "delete", "n1/a", life), "delete", "", -1);
  }

  private void endWith(String... ids) {
    script.inLog("a@y").finalLog("c/0v0").inLog("");
    script.nemesis("logs", "'node':'n1','leaderless':[],'led':" + Script.array(ids));
  }

  private void assertOnly(Anomaly anomaly) {
    assertThat(script.verdict().findings().counts()).containsOnlyKeys(anomaly);
  }
}
