package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.replica.tables.EarlierFormations.End;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class EarlierFormationsTest {
  private final PositionTable table = new PositionTable();
  private final EarlierFormations formations = table.earlierFormations();

  @Test
  void shouldLowerEveryEndAndLeaveNoneUnchanged() {
    formations.add(formation(1), new End(10, true), 5);
    formations.add(formation(2), new End(30, true), 9);

    formations.lowerTo(20);

    assertThat(formations.endOf(formation(1))).contains(new End(10, false));
    assertThat(formations.endOf(formation(2))).contains(new End(20, false));
    assertThat(formations.endOf(formation(3))).isEmpty();
    assertThat(table.lowestPosition()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void shouldForgetTheOldestEndAtTheLimit() {
    for (int index = 1; index <= EarlierFormations.MAX_ENDS + 1; index++) {
      formations.add(formation(index), new End(7, true), index);
    }

    assertThat(formations.count()).isEqualTo(EarlierFormations.MAX_ENDS);
    assertThat(formations.endOf(formation(1))).isEmpty();
  }

  private static UUID formation(int number) {
    return new UUID(1, -number);
  }
}
