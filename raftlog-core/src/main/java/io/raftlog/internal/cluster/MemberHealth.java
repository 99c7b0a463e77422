package io.raftlog.internal.cluster;

/** What a member says about itself in response to a status poll. */
public enum MemberHealth {
  /** The member is ready. */
  READY(0),
  /** See {@link io.raftlog.RaftLogNode#isReady}. */
  NOT_READY(1),
  /** A replica or the cluster agent has stopped, and does not recover without a restart. */
  STOPPED(2),
  /** The member is ready, but waits for its {@link ShutdownTurn}. */
  WAITING(3),
  /** The member is not ready, and waits for its {@link ShutdownTurn}. */
  WAITING_UNREADY(4),
  /** The member is closing, and may stop at any moment. */
  LEAVING(5),
  /** The member's only problem is a state machine that advances, but lags behind its log. */
  LAGGING(6);

  /** The byte that is sent on the wire, so it must not change. */
  final int code;

  MemberHealth(int code) {
    this.code = code;
  }

  /** Treats a code of a later release as not ready. */
  static MemberHealth ofCode(int code) {
    for (MemberHealth health : values()) {
      if (health.code == code) {
        return health;
      }
    }
    return NOT_READY;
  }

  boolean isClosing() {
    return this == WAITING || this == WAITING_UNREADY || this == LEAVING;
  }
}
