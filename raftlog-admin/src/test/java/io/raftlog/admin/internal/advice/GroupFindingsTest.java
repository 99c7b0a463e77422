package io.raftlog.admin.internal.advice;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.admin.internal.protocol.Finding;
import io.raftlog.admin.internal.protocol.GroupsView;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Protocol;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the findings about a group of a log that retains the offsets 100 to 199 in 800 bytes. */
class GroupFindingsTest {
  private static final String ACTIVE = consumer("n1", "ACTIVE", "'problem': ''");

  private static String consumer(String node, String state, String fields) {
    return "{'name': 'mails', 'node': '%s', 'state': '%s', 'failing': [], %s}"
        .formatted(node, state, fields);
  }

  private static List<NodeView> nodes(
      String group, long position, String retention, String consumers) {
    String json =
        """
        {'node': 'n1', 'logs': [{'log': 'orders', 'startOffset': 100, 'endOffset': 200,
          'retainedBytes': 800, 'retention': %s, 'consumers': [%s],
          'subscriptions': [{'name': '%s', 'position': %s, 'lag': %s}]}]}
        """
            .formatted(retention, consumers, group, position, 200 - position);
    return List.of(Protocol.JSON.fromJson(json.replace('\'', '"'), NodeView.class));
  }

  private static List<String> warnings(
      long position, int lagMinutes, String retention, String consumers) {
    GroupsView.Group group =
        new GroupsView.Group(
            "orders",
            "mails",
            false,
            Duration.ofMinutes(lagMinutes).toMillis(),
            List.of(new GroupsView.Slice(0, position, 200 - position)),
            null);
    GroupsView view = new GroupsView(List.of(group), List.of(), List.of());
    return Finding.texts(GroupWarnings.of(view, nodes("mails", position, retention, consumers)));
  }

  @Test
  void shouldReportALossOnlyForAGroupThatProcessesRecords() {
    assertThat(Finding.texts(Blockages.of(nodes("mails", 70, "{}", ""))))
        .singleElement()
        .asString()
        .contains("up to 30 records were trimmed");
    assertThat(Blockages.of(nodes("mails", 100, "{}", ""))).isEmpty();
    assertThat(Blockages.of(nodes("replay/source/mails", 70, "{}", ""))).isEmpty();
    assertThat(Blockages.of(nodes("outbox/shop", 70, "{}", ""))).isEmpty();
  }

  @Test
  void shouldReplaceOnlyTheBlockageThatTheTrimCaused() {
    String consumers =
        consumer("n1", "BLOCKED", "'blockedOffset': 70, 'problem': 'gone'")
            + ", "
            + consumer("n2", "BLOCKED", "'blockedOffset': 150, 'problem': 'poison'");

    assertThat(Finding.texts(Blockages.of(nodes("mails", 70, "{}", consumers))))
        .satisfiesExactly(
            loss -> assertThat(loss).contains("were trimmed"),
            blockage -> assertThat(blockage).contains("poison"));
  }

  @Test
  void shouldMergeEqualFindingsOfSeveralInstances() {
    String problem = "'problem': 'no database'";
    String consumers =
        consumer("n2", "BLOCKED", problem) + ", " + consumer("n1", "BLOCKED", problem);

    assertThat(Finding.texts(Blockages.of(nodes("mails", 150, "{}", consumers))))
        .containsExactly("group mails of log orders is blocked on n1, n2: no database");
  }

  @Test
  void shouldWarnInTheOldestFifthOfANearlyFullLog() {
    assertThat(warnings(119, 1, "{'maxBytes': 1000}", ACTIVE))
        .singleElement()
        .asString()
        .contains("may soon lose records");
    assertThat(warnings(120, 1, "{'maxBytes': 1000}", ACTIVE)).isEmpty();
    assertThat(warnings(119, 1, "{'maxBytes': 1001}", ACTIVE)).isEmpty();
    assertThat(warnings(119, 1, "{}", ACTIVE)).isEmpty();
  }

  @Test
  void shouldSayThatDeadLettersMayBeLostOnlyInANearlyFullLog() {
    GroupsView.DeadLetters letters =
        new GroupsView.DeadLetters("source", "g", "orders", 3, 200, false, 0);
    GroupsView view = new GroupsView(List.of(), List.of(letters), List.of());

    assertThat(Finding.texts(GroupWarnings.of(view, nodes("g", 200, "{'maxBytes': 1000}", ""))))
        .singleElement()
        .asString()
        .contains("3 pending dead letters, and may lose them");
    String queue = "{'keepMillis': 0, 'heldBytes': 1000}";
    assertThat(Finding.texts(GroupWarnings.of(view, nodes("g", 200, queue, ""))))
        .singleElement()
        .asString()
        .contains("3 pending dead letters, and may lose them");
    assertThat(Finding.texts(GroupWarnings.of(view, nodes("g", 200, "{'maxBytes': 1001}", ""))))
        .singleElement()
        .asString()
        .contains("3 pending dead letters; see");
  }

  @Test
  void shouldApplyTheLimitForLaggingGroupsOnlyBeyondTheRetentionAge() {
    String retention = "{'keepMillis': 120000, 'heldBytes': 1000}";

    assertThat(warnings(100, 1, retention, ACTIVE)).isEmpty();
    assertThat(warnings(100, 3, retention, ACTIVE))
        .singleElement()
        .asString()
        .contains("may soon lose records");
  }

  @Test
  void shouldWarnOfASlowGroupUnlessAnotherFindingExplainsItsLag() {
    assertThat(warnings(150, 100, "{}", ACTIVE))
        .singleElement()
        .asString()
        .contains("100 minutes behind", "catching up");
    assertThat(warnings(150, 5, "{}", ACTIVE)).isEmpty();
    assertThat(warnings(150, 100, "{}", "")).singleElement().asString().contains("no consumer");
    assertThat(warnings(150, 100, "{}", consumer("n1", "BLOCKED", "'problem': 'x'"))).isEmpty();
  }

  private static List<String> warningsWithKeys(Duration oldest, Duration aheadLag) {
    GroupsView.WaitingKeys keys =
        new GroupsView.WaitingKeys(
            1, 150, oldest.toMillis(), null, List.of(190L), 10, aheadLag.toMillis());
    GroupsView.Group group =
        new GroupsView.Group(
            "orders",
            "mails",
            false,
            oldest.toMillis(),
            List.of(new GroupsView.Slice(0, 150, 50)),
            keys);
    GroupsView view = new GroupsView(List.of(group), List.of(), List.of());
    return Finding.texts(GroupWarnings.of(view, nodes("mails", 150, "{}", ACTIVE)));
  }

  @Test
  void shouldJudgeAGroupWithWaitingKeysByItsOtherKeys() {
    assertThat(warningsWithKeys(Duration.ofHours(23), Duration.ZERO)).isEmpty();
    assertThat(warningsWithKeys(Duration.ofHours(23), Duration.ofMinutes(7)))
        .singleElement()
        .asString()
        .contains("7 minutes behind");
    assertThat(warningsWithKeys(Duration.ofHours(25), Duration.ZERO))
        .singleElement()
        .asString()
        .contains("offset 150 is over a day old");
  }
}
