package io.raftlog.internal.format.entry;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SubscriptionIdTest {
  @ParameterizedTest
  @ValueSource(strings = {"mails", "/", "7", "16/3/mails", "bücher/📦"})
  void shouldRecoverTheGroupAndTheNumbersFromTheNameOfASlice(String name) {
    SubscriptionId group = SubscriptionId.of(name);

    for (int count : new int[] {1, 2, 16, SubscriptionId.MAX_SLICES}) {
      for (int index = 0; index < count; index++) {
        SubscriptionId slice = group.slice(index, count);

        assertThat(slice.name())
            .isEqualTo(
                count == 1 ? group.name() : ProducerId.internal(count + "/" + index + "/" + name));
        assertThat(slice.group()).isEqualTo(group);
        assertThat(slice.sliceIndex()).isEqualTo(index);
        assertThat(slice.sliceCount()).isEqualTo(count);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot", "mark:1:16:3", "16", "16/", "16/3", "16/3/", "//mails"})
  void shouldNotTakeAnotherInternalNameForASlice(String name) {
    SubscriptionId id = new SubscriptionId(ProducerId.internal(name));

    assertThat(id.group()).isEqualTo(id);
    assertThat(id.sliceIndex()).isZero();
    assertThat(id.sliceCount()).isOne();
  }
}
