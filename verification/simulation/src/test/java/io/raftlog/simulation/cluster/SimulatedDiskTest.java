package io.raftlog.simulation.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.spi.StorageWrite;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SimulatedDiskTest {

  private static final String LOG = "log0";

  @Test
  void shouldJustifyAStopOnlyIfABitWasFlipped() {
    SeededRandom random = new SeededRandom(1);
    World world = new World(Settings.draw(random), random, new Trace(null));
    ByteBuffer hardState = ByteBuffer.allocate(64);
    Set<Boolean> outcomes = new HashSet<>();
    for (int i = 0; i < 100; i++) {
      SimulatedDisk disk = new SimulatedDisk(world, "n1");
      disk.durable(LOG).apply(new StorageWrite(1, hardState, 0, List.of(), null, 0), List.of());

      assertThat(disk.flipBit(LOG)).isTrue();

      boolean flipped = !hardState.equals(disk.durable(LOG).hardState());
      assertThat(disk.justifiesStop()).isEqualTo(flipped);
      outcomes.add(flipped);
    }
    assertThat(outcomes).containsExactlyInAnyOrder(true, false);
  }
}
