package io.raftlog.internal.format.message;

/**
 * Asks another member for its entries starting at {@code index}, because the sender's copy of that
 * entry is corrupt.
 */
public record RepairRequest(long term, long index) implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.REPAIR_REQUEST;
  }
}
