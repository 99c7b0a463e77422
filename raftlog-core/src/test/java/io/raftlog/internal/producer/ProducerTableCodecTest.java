package io.raftlog.internal.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.internal.entry.LogSettings;
import io.raftlog.internal.entry.ProducerId;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class ProducerTableCodecTest {
  @Test
  void shouldEncodeEveryChangeSinceTheLastCheckpoint() {
    SplittableRandom random = new SplittableRandom(1);
    ProducerTable table = new ProducerTable(new LogSettings(10, 50));
    long offset = 0;
    for (int index = 1; index <= 500; index++) {
      ProducerId producer = ProducerId.of("p" + random.nextInt(12));
      table.advanceTo(index, index);
      if (random.nextInt(4) == 0) {
        table.register(producer, table.registration(producer), index, index);
      } else {
        table.apply(
            producer, table.lastSequence(producer) + 1, new int[] {1, index}, offset, index);
      }
      offset += 2 + random.nextInt(ProducerTable.REMEMBERED_RECORDS / 4);

      assertThat(ProducerTableCodec.encode(table))
          .containsExactlyElementsOf(ProducerTableCodec.encode(table.copy()));
    }
  }
}
