package io.raftlog.internal.format.message;

/** Answers a repair request. The entries travel in the frame's body. */
public record RepairResponse(long term, long index) implements RaftMessage {
  @Override
  public Kind kind() {
    return Kind.REPAIR_RESPONSE;
  }
}
