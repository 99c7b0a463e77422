package io.raftlog.examples.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.examples.broker.proto.GroupStatus;
import io.raftlog.examples.broker.proto.Receipt;
import io.raftlog.examples.broker.proto.Subscription;
import java.util.List;
import org.junit.jupiter.api.Test;

class GroupTest {
  private static final Subscription SHARED = Subscription.newBuilder().setLeaseSeconds(1).build();

  private final Group group = new Group(SHARED, 0);

  private static Receipt receipt(long lease, Long... offsets) {
    return Receipt.newBuilder().setLease(lease).addAllOffsets(List.of(offsets)).build();
  }

  @Test
  void shouldRedeliverOnlyUnacknowledgedMessages() {
    group.lease(1, 3, 3, 0);
    group.ack(receipt(1, 1L));
    group.endLeases(999);
    assertThat(group.hasWork(3)).isFalse();

    group.endLeases(1_000);

    assertThat(group.lease(2, 3, 3, 1_000).getOffsetsList()).containsExactly(0L);
    assertThat(group.ack(receipt(1)))
        .as("a late ack excludes offset 0, which was leased again")
        .containsExactly(2L);
    assertThat(group.ack(receipt(2))).containsExactly(0L);
    assertThat(group.ack(receipt(2))).isEmpty();
  }

  @Test
  void shouldLeaseOneBatchAtATimeWhenOrdered() {
    Group ordered = new Group(SHARED.toBuilder().setOrdered(true).build(), 0);
    ordered.lease(1, 1, 5, 0);
    assertThat(ordered.hasWork(5)).isFalse();
    ordered.nack(receipt(1).toBuilder().setDelaySeconds(2).build(), 0);
    assertThat(ordered.hasWork(5)).isFalse();

    ordered.endLeases(2_000);

    assertThat(ordered.lease(2, 2, 5, 2_000).getOffsetsList()).containsExactly(0L, 1L);
  }

  @Test
  void shouldNotLeaseBeyondTheRequestingNodesEndOffset() {
    group.lease(1, 3, 3, 0);
    group.nack(receipt(1, 2L), 0);

    assertThat(group.lease(2, 3, 2, 0).getOffsetsList()).isEmpty();
  }

  @Test
  void shouldLimitUnacknowledgedMessages() {
    assertThat(group.lease(1, 2_000, 2_000, 0).getOffsetsCount()).isEqualTo(Group.MAX_OPEN);
    assertThat(group.hasWork(2_000)).isFalse();
  }

  @Test
  void shouldCountUnacknowledgedMessagesDeletedByRetention() {
    group.lease(1, 3, 10, 0);
    group.ack(receipt(1, 0L));

    group.skipTo(6);

    assertThat(group.status(6, 10))
        .isEqualTo(GroupStatus.newBuilder().setExpired(5).setLag(4).setPosition(6).build());
    assertThat(group.lease(2, 1, 10, 0).getOffsetsList()).containsExactly(6L);
  }
}
