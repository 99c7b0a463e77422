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
   * The default handshake timeout. A handshake takes one round trip, so exceeding this timeout
   * indicates a stalled peer or a client of another protocol.
   */
  static final Duration DEFAULT_HANDSHAKE = Duration.ofSeconds(5);

  /**
   * The default ping interval. With it, an idle connection carries two packets of 28 bytes per
   * second.
   */
  static final Duration DEFAULT_PING_INTERVAL = Duration.ofSeconds(1);

  /**
   * The default time to wait for the response to a ping. Together with the ping interval, it closes
   * a half-open connection after about 5 s, so a node that was restarted on another host may have
   * to wait that long to be accepted. The limit exceeds a long garbage collection pause, so that
   * such a pause does not cause a reconnect.
   */
  static final Duration DEFAULT_SILENCE_LIMIT = Duration.ofSeconds(4);

  /**
   * The initial backoff is short, so that a restarted peer is reconnected soon after it listens.
   */
  static final Duration DEFAULT_MIN_BACKOFF = Duration.ofMillis(50);

  /**
   * The default maximum backoff. A peer that returns after a long outage is reached within this
   * time, and each attempt costs only one SYN.
   */
  static final Duration DEFAULT_MAX_BACKOFF = Duration.ofSeconds(2);

  /**
   * The default delay before a warning about an unreachable member. An ordinary restart, or a first
   * start of one member after the other, ends within this time.
   */
  static final Duration DEFAULT_UNREACHABLE_WARNING = Duration.ofMinutes(1);

  static final Timing DEFAULT =
      new Timing(
          DEFAULT_HANDSHAKE,
          DEFAULT_PING_INTERVAL,
          DEFAULT_SILENCE_LIMIT,
          DEFAULT_MIN_BACKOFF,
          DEFAULT_MAX_BACKOFF,
          DEFAULT_UNREACHABLE_WARNING);
}
