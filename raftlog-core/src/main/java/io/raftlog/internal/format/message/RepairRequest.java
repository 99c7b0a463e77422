package io.raftlog.internal.format.message;

/** Asks any member for its entries from an index on, because that entry is corrupt here. */
public record RepairRequest(long term, long index) implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.REPAIR_REQUEST;
  }
}
