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
 * The state machine of the simulated application. Its state is a hash of all commands and fired
 * timers, so a single lost, duplicated or reordered step changes every later result. Not
 * thread-safe.
 */
final class HashChain implements StateMachine {
  static final String POISON = "a poison pill";
  static final String BAD_SNAPSHOT = "a bad snapshot";

  /**
   * How a faulty {@code save} corrupts a snapshot. The code is stored in the snapshot's last byte.
   */
  enum Damage {
    NONE(0),
    /** The snapshot loads, but yields a wrong state. Later snapshots inherit the corruption. */
    SILENT(1),
    /** Loading the snapshot throws. */
    UNREADABLE(2);

    final byte code;

    Damage(int code) {
      this.code = (byte) code;
    }
  }

  /**
   * A version of the application's code.
   *
   * @param nodeBit this node's bit in {@link Command#poisons}, or 0 if that bug is fixed
   * @param droppedBefore the offset before which this version does not understand commands; this
   *     simulates the removal of a command type after a snapshot
   * @param isLenient whether an unreadable snapshot loads as a corrupt state instead of throwing
   */
  record Release(int nodeBit, long droppedBefore, boolean isLenient) {
    /** Has no bug, knows all commands, and reads all snapshots. */
    static final Release COMPLETE = new Release(0, 0, true);
  }

  /** Hooks for injecting faults into the application's code. */
  interface Listener {
    default void onApply() {}

    default Damage onSave() throws IOException {
      return Damage.NONE;
    }

    default void onLoad() {}
  }

  private final Release release;
  private final int ballastWords;
  private final Listener listener;
  private final TreeSet<Long> timers = new TreeSet<>();
  private long hash;
  private long lastOffset = -1;
  private boolean isDamaged;

  /**
   * Creates an empty state.
   *
   * @param ballastWords the number of longs of padding in a snapshot, so that it spans several
   *     parts
   */
  HashChain(Release release, int ballastWords, Listener listener) {
    this.release = release;
    this.ballastWords = ballastWords;
    this.listener = listener;
  }

  @Override
  public byte[] apply(LogRecord record) {
    if (record.offset() < release.droppedBefore()) {
      return new byte[0]; // this release no longer understands the command
    }
    Command command = Command.of(record);
    add(command.number());
    listener.onApply();
    if (command.poisons() == Command.ALL || (command.poisons() & release.nodeBit()) != 0) {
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

  boolean isDamaged() {
    return isDamaged;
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
    Damage damage = listener.onSave();
    out.writeLong(lastOffset);
    out.writeInt(timers.size());
    for (long timer : timers) {
      out.writeLong(timer);
    }
    out.writeByte((isDamaged && damage == Damage.NONE ? Damage.SILENT : damage).code);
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
    byte damage = in.readByte();
    if (damage == Damage.UNREADABLE.code && !release.isLenient()) {
      throw new IOException(BAD_SNAPSHOT);
    }
    isDamaged = damage != Damage.NONE.code;
  }
}
