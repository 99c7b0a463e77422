package io.raftlog.internal.consumer.assignment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SliceAssignorTest {
  private final SliceAssignor assignor = new SliceAssignor();
  private long nowNanos;

  private static GroupMember consumer(long id, int slices, int... held) {
    BitSet bits = new BitSet();
    IntStream.of(held).forEach(bits::set);
    return new GroupMember(id, "log", "g", slices, 1, true, bits);
  }

  /**
   * Returns each consumer's assigned slices as text, for a group that is stored with four slices.
   */
  private String assignments(boolean knowsAll, GroupMember... live) {
    SliceAssignor.Shares shares =
        assignor.assign(List.of(live), slices -> slices == 4, knowsAll, nowNanos);
    return Stream.of(live).map(each -> shares.of(each).toString()).collect(Collectors.joining(" "));
  }

  @Test
  void shouldMoveASliceOnlyAfterItWasConfirmedAndReleased() {
    assertThat(assignments(true, consumer(1, 4))).isEqualTo("{0, 1, 2, 3}");
    assertThat(assignments(true, consumer(1, 4), consumer(2, 4))).isEqualTo("{0, 1, 2, 3} {}");
    assertThat(assignments(true, consumer(1, 4, 0, 1, 2, 3), consumer(2, 4)))
        .isEqualTo("{0, 1} {}");
    assertThat(assignments(true, consumer(1, 4, 0, 1, 3), consumer(2, 4))).isEqualTo("{0, 1} {2}");
    assertThat(assignments(true, consumer(1, 4, 0, 1), consumer(2, 4, 2)))
        .isEqualTo("{0, 1} {2, 3}");
  }

  @Test
  void shouldOnlyConfirmOwnersWhileALeaseMayBeUnknown() {
    assertThat(assignments(false, consumer(1, 4, 1), consumer(2, 4))).isEqualTo("{1} {}");
    assertThat(assignments(true, consumer(1, 4, 1), consumer(2, 4))).isEqualTo("{1, 2} {0, 3}");
  }

  @Test
  void shouldNotReturnSlicesToAnOwnerWhoseLeaseExpired() {
    assertThat(assignments(true, consumer(2, 1))).isEqualTo("{0}");
    assertThat(assignments(true, consumer(1, 1, 0), consumer(2, 1, 0))).isEqualTo("{} {0}");
  }

  @Test
  void shouldKeepTheStoredNumberOfSlicesUntilItsLastConsumerIsGone() {
    assertThat(assignments(true, consumer(1, 8), consumer(2, 4))).isEqualTo("{} {0, 1, 2, 3}");
    GroupMember leaving = new GroupMember(2, "log", "g", 4, 1, false, consumer(2, 4, 3).held());
    assertThat(assignments(true, consumer(1, 2), leaving)).isEqualTo("{} {}");
    assertThat(assignments(true, consumer(1, 2))).isEqualTo("{0, 1}");
  }

  @Test
  void shouldLeaveSlicesWithAnUnfitConsumerOnlyIfNoneIsFit() {
    assertThat(assignments(true, consumer(1, 1, 0).unfit())).isEqualTo("{0}");
    assertThat(assignments(true, consumer(1, 1, 0).unfit(), consumer(2, 1))).isEqualTo("{} {}");
    assertThat(assignments(true, consumer(1, 1).unfit(), consumer(2, 1))).isEqualTo("{} {0}");
  }

  @Test
  void shouldGiveACrashedConsumersSlicesToAnOlderConsumerFirst() {
    assignments(true, consumer(1, 2, 0, 1));
    nowNanos++;
    assignments(true, consumer(1, 2, 0, 1), consumer(2, 2));
    nowNanos++;

    assertThat(assignments(true, consumer(1, 2, 0), consumer(3, 2))).isEqualTo("{0, 1} {}");
    assertThat(assignments(true, consumer(1, 2, 0, 1), consumer(3, 2))).isEqualTo("{0, 1} {}");
    nowNanos += TimeUnit.SECONDS.toNanos(5);
    assertThat(assignments(true, consumer(1, 2, 0, 1), consumer(3, 2))).isEqualTo("{0} {}");
  }
}
