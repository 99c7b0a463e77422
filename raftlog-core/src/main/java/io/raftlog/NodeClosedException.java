package io.raftlog;

/**
 * Thrown when the node, or a producer, subscription or state machine, was closed before the call
 * was sent to a leader. Nothing was appended. {@link #reason} says what was closed. Retry with the
 * same sequence number on another node, or after reopening the closed object.
 */
public final class NodeClosedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** What is closed. */
  public enum Reason {
    /** The node was closed, or removed from the cluster. Use another node. */
    NODE_CLOSED,
    /** A producer, subscription or state machine was closed. Its node may still be running. */
    HANDLE_CLOSED
  }

  private final Reason reason;

  /**
   * Creates the exception for a closed node.
   *
   * @param message what happened, with the values, and what to do
   */
  public NodeClosedException(String message) {
    this(Reason.NODE_CLOSED, message);
  }

  /**
   * Creates the exception.
   *
   * @param reason what is closed
   * @param message what happened, with the values, and what to do
   */
  public NodeClosedException(Reason reason, String message) {
    super(message, null);
    this.reason = reason;
  }

  private NodeClosedException(NodeClosedException original) {
    super(original);
    this.reason = original.reason;
  }

  /**
   * Returns whether the node was closed, or only a producer, subscription or state machine.
   *
   * @return the reason
   */
  public Reason reason() {
    return reason;
  }

  @Override
  public Fate fate() {
    return Fate.NOT_APPENDED;
  }

  @Override
  RaftLogException rethrown() {
    return new NodeClosedException(this);
  }
}
