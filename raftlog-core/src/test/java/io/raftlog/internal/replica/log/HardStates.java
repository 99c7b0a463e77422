package io.raftlog.internal.replica.log;

import io.raftlog.internal.raft.state.HardState;
import java.nio.ByteBuffer;

/** Encodes and decodes hard states for tests in other packages. */
public final class HardStates {
  private HardStates() {}

  public static ByteBuffer encode(HardState state, long commitIndex) {
    return HardStateCodec.encode(new HardStateCodec.Stored(state, commitIndex, TimeSteps.NONE));
  }

  public static int usedLevel(ByteBuffer hardState) {
    return HardStateCodec.decode(hardState).usedLevel();
  }
}
