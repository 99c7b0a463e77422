package io.raftlog.internal.format.message;

/**
 * The information about full disks that a message carries. In an append request it describes the
 * leader's decision for the whole log. In any other message it describes the sender's own disk.
 *
 * @param fullMembers a bit mask with one bit for each member, in the order of their ids. In an
 *     append request, the members whose disks make the log reject records; otherwise the sender, if
 *     its disk is full
 * @param isExhausted in an append request, whether the log rejects internal records too; otherwise
 *     whether the sender has used up its disk reserve, and must not receive more records
 * @param endOffset the end offset of the records that an exhausted sender knows to be committed
 * @param knownFullMembers in an append request, a bit mask of all reachable members whose disks are
 *     full, even if the log still accepts records. Followers only show it in their status
 */
public record DiskReport(
    int fullMembers, boolean isExhausted, long endOffset, int knownFullMembers) {
  /** The report when no disk is full, or when the sender's version does not report its disks. */
  public static final DiskReport NONE = new DiskReport(0, false, 0);

  /** Creates the report about the sender's own disk. */
  public DiskReport(int fullMembers, boolean isExhausted, long endOffset) {
    this(fullMembers, isExhausted, endOffset, 0);
  }
}
