package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.ProducerId;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import io.raftlog.internal.shared.subscriptions.SubscriptionName;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The stored name of each kind of subscription, and its effects. A "~" marks an internal name. */
class SubscriptionKindsTest {
  private final PositionTable table = new PositionTable();

  private static SubscriptionId id(String name) {
    return name.startsWith("~")
        ? new SubscriptionId(ProducerId.internal(name.substring(1)))
        : SubscriptionId.of(name);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # name                     | kind              | shown | reader | holds records | limited
          mails                      | GROUP             | true  | true   | true          | true
          ~16/3/mails                | GROUP             | true  | true   | true          | true
          snapshot                   | GROUP             | true  | true   | true          | true
          \uFFFDsnapshot             | GROUP             | true  | true   | true          | true
          dead-letters               | GROUP             | true  | true   | true          | true
          replay/orders              | GROUP             | true  | true   | true          | true
          replay/@x/orders/g         | GROUP             | true  | true   | true          | true
          connect/kafka              | CONNECTOR         | true  | true   | true          | true
          outbox/shop                | OUTBOX            | true  | false  | true          | true
          ~2/1/outbox/shop           | OUTBOX            | true  | false  | true          | true
          dead-letters/orders/g      | HOLD              | true  | false  | true          | true
          dead-letters-3/orders/g    | HOLD              | true  | false  | true          | true
          replay/orders/g            | BOOKMARK          | true  | false  | true          | true
          replay-end/orders/g        | WINDOW_END        | true  | false  | true          | true
          replay-end/@7/orders/g     | RESERVATION       | true  | false  | true          | true
          replay/@7/orders/g         | REPLAYED          | true  | false  | true          | true
          ~snapshot                  | SNAPSHOT          | false | true   | true          | true
          ~applied                   | APPLIED           | false | false  | true          | true
          ~results                   | RESULTS           | false | false  | true          | false
          ~seeks                     | SEEKS             | false | false  | true          | false
          ~decisions                 | DECISIONS         | false | false  | false         | true
          ~dead-letters              | DEAD_LETTERS      | false | false  | true          | true
          ~formation:ID              | EARLIER_END       | false | false  | true          | false
          ~formation:ID:unchanged    | UNCHANGED_END     | false | false  | true          | false
          ~mark:key:paused           | PAUSE             | false | false  | true          | false
          ~mark:key:4:1              | EARLIER_PROGRESS  | false | false  | true          | false
          ~mark:key:4:1:confirmed    | EARLIER_CONFIRMED | false | false  | true          | false
          ~of a later release        | UNKNOWN           | false | false  | true          | true
          """)
  void shouldGiveEachKindItsEffects(
      String name,
      SubscriptionKind kind,
      boolean isShown,
      boolean isReader,
      boolean holdsRecords,
      boolean isLimited) {
    SubscriptionId id = id(name.replace("ID", new UUID(1, 2).toString()));
    table.apply(new ControlRun.Claim(id, 0, 1, 5), 1);

    assertThat(id.kind()).isEqualTo(kind);
    assertThat(table.groups().isEmpty()).isEqualTo(!isShown);
    assertThat(table.hasReader()).isEqualTo(isReader);
    assertThat(table.lowestPosition()).isEqualTo(holdsRecords ? 5 : Long.MAX_VALUE);
    for (int other = 1; other < PositionTable.MAX_SUBSCRIPTIONS; other++) {
      table.put(id("other " + other), new Subscribed(1, 1, 0));
    }
    assertThat(table.isFull()).isEqualTo(isLimited);
    table.apply(new ControlRun.Removal(id, 1), 2);
    assertThat(table.removalIndex()).isEqualTo(isReader ? 2 : 0);
  }

  @Test
  void shouldParseAGroupWhoseNameHasSlashesAndLineBreaks() {
    SubscriptionName name = SubscriptionName.parse("replay/@7/orders/a/b\nc");

    assertThat(name.offset()).isEqualTo(7);
    assertThat(name.sourceLog()).isEqualTo("orders");
    assertThat(name.sourceGroup()).isEqualTo("a/b\nc");
  }
}
