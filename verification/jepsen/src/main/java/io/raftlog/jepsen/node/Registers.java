package io.raftlog.jepsen.node;

import io.raftlog.LogRecord;
import io.raftlog.NamedQueries;
import io.raftlog.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The state machine of the nodes. Every result depends on all earlier commands and on their order.
 * The checker runs an instance without raftlog as its reference model. Owned by the state machine's
 * thread.
 */
public final class Registers implements StateMachine, NamedQueries {
  /** The line that a node logs when its state machine has loaded a snapshot. */
  public static final String LOADED = "the registers are loaded from a snapshot";

  /** Large enough that a snapshot is split into several parts. */
  private static final int CELLS = 10_000;

  /** Commands are large, so that they trigger snapshots often. */
  private static final int COMMAND_BYTES = 1_000;

  private static final long MULTIPLIER = 0x9e3779b97f4a7c15L;

  private final long[] cells = new long[CELLS];
  private long count;
  private long digest;

  /** Creates the empty state. */
  public Registers() {}

  /** Derives a command's payload from its request id. */
  public static byte[] command(String requestId) {
    return Arrays.copyOf(requestId.getBytes(StandardCharsets.UTF_8), COMMAND_BYTES);
  }

  @Override
  public byte[] apply(LogRecord command) {
    return apply(command.payloadBytes()).getBytes(StandardCharsets.UTF_8);
  }

  /** Applies a command, and returns the result: {@code COUNT:DIGEST}. */
  public String apply(byte[] command) {
    int cell = Math.floorMod(digest, CELLS);
    digest = Long.rotateLeft((digest + cells[cell] + Arrays.hashCode(command)) * MULTIPLIER, 31);
    cells[cell] = digest;
    count++;
    return count + ":" + Long.toHexString(digest);
  }

  /** Summarizes the whole state as {@code COUNT:DIGEST:CHECKSUM}. */
  public String summary() {
    return count
        + ":"
        + Long.toHexString(digest)
        + ":"
        + Integer.toHexString(Arrays.hashCode(cells));
  }

  /** Answers every query with the {@link #summary}. */
  @Override
  public byte[] answer(String name, byte[] arguments) {
    return summary().getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeLong(count);
    out.writeLong(digest);
    for (long cell : cells) {
      out.writeLong(cell);
    }
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    count = in.readLong();
    digest = in.readLong();
    for (int i = 0; i < CELLS; i++) {
      cells[i] = in.readLong();
    }
    System.out.println(LOADED);
  }
}
