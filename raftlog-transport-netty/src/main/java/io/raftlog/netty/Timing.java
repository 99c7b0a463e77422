package io.raftlog.netty;

import java.time.Duration;

/**
 * The durations that an application has no reason to change; tests shorten them.
 *
 * @param handshake how long the handshake of a connection may take
 * @param pingInterval the time without received bytes after which a ping is sent
 * @param silenceLimit how long a ping may stay without a response before the connection is closed
 * @param minBackoff the delay after the first failed attempt to connect
 * @param maxBackoff the longest delay between two attempts to connect
 * @param unreachableWarning how long a member may be unreachable before a warning is logged
 */
record Timing(
    Duration handshake,
    Duration pingInterval,
    Duration silenceLimit,
    Duration minBackoff,
    Duration maxBackoff,
    Duration unreachableWarning) {
  /**
   * A handshake takes one round trip, so exceeding this timeout indicates a stalled peer or a
   * client of another protocol.
   */
  static final Duration DEFAULT_HANDSHAKE = Duration.ofSeconds(5);

  /** At this ping interval, an idle connection carries two packets of 28 bytes per second. */
  static final Duration DEFAULT_PING_INTERVAL = Duration.ofSeconds(1);

  /**
   * 4 s: with the ping interval, a half-open connection is closed after about 5 s. A node that was
   * restarted elsewhere may have to wait that long until its old connection is closed. The limit is
   * longer than a bad garbage collection pause, so that a pause does not cost a reconnect.
   */
  static final Duration DEFAULT_SILENCE_LIMIT = Duration.ofSeconds(4);

  /**
   * The initial backoff is short, so that a restarted peer is reconnected soon after it listens.
   */
  static final Duration DEFAULT_MIN_BACKOFF = Duration.ofMillis(50);

  /**
   * 2 s: a peer that comes back after a long time is reached within this time. An attempt costs one
   * SYN.
   */
  static final Duration DEFAULT_MAX_BACKOFF = Duration.ofSeconds(2);

  /** 10 s: members that are started or restarted together find each other within this time. */
  static final Duration DEFAULT_UNREACHABLE_WARNING = Duration.ofSeconds(10);

  static final Timing DEFAULT =
      new Timing(
          DEFAULT_HANDSHAKE,
          DEFAULT_PING_INTERVAL,
          DEFAULT_SILENCE_LIMIT,
          DEFAULT_MIN_BACKOFF,
          DEFAULT_MAX_BACKOFF,
          DEFAULT_UNREACHABLE_WARNING);
}
