package io.raftlog.jepsen.checker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TrimsTest {
  private static final String[] LOG = {"p/0v0", "p/1v0", "p/2v0"};

  @Test
  void shouldReconstructTrimmedRecordsFromDeliveries() {
    Script script = consumed(3, LOG).retainedBy("n1", 2, LOG[2]).retainedBy("n2", 2, LOG[2]);

    assertThat(script.verdict().isValid()).isTrue();
    assertThat(script.run().log()).map(Object::toString).containsExactly(LOG);
    assertThat(script.run().startOffset()).isEqualTo(2);
  }

  @Test
  void shouldFindADuplicateAmongTrimmedRecords() {
    assertThat(anomalies(consumed(3, LOG[0], LOG[0], LOG[2]))).containsKey(Anomaly.DUPLICATE);
  }

  @Test
  void shouldFindATrimmedRecordThatWasNeverDelivered() {
    assertThat(anomalies(consumed(3, LOG[0]))).containsKey(Anomaly.LOST_WRITE);
  }

  @Test
  void shouldFindDifferentRetainedRecords() {
    assertThat(anomalies(consumed(3, LOG).retainedBy("n2", 2, "p/2v1")))
        .containsKey(Anomaly.INCONSISTENT_OFFSETS);
  }

  @Test
  void shouldFindDifferentStartOffsets() {
    assertThat(anomalies(consumed(3, LOG).retainedBy("n2", 1, LOG[1], LOG[2])))
        .containsOnlyKeys(Anomaly.INCONSISTENT_START);
  }

  @Test
  void shouldFindARetainedRecordReportedAsTrimmed() {
    assertThat(anomalies(consumed(3, LOG).trimmed("n1/a", 2, 2)))
        .containsOnlyKeys(Anomaly.FALSE_TRIM);
    assertThat(anomalies(consumed(3, LOG).trimmed("n1/a", 2, 3))).containsKey(Anomaly.FALSE_TRIM);
  }

  @Test
  void shouldFindATrimBeyondACommittedOffset() {
    assertThat(anomalies(consumed(1, LOG))).containsOnlyKeys(Anomaly.EARLY_TRIM);
  }

  @Test
  void shouldFindATrimWithoutRetention() {
    assertThat(anomalies(new Script())).containsKey(Anomaly.EARLY_TRIM);
  }

  @Test
  void shouldAllowOnlyALocalReadOfAnotherSessionToMissATrim() {
    assertThat(anomalies(readAfterTrim("n2/a", false))).isEmpty();
    assertThat(anomalies(readAfterTrim("n1/a", false)))
        .containsOnlyKeys(Anomaly.INCONSISTENT_START);
    assertThat(anomalies(readAfterTrim("n2/a", true))).containsOnlyKeys(Anomaly.INCONSISTENT_START);
  }

  @Test
  void shouldFindAnIncompleteMembershipChange() {
    assertThat(anomalies(consumed(3, LOG).nemesis("not-changed", "'value':'add n2'")))
        .containsOnlyKeys(Anomaly.NOT_CHANGED);
  }

  @Test
  void shouldFindANodeThatWasNotReadmitted() {
    assertThat(anomalies(consumed(3, LOG).nemesis("not-readmitted", "'value':'n2'")))
        .containsOnlyKeys(Anomaly.NOT_READMITTED);
  }

  @Test
  void shouldRejectARunThatTrimmedNothing() {
    assertThat(consumed(3, LOG).finalLog(LOG).verdict().findings().counts())
        .containsOnlyKeys(Anomaly.NOTHING_DONE);
  }

  private static Script readAfterTrim(String session, boolean linearizable) {
    Script script = consumed(3, LOG).trimmed("n1/a", 0, 2);
    return script.readOk(script.read(session, linearizable, 1), 3, LOG[1]);
  }

  private static Script consumed(long position, String... delivered) {
    Script script = new Script().nemesis("retention", "'value':'1 KiB'");
    long claim = script.claim("s", 0);
    script.append(LOG[0], 0).append(LOG[1], 1).append(LOG[2], 2);
    return script.delivered(claim, 0, delivered).commit(claim, position);
  }

  /** The anomalies if n1 ends with start offset 2. */
  private static Map<Anomaly, Integer> anomalies(Script script) {
    return script.retainedBy("n1", 2, LOG[2]).verdict().findings().counts();
  }
}
