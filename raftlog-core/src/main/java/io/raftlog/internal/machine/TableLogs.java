package io.raftlog.internal.machine;

import io.raftlog.internal.replica.log.LogEntry;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.function.LongFunction;

/**
 * Recognizes the log of raftlog-table among the logs with a state machine, for a restore. A backup
 * does not name its state machine, so the formats that {@code TableMachine} documents decide. The
 * result depends only on the log's bytes, so all members agree.
 *
 * <p>A log without any command counts as a table, because the old cluster may have issued its first
 * tokens after the backup. Mistaking another log for a table only prevents a downgrade.
 */
public final class TableLogs {
  private static final int FORMAT = 1;
  private static final int SET_LIMIT = 3;
  private static final int HEAD_BYTES = 2;

  private TableLogs() {}

  /**
   * Returns whether a state machine's log may be a table's.
   *
   * @param entries returns the entry that holds an offset from {@code fromOffset}, inclusive, to
   *     {@code endOffset}, exclusive
   * @param snapshotOffset where the newest snapshot begins, or 0
   */
  public static boolean isTable(
      LongFunction<LogEntry> entries, long fromOffset, long snapshotOffset, long endOffset) {
    boolean hasSnapshot = snapshotOffset > 0 && snapshotOffset >= fromOffset;
    if (hasSnapshot && isSnapshot(entries, snapshotOffset, endOffset)) {
      return true;
    }
    // One command in another format proves nothing, because an operator may have skipped it.
    boolean hasOtherFormat = hasSnapshot;
    for (long next = Math.max(fromOffset, snapshotOffset); next < endOffset; ) {
      for (LogEntry entry = entries.apply(next); entry.holds(next); next++) {
        if (!entry.isInternal(next)) {
          ByteBuffer command = entry.record(next).payload().slice();
          if (isChange(command)) {
            return true;
          }
          hasOtherFormat |=
              typeOf(command) != SET_LIMIT || command.limit() != HEAD_BYTES + Long.BYTES;
        }
      }
    }
    return !hasOtherFormat;
  }

  private static int typeOf(ByteBuffer command) {
    return command.limit() > HEAD_BYTES && command.get(0) == FORMAT ? command.get(1) : -1;
  }

  /** Whether a command is a type and exactly one row. */
  private static boolean isChange(ByteBuffer command) {
    int type = typeOf(command);
    if (type < 0 || type >= SET_LIMIT) {
      return false;
    }
    int keyBytes = Byte.toUnsignedInt(command.get(HEAD_BYTES));
    int valueAt = HEAD_BYTES + 1 + keyBytes + Long.BYTES + Integer.BYTES;
    return keyBytes > 0
        && valueAt <= command.limit()
        && command.getInt(valueAt - Integer.BYTES) == command.limit() - valueAt;
  }

  private static boolean isSnapshot(LongFunction<LogEntry> entries, long offset, long endOffset) {
    LongFunction<LogEntry> bounded =
        next -> {
          if (next >= endOffset) {
            throw new IllegalStateException("the snapshot has no end");
          }
          return entries.apply(next);
        };
    try {
      new SnapshotInput(bounded, bytes -> {}, offset).load(TableLogs::skipSnapshot);
      return true;
    } catch (IOException | IllegalStateException otherFormat) {
      return false;
    }
  }

  private static void skipSnapshot(InputStream from) throws IOException {
    DataInputStream in = new DataInputStream(from);
    MachineState.skipToMachine(in);
    expect(in.read() == FORMAT && in.readLong() > 0);
    skipRows(in);
    skipRows(in);
    expect(in.read() < 0);
  }

  private static void skipRows(DataInputStream in) throws IOException {
    for (int left = in.readInt(); left != 0; left--) {
      in.skipNBytes(in.readUnsignedByte());
      expect(left > 0 && in.readLong() > 0);
      in.skipNBytes(in.readInt());
    }
  }

  private static void expect(boolean isTableFormat) throws IOException {
    if (!isTableFormat) {
      throw new IOException("the snapshot is not a table's");
    }
  }
}
