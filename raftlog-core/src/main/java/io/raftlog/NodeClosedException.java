package io.raftlog;

/**
 * The node or a handle was closed before it handed the call to a leader: nothing was appended.
 * {@link #reason} says which. Use another node or a new handle, with the same sequence.
 */
public final class NodeClosedException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** What is closed. */
  public enum Reason {
    /** The node was closed, or removed from the cluster. Use another node. */
    NODE_CLOSED,
    /** A producer, subscription or state machine was closed. Its node may go on. */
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
   * Whether the node is closed, or only a handle.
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
