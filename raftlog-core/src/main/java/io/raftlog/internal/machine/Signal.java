package io.raftlog.internal.machine;

import io.raftlog.LogRecord;
import io.raftlog.internal.entry.RecordBodies;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An internal record, by which the machines of a log talk to each other. Its payload, big-endian:
 * u8 kind, u64 number, and the body.
 */
record Signal(Kind kind, long number, ByteBuffer body) {
  private static final int HEAD_BYTES = 1 + 8;

  /** What a signal says, and what its number means. */
  enum Kind {
    /** Carries a timestamp, for timers. */
    TICK(1),
    /** Begins a snapshot of the state at this offset; the writer's nonce. */
    BEGIN(2),
    /** Has bytes of the snapshot as its body; how many came before. */
    PART(3),
    /** Ends the snapshot; its length. */
    END(4),
    /** Shows that a slow writer is alive. */
    SAVING(5),
    /** Asks the nodes that have applied a command to object to its skip; the command's offset. */
    SKIP_INTENT(6),
    /** Leaves out a command; its offset. */
    SKIP(7),
    /** Asks all nodes for the checksum of the state at this offset. */
    COMPARE(8),
    /** Answers the comparison at an offset. The body has the u64 checksum and the node's id. */
    CHECKSUM(9);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }
  }

  Signal(Kind kind, long number) {
    this(kind, number, ByteBuffer.allocate(0));
  }

  RecordBodies encode() {
    ByteBuffer to = ByteBuffer.allocate(HEAD_BYTES + body.remaining());
    return RecordBodies.of(
        List.of(to.put(kind.code).putLong(number).put(body.duplicate()).array()));
  }

  static Signal decode(LogRecord record) {
    ByteBuffer from = record.payload();
    byte code = from.get();
    for (Kind kind : Kind.values()) {
      if (kind.code == code) {
        return new Signal(kind, from.getLong(), from.slice());
      }
    }
    throw new IllegalStateException(
        "internal record of the unknown kind " + code + "; update raftlog on this node");
  }
}
