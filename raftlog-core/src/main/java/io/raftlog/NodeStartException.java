package io.raftlog;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a node cannot start. Nothing was appended, and no record or vote on disk was changed.
 * The message says what to do. If the storage was opened before the start failed, as with {@link
 * Reason#ADDRESS_IN_USE}, a data directory that was empty may now belong to this node id and
 * cluster, and hold the configured logs without records. Thrown by {@link
 * RaftLogNode.Builder#start}, and by transports and storages while they start.
 */
public final class NodeStartException extends RaftLogException {
  private static final long serialVersionUID = 1;

  /** Why a node could not start. */
  public enum Reason {
    /** An address could not be parsed or resolved, or its host name cannot be used with TLS. */
    BAD_ADDRESS,
    /** The node's own address is in use, or does not belong to this host. */
    ADDRESS_IN_USE,
    /** The node would listen beyond loopback without TLS, and plain TCP was not allowed. */
    TLS_REQUIRED,
    /** Another process, or another node in this one, has the data directory open. */
    DIRECTORY_LOCKED,
    /** The data directory belongs to another node id. */
    WRONG_NODE,
    /** The data directory belongs to another cluster. */
    WRONG_CLUSTER,
    /**
     * The data directory is a copy, or was overwritten with a copy. It is rejected for safety. Two
     * nodes with one identity, or a node whose storage has lost votes or entries that it had
     * acknowledged, would endanger the log. This reason is also given if the data was copied into a
     * subfolder of the data directory.
     */
    COPIED_DIRECTORY,
    /**
     * The stored log was bootstrapped with different members than the configured ones, and this
     * node knows of no membership change through {@link Members}.
     */
    MEMBERS_DIFFER,
    /** The stored format is newer than this version of raftlog can read. */
    NEWER_FORMAT,
    /** Stored bytes are corrupted beyond what a crash can explain. */
    CORRUPTED,
    /** The data directory cannot be created, read or written. */
    DIRECTORY_UNUSABLE,
    /** Starting was interrupted or failed for another reason; see the cause. */
    OTHER
  }

  private final Reason reason;

  /**
   * Creates the exception.
   *
   * @param reason why the node could not start
   * @param message what happened, with the values, and what to do
   * @param cause the underlying error, or null
   */
  public NodeStartException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  private NodeStartException(NodeStartException original) {
    super(original);
    this.reason = original.reason;
  }

  /**
   * Returns why the node could not start.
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
    return new NodeStartException(this);
  }
}
