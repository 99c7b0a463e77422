package io.raftlog.internal.machine;

import io.raftlog.LogRecord;
import io.raftlog.internal.format.entry.RecordBodies;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An internal record, by which the machines of a log talk to each other. Its payload, big-endian:
 * u8 kind, u64 number, and the body.
 *
 * <p>A machine stops at a kind that it does not know. So a signal that an earlier version may
 * ignore is the body of a tick with the number 0.
 */
record Signal(Kind kind, long number, ByteBuffer body) {
  private static final int HEAD_BYTES = 1 + 8;

  /** A longer text is cut off. */
  private static final int MAX_TEXT_CHARS = 300;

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
    /** Asks all members to confirm the skip of a command, or to object; the command's offset. */
    SKIP_INTENT(6),
    /** Leaves out a command; its offset. */
    SKIP(7),
    /** Asks all nodes for the checksum of the state at this offset. */
    COMPARE(8),
    /** Answers the comparison at an offset. The body has the u64 checksum and the node's id. */
    CHECKSUM(9),
    /** Confirms a skip; the offset of its intent. The body has the node's id. In a tick. */
    CONFIRMATION(10),
    /** Gives up a snapshot; its offset. The body has the reason. In a tick. */
    SAVE_FAILED(11),
    /** Leaves a snapshot to the others; its offset. The body has the node's id. In a tick. */
    SAVE_HANGS(12),
    /** Makes all machines load a complete snapshot; its offset. Level 5. */
    RELOAD(13),
    /** Lets each request id expire at its own time from here on. Level 5. */
    OWN_EXPIRIES(14),
    /** Precedes the first scoped request id, and implies {@link #OWN_EXPIRIES}. Level 9. */
    SCOPED_REQUESTS(15);

    private final byte code;

    Kind(int code) {
      this.code = (byte) code;
    }

    private boolean isInTick() {
      return this == CONFIRMATION || this == SAVE_FAILED || this == SAVE_HANGS;
    }

    private static @Nullable Kind of(byte code) {
      return Arrays.stream(values()).filter(kind -> kind.code == code).findFirst().orElse(null);
    }
  }

  Signal(Kind kind, long number) {
    this(kind, number, ByteBuffer.allocate(0));
  }

  static Signal ofText(Kind kind, long number, String text) {
    String cut = text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS));
    return new Signal(kind, number, StandardCharsets.UTF_8.encode(cut));
  }

  String text() {
    return StandardCharsets.UTF_8.decode(body.duplicate()).toString();
  }

  RecordBodies encode() {
    ByteBuffer to = ByteBuffer.allocate((kind.isInTick() ? 2 : 1) * HEAD_BYTES + body.remaining());
    if (kind.isInTick()) {
      to.put(Kind.TICK.code).putLong(0);
    }
    return RecordBodies.of(
        List.of(to.put(kind.code).putLong(number).put(body.duplicate()).array()));
  }

  static Signal decode(LogRecord record) {
    ByteBuffer from = record.payload();
    byte code = from.get();
    Kind kind = Kind.of(code);
    if (kind == null) {
      throw new IllegalStateException(
          "cannot read an internal record of unknown kind %s; upgrade raftlog on this node"
              .formatted(code));
    }
    long number = from.getLong();
    Kind inner = kind == Kind.TICK && from.remaining() >= HEAD_BYTES ? Kind.of(from.get()) : null;
    return inner == null
        ? new Signal(kind, number, from.slice())
        : new Signal(inner, from.getLong(), from.slice());
  }
}
