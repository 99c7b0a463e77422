package io.raftlog.internal.format.entry;

/**
 * The type of a Raft entry. The codes are used on disk and on the wire, so they must never be
 * changed or reused.
 */
public enum EntryKind {
  /**
   * Producers' records, and operations such as registrations and offset commits ({@link
   * ControlRun}).
   */
  RECORDS(1),
  /**
   * A no-op without a body. A new leader begins with such an entry, because committing it also
   * commits the entries of earlier terms (§5.4.2).
   */
  NO_OP(2),
  /** The log's voters and settings; the first such entry bootstraps the log. */
  MEMBERSHIP(3),
  /** Sets the log's start offset and retention policy. The body is a {@link TrimState}. */
  TRIM(4);

  private final byte code;

  EntryKind(int code) {
    this.code = (byte) code;
  }

  byte code() {
    return code;
  }

  static EntryKind ofCode(byte code) {
    return switch (code) {
      case 1 -> RECORDS;
      case 2 -> NO_OP;
      case 3 -> MEMBERSHIP;
      case 4 -> TRIM;
      default -> throw new MalformedEntryException("unknown entry kind " + code);
    };
  }
}
