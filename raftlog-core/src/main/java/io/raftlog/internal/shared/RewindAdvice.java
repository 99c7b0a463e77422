package io.raftlog.internal.shared;

/** What every tool tells an operator who rewinds a consumer group with offsets in a database. */
public final class RewindAdvice {
  /** Names the procedure that applies all records again to emptied tables. */
  public static final String REBUILD =
      "To rebuild the group's tables, call Database.rebuild; see \"Rebuilding a projection\" in raftlog's docs/use/database.md";

  /**
   * Describes a rewind in the log alone. The text is conditional, because the log cannot tell
   * whether an untracked group has offsets in a database.
   */
  public static final String SKIPS_APPLIED =
      "If the group keeps its offsets in a database, as a transactional consumer does, it will skip the records that it has already applied. "
          + REBUILD;

  private RewindAdvice() {}
}
