package io.raftlog.table.internal;

import io.raftlog.LogRecord;
import io.raftlog.NamedQueries;
import io.raftlog.StateOptions;
import io.raftlog.StatusLine;
import io.raftlog.StatusLines;
import io.raftlog.TypedStateMachine;
import io.raftlog.internal.shared.InputSizes;
import io.raftlog.internal.shared.VersionedMachine;
import io.raftlog.table.internal.Command.Change;
import io.raftlog.table.internal.Outcome.Status;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * The replicated state of a table. Keys and elections are in separate maps, so no call for a key
 * can see or change an election. Owned by the state machine's thread.
 *
 * <p>The stored formats are big-endian, and {@code TableGoldenTest} pins them. Commands, responses
 * and snapshots begin with the format byte 1. A <i>row</i> is a key (a u8 length and UTF-8), an i64
 * version, and a value (an i32 length and bytes).
 *
 * <ul>
 *   <li>A command has a u8 type. Types 0 (put), 1 (remove) and 2 (set an election's owner) continue
 *       with a row, whose version is the expected version or -1 for any. Type 3 continues with the
 *       table's limit as an i64.
 *   <li>A response has a u8 status (0 applied, 1 conflict, 2 full), the i64 version, and a value
 *       that holds an election's owner or is empty.
 *   <li>An owner has the format byte, the candidate's random UUID, the instance's id encoded like a
 *       key, and the lease in nanoseconds as an i64.
 *   <li>A snapshot has the i64 limit, an i32 count and the rows of the keys, then an i32 count and
 *       the rows of the elections.
 * </ul>
 *
 * <p>The table gets its snapshots, request ids, clients and backups from the log. A restore
 * recognizes the commands and snapshots, so {@code TableLogs} in raftlog-core must know any new
 * format.
 */
public final class TableMachine extends TypedStateMachine<Command, Outcome>
    implements NamedQueries, StatusLines, VersionedMachine {
  public static final StateOptions OPTIONS =
      StateOptions.DEFAULT.withSnapshotBytes(4 << 20).withRequestExpiry(Duration.ofMinutes(2));

  static final String GET = "get";
  static final String LIST = "list";
  static final String ELECTION = "election";
  static final String USED_BYTES = "used-bytes";
  static final String MAX_BYTES = "max-bytes";

  // The next three sizes decide which commands succeed. Changing one would make members of
  // different versions diverge.
  private static final long DEFAULT_MAX_BYTES = 32 << 20;
  private static final int ROW_OVERHEAD_BYTES = 128;
  private static final int ELECTION_BYTES = 1024;

  private static final int WARNING_PERCENT = 80;
  private static final int PAGE_ROWS = 1_000;
  private static final int PAGE_BYTES = 1 << 20;

  private final TreeMap<String, Row> rows = new TreeMap<>();
  private final TreeMap<String, Row> elections = new TreeMap<>();
  private final ElectionHistory history = new ElectionHistory();
  private long maxBytes = DEFAULT_MAX_BYTES;
  private long usedBytes;
  private LongUnaryOperator versionAt = offset -> offset + 1;

  public TableMachine() {
    super(Command.CODEC, Outcome.CODEC);
  }

  @Override
  public void useVersions(LongUnaryOperator newVersionAt) {
    versionAt = newVersionAt;
  }

  @Override
  protected Outcome apply(Command command, LogRecord record) {
    long version = versionAt.applyAsLong(record.offset());
    return switch (command.kind()) {
      case PUT -> changeKey((Change) command, version);
      case REMOVE -> changeKey((Change) command, 0);
      case SET_OWNER -> changeOwner((Change) command, version, record.timestamp());
      case SET_LIMIT -> {
        maxBytes = ((Command.SetLimit) command).maxBytes();
        yield new Outcome(Status.APPLIED, 0, null);
      }
    };
  }

  /** Gives a key a new value and version. Version 0 removes the key. */
  private Outcome changeKey(Change change, long version) {
    Row old = find(rows, change.key());
    Row next = new Row(change.key(), version, change.value());
    Status status = admit(change, old, sizeOf(next) - sizeOf(old));
    if (status != Status.APPLIED) {
      return new Outcome(status, old.version(), null);
    }
    if (version == 0) {
      rows.remove(next.key());
    } else {
      rows.put(next.key(), next);
    }
    return new Outcome(status, next.version(), null);
  }

  /** An election has a fixed size and is never removed, so it keeps working in a full table. */
  private Outcome changeOwner(Change change, long version, long timestamp) {
    Row row = find(elections, change.key());
    Status status = admit(change, row, row.version() == 0 ? ELECTION_BYTES : 0);
    if (status == Status.APPLIED) {
      Row before = row;
      row = new Row(change.key(), version, change.value());
      history.record(before, row, timestamp);
      elections.put(row.key(), row);
    }
    return new Outcome(status, row.version(), Owner.decode(row.value()));
  }

  /** Decides whether a change is applied. If so, adds its growth to the table's size. */
  private Status admit(Change change, Row old, long growthBytes) {
    if (change.expectedVersion() != Command.ANY_VERSION
        && change.expectedVersion() != old.version()) {
      return Status.CONFLICT;
    }
    if (growthBytes > 0 && usedBytes + growthBytes > maxBytes) {
      return Status.FULL;
    }
    usedBytes += growthBytes;
    return Status.APPLIED;
  }

  private static Row find(Map<String, Row> map, String key) {
    return map.getOrDefault(key, Row.absent(key));
  }

  private static long sizeOf(Row row) {
    return row.version() == 0
        ? 0
        : ROW_OVERHEAD_BYTES
            + row.key().getBytes(StandardCharsets.UTF_8).length
            + row.value().length;
  }

  @Override
  public byte[] answer(String name, byte[] arguments) {
    return switch (name) {
      case GET -> Fields.encode(find(rows, Fields.decode(arguments, Fields::readText))::write);
      case ELECTION ->
          Fields.encode(find(elections, Fields.decode(arguments, Fields::readText))::write);
      case LIST -> Fields.decode(arguments, in -> list(Fields.readText(in), Fields.readText(in)));
      case USED_BYTES -> Fields.encode(out -> out.writeLong(usedBytes));
      case MAX_BYTES -> Fields.encode(out -> out.writeLong(maxBytes));
      default ->
          throw new IllegalArgumentException(
              "a table has no query \"%s\"".formatted(InputSizes.abbreviate(name)));
    };
  }

  private byte[] list(String prefix, String afterKey) {
    var candidates =
        afterKey.compareTo(prefix) < 0 ? rows.tailMap(prefix, true) : rows.tailMap(afterKey, false);
    List<Row> page = new ArrayList<>();
    long bytes = 0;
    for (Row row : candidates.values()) {
      if (!row.key().startsWith(prefix)) {
        break;
      }
      bytes += sizeOf(row);
      if (page.size() == PAGE_ROWS || bytes > PAGE_BYTES) {
        return new RowPage(page, true).encode();
      }
      page.add(row);
    }
    return new RowPage(page, false).encode();
  }

  @Override
  public List<StatusLine> statusLines(Instant now) {
    long percent = 100 * usedBytes / Math.max(1, maxBytes);
    String usage =
        "the table is %s%% full (%s of %s bytes)".formatted(percent, usedBytes, maxBytes);
    List<StatusLine> lines = new ArrayList<>();
    lines.add(
        percent < WARNING_PERCENT
            ? StatusLine.info(usage)
            : StatusLine.warning(usage + "; remove keys, or raise the limit with setMaxBytes"));
    lines.addAll(history.describe(elections.values(), now.toEpochMilli(), MAX_LINES - 1));
    return lines;
  }

  @Override
  public void save(DataOutputStream out) throws IOException {
    out.writeByte(Fields.FORMAT);
    out.writeLong(maxBytes);
    Row.writeAll(rows.values(), out);
    Row.writeAll(elections.values(), out);
  }

  @Override
  public void load(DataInputStream in) throws IOException {
    Fields.readFormat(in);
    maxBytes = in.readLong();
    for (Row row : Row.readAll(in)) {
      rows.put(row.key(), row);
      usedBytes += sizeOf(row);
    }
    for (Row row : Row.readAll(in)) {
      elections.put(row.key(), row);
      usedBytes += ELECTION_BYTES;
    }
  }
}
