package io.raftlog.internal.cluster;

/** What a member says about itself in response to a status poll. */
enum MemberHealth {
  /** The member is ready, or runs an earlier release that does not report its health. */
  READY(0),
  /** See {@link io.raftlog.RaftLogNode#isReady}. */
  NOT_READY(1),
  /** A replica or the cluster agent has stopped, and does not recover without a restart. */
  STOPPED(2);

  /** The byte that is sent on the wire, so it must not change. */
  final int code;

  MemberHealth(int code) {
    this.code = code;
  }

  /** Treats a code of a later release as not ready. */
  static MemberHealth ofCode(int code) {
    if (code == READY.code) {
      return READY;
    }
    return code == STOPPED.code ? STOPPED : NOT_READY;
  }
}
