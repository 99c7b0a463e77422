package io.raftlog.internal.replica.log;

import io.raftlog.internal.format.entry.EntryHeader;
import io.raftlog.internal.format.entry.MalformedEntryException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps a restored table from repeating its versions and fencing tokens, although its log reuses
 * offsets. A command's version is its offset plus one plus the <i>base</i> of that offset, which is
 * 0 before the first restore. Immutable.
 *
 * <ol>
 *   <li>A restore adds a pending base at the log's end. It cannot choose the value: members are
 *       restored separately, and the file does not tell how often it was restored before.
 *   <li>The new cluster's first record fixes the base, so that versions continue from that record's
 *       timestamp in microseconds. No earlier cluster has reached that number, unless it averaged a
 *       million records a second, or a clock was wrong by more than the time between two restores.
 * </ol>
 *
 * <p>Earlier bases are kept, because replayed commands must get their original versions. The
 * format, big-endian: u32 count, and for each restore its u64 end offset and its i64 base, which is
 * -1 while it is pending.
 *
 * <p>Giving every table a base at the upgrade would have prevented a downgrade.
 */
public final class VersionBases {
  public static final VersionBases NONE = new VersionBases(List.of());

  private static final long PENDING = -1;

  /** Microseconds stay below 2^53 until the year 2255, so a JSON number holds every version. */
  private static final long VERSIONS_PER_MILLI = 1_000;

  private record Base(long fromOffset, long value) {}

  /** In the order of their offsets. Only the last base can be pending. */
  private final List<Base> bases;

  private VersionBases(List<Base> bases) {
    this.bases = List.copyOf(bases);
  }

  public boolean isEmpty() {
    return bases.isEmpty();
  }

  /** Returns the version of the command at an offset that the replica has applied. */
  public long versionAt(long offset) {
    long base = 0;
    for (Base next : bases) {
      if (next.fromOffset <= offset) {
        base = next.value;
      }
    }
    return base + offset + 1;
  }

  /** Returns the bases of a log that is restored with the records before {@code endOffset}. */
  public VersionBases restoredAt(long endOffset) {
    List<Base> kept = new ArrayList<>(bases);
    kept.removeIf(base -> base.fromOffset >= endOffset);
    kept.add(new Base(endOffset, PENDING));
    return new VersionBases(kept);
  }

  /** Fixes a pending base if the entry holds the first record after the restore. */
  VersionBases after(EntryHeader entry) {
    int last = bases.size() - 1;
    if (last < 0
        || bases.get(last).value != PENDING
        || entry.endOffset() <= bases.get(last).fromOffset) {
      return this;
    }
    long fromOffset = bases.get(last).fromOffset;
    long previous = last == 0 ? 0 : bases.get(last - 1).value;
    long value = Math.max(previous, entry.timestamp() * VERSIONS_PER_MILLI - fromOffset);
    List<Base> fixed = new ArrayList<>(bases);
    fixed.set(last, new Base(fromOffset, value));
    return new VersionBases(fixed);
  }

  int encodedBytes() {
    return Integer.BYTES + bases.size() * 2 * Long.BYTES;
  }

  void encode(ByteBuffer to) {
    to.putInt(bases.size());
    bases.forEach(base -> to.putLong(base.fromOffset).putLong(base.value));
  }

  static VersionBases decode(ByteBuffer from) {
    int count = from.getInt();
    if (count < 1) {
      throw new MalformedEntryException(
          "the number of version bases must be positive, but was " + count);
    }
    List<Base> bases = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      bases.add(new Base(from.getLong(), from.getLong()));
    }
    return new VersionBases(bases);
  }
}
