package io.raftlog.internal.format.wire;

import com.google.protobuf.InvalidProtocolBufferException;
import io.raftlog.internal.format.wire.proto.Beat;
import io.raftlog.spi.Frame;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/**
 * A heartbeat from one node to another that covers all logs, and so replaces the Raft heartbeats of
 * idle logs. It carries a set of <i>tokens</i>, each a hash of the state of one idle log. If both
 * nodes send the same token, their replicas of that log agree, and need no heartbeats of their own.
 *
 * @param digest the exclusive or of the sender's tokens
 * @param knownDigest the digest of the receiver's tokens, as the sender last received them
 * @param wantsAnswer whether the receiver should send heartbeats even if it has few logs
 * @param takesLeaders whether leader balancing may move leaderships to the sender
 * @param isDeaf whether the sender has received no recent heartbeat from the receiver
 * @param reach the number of peers that the sender exchanges heartbeats with in both directions; 0
 *     if the sender should not lead
 * @param stampNanos the sender's monotonic clock
 * @param echoNanos the last {@code stampNanos} that the sender has received from the receiver, if
 *     any
 * @param tokens the sender's tokens; empty if the receiver is known to have them already
 */
public record NodeHeartbeat(
    long digest,
    long knownDigest,
    boolean wantsAnswer,
    boolean takesLeaders,
    boolean isDeaf,
    int reach,
    long stampNanos,
    OptionalLong echoNanos,
    Set<Long> tokens) {
  /** The maximum number of tokens in one heartbeat. This many tokens occupy 2 MiB. */
  public static final int MAX_TOKENS = 1 << 18;

  private static final byte MARK = 0;

  /** Whether a frame is a heartbeat between nodes, and not a message of one log. */
  public static boolean isIn(Frame frame) {
    ByteBuffer header = frame.header();
    return header.hasRemaining() && header.get(header.position()) == MARK;
  }

  public Frame encode() {
    Beat.Builder fields =
        Beat.newBuilder()
            .setDigest(digest)
            .setKnownDigest(knownDigest)
            .setWantsAnswer(wantsAnswer)
            .setTakesLeaders(takesLeaders)
            .setDeaf(isDeaf)
            .setReach(reach)
            .setStampNanos(stampNanos);
    echoNanos.ifPresent(fields::setEchoNanos);
    byte[] beat = fields.build().toByteArray();
    ByteBuffer header = ByteBuffer.allocate(1 + beat.length).put(MARK).put(beat).flip();
    ByteBuffer body = ByteBuffer.allocate(Long.BYTES * tokens.size());
    tokens.forEach(body::putLong);
    return new Frame(
        Frame.Priority.CONTROL, header, tokens.isEmpty() ? List.of() : List.of(body.flip()));
  }

  /**
   * Decodes a frame for which {@link #isIn} holds.
   *
   * @throws MalformedFrameException when it is malformed
   */
  public static NodeHeartbeat decode(Frame frame) {
    Beat beat;
    try {
      beat = Beat.parseFrom(frame.header().slice().position(1));
    } catch (InvalidProtocolBufferException e) {
      throw new MalformedFrameException(
          "expected a heartbeat, found truncated or invalid bytes: " + e.getMessage(), e);
    }
    return new NodeHeartbeat(
        beat.getDigest(),
        beat.getKnownDigest(),
        beat.getWantsAnswer(),
        beat.getTakesLeaders(),
        beat.getDeaf(),
        beat.getReach(),
        beat.getStampNanos(),
        beat.hasEchoNanos() ? OptionalLong.of(beat.getEchoNanos()) : OptionalLong.empty(),
        tokens(frame));
  }

  private static Set<Long> tokens(Frame frame) {
    int bytes = frame.bodyBytes();
    if (bytes == 0) {
      return Set.of();
    }
    if (bytes % Long.BYTES != 0 || bytes / Long.BYTES > MAX_TOKENS) {
      throw new MalformedFrameException("a heartbeat cannot have a body of " + bytes + " bytes");
    }
    ByteBuffer body = ByteBuffer.allocate(bytes);
    frame.body().forEach(part -> body.put(part.duplicate()));
    Set<Long> tokens = new HashSet<>();
    for (body.flip(); body.hasRemaining(); ) {
      tokens.add(body.getLong());
    }
    return tokens;
  }
}
