package io.raftlog.simulation.machines;

import io.raftlog.LogRecord;
import io.raftlog.StateMachine;
import io.raftlog.simulation.cluster.SeededRandom;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.TreeSet;

/**
 * The simulated application. Its state is a hash of all commands and fired timers, so one lost,
 * repeated or reordered step changes every later answer. Owned like any state machine.
 */
final class HashChain implements StateMachine {
  static final String POISON = "a poison pill";

  /** Lets faults strike inside a save or a load. */
  interface Listener {
    default void onSave() throws IOException {}

    default void onLoad() {}
  }

  private final int nodeBit;
  private final int ballastWords;
  private final Listener listener;
  private final TreeSet<Long> timers = new TreeSet<>();
  private long hash;
  private long lastOffset = -1;

  /**
   * Creates an empty state.
   *
   * @param nodeBit see {@link Command#poisons}; 0 for corrected code
   * @param ballastWords makes a snapshot take several parts
   */
  HashChain(int nodeBit, int ballastWords, Listener listener) {
    this.nodeBit = nodeBit;
    this.ballastWords = ballastWords;
    this.listener = listener;
  }

  @Override
  public byte[] apply(LogRecord record) {
    Command command = Command.of(record);
    add(command.number());
    if (command.poisons() == Command.ALL || (command.poisons() & nodeBit) != 0) {
      throw new IllegalArgumentException(POISON); // leaves the state half changed
    }
    add(record.offset());
    lastOffset = record.offset();
    if (command.timerMillis() > 0) {
      timers.add(record.timestamp() + command.timerMillis());
    }
    return ByteBuffer.allocate(Long.BYTES).putLong(hash).array();
  }

  private void add(long value) {
    hash = new SeededRandom(hash + value).nextLong();
  }

  long hash() {
    return hash;
  }

  long lastOffset() {
    return lastOffset;
  }

  @Override
  public long wakeAt() {
    return timers.isEmpty() ? NEVER : timers.first();
  }

  @Override
  public void onTime(long nowMillis) {
    timers.headSet(nowMillis, true).clear();
    add(nowMillis);
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeLong(hash);
    for (int i = 0; i < ballastWords; i++) {
      out.writeLong(hash + i);
    }
    listener.onSave();
    out.writeLong(lastOffset);
    out.writeInt(timers.size());
    for (long timer : timers) {
      out.writeLong(timer);
    }
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    hash = in.readLong();
    listener.onLoad();
    for (int i = 0; i < ballastWords; i++) {
      if (in.readLong() != hash + i) {
        throw new IOException("the snapshot mixes two states");
      }
    }
    lastOffset = in.readLong();
    for (int left = in.readInt(); left > 0; left--) {
      timers.add(in.readLong());
    }
  }
}
