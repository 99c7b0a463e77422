package io.raftlog.internal.format.entry;

import io.raftlog.Retention;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The body of a trim entry; the newest one applies. Big-endian: u64 start offset, u64 revision, u8
 * whether there is a retention, and its numbers of 64 bits each ({@link RetentionCodec}), or three
 * zeros.
 *
 * @param startOffset the first record that is retained
 * @param revision 0 before the log's first trim entry, 1 from then on, and one more for each change
 *     of the retention
 * @param retention the retention stored in the log; null if the leader's options apply
 */
public record TrimState(long startOffset, long revision, @Nullable Retention retention) {
  public static final TrimState NONE = new TrimState(0, 0, null);

  /** The length of the encoded form if the retention has no maximum size. */
  private static final int BYTES = 5 * Long.BYTES + 1;

  /** Whether the log has a trim entry, so that all of its members must be able to trim. */
  public boolean isUsed() {
    return revision > 0;
  }

  /** Returns this state with its start offset raised to at least {@code offset}. */
  public TrimState startingAt(long offset) {
    return new TrimState(Math.max(startOffset, offset), Math.max(1, revision), retention);
  }

  public TrimState retaining(Retention changed) {
    return new TrimState(startOffset, Math.max(1, revision) + 1, changed);
  }

  public Retention retentionOr(Retention ofOptions) {
    return retention == null ? ofOptions : retention;
  }

  /** Whether the stored retention has a maximum size, which needs feature level 6. */
  public boolean hasCeiling() {
    return retention != null && retention.hasMaxBytes();
  }

  public int encodedBytes() {
    return BYTES + (hasCeiling() ? Long.BYTES : 0);
  }

  public ByteBuffer encode() {
    ByteBuffer to = ByteBuffer.allocate(encodedBytes()).putLong(startOffset).putLong(revision);
    if (retention != null) {
      to.put((byte) 1);
      RetentionCodec.encode(retention).forEachOrdered(to::putLong);
    }
    return to.clear();
  }

  /** Reads the encoded form from the buffer's position. */
  public static TrimState decode(ByteBuffer from) {
    try {
      long startOffset = from.getLong();
      long revision = from.getLong();
      boolean hasRetention = from.get() != 0;
      Retention retention = RetentionCodec.decode(from::getLong);
      if (startOffset < 0 || revision < 0) {
        throw new MalformedEntryException("a trim at " + startOffset + " of revision " + revision);
      }
      return new TrimState(startOffset, revision, hasRetention ? retention : null);
    } catch (BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedEntryException("not a trim: " + e);
    }
  }
}
