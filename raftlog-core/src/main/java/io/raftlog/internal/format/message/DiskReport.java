package io.raftlog.internal.format.message;

/**
 * What a message says about full disks.
 *
 * @param fullMembers one bit for each member, in the order of their ids. In an append request, the
 *     members whose disks make the log reject records; else the sender, if its disk is full
 * @param isExhausted in an append request, whether the log rejects internal records too; else
 *     whether the sender must not get more records
 * @param endOffset the end of the records that an exhausted sender knows to be committed
 */
public record DiskReport(int fullMembers, boolean isExhausted, long endOffset) {
  /** No disk is full, or the sender's version does not say. */
  public static final DiskReport NONE = new DiskReport(0, false, 0);
}
