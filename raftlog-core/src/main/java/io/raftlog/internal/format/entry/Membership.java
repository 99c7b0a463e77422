package io.raftlog.internal.format.entry;

import io.raftlog.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The voters of a log, and the settings that all its replicas share. During a change there are two
 * sets of voters, and every decision needs a majority of each (joint consensus, §6).
 *
 * @param voters the voters, or during a change the new voters; sorted by node id
 * @param outgoing during a change the old voters, else empty
 * @param settings the limits of the producer table
 * @param planVersion the version of the cluster-wide list of intended voters (the membership plan)
 *     that this membership implements; 0 if the cluster has only its statically configured members
 */
public record Membership(
    List<Member> voters, List<Member> outgoing, LogSettings settings, long planVersion) {
  /**
   * The maximum number of voters of a log; more would make every write slower and nothing safer.
   */
  public static final int MAX_VOTERS = 31;

  /**
   * A flag in the encoded number of outgoing voters, which means that a plan version follows those
   * voters.
   */
  private static final int HAS_PLAN = 0x4000;

  /**
   * Creates a membership with plan version 0, for a cluster that has only its statically configured
   * members.
   */
  public Membership(List<Member> voters, List<Member> outgoing, LogSettings settings) {
    this(voters, outgoing, settings, 0);
  }

  /** Copies the lists. */
  public Membership {
    voters = List.copyOf(voters);
    outgoing = List.copyOf(outgoing);
    if (voters.isEmpty() || voters.size() > MAX_VOTERS || outgoing.size() > MAX_VOTERS) {
      throw new MalformedEntryException(
          "membership with " + voters.size() + " voters and " + outgoing.size() + " outgoing");
    }
  }

  /**
   * Supplies a value for each voter, from which {@link #quorumMatch} computes what a quorum has
   * reached.
   */
  @FunctionalInterface
  public interface Match {
    /**
     * Returns the value that a voter has reached.
     *
     * @param member the voter
     * @return its matchIndex, or any other number that can be compared
     */
    long of(Member member);
  }

  /**
   * Returns the highest value that a majority of the voters has reached. During a membership
   * change, a majority of the old and of the new voters must have reached it.
   *
   * @param match supplies each voter's value
   * @return the value
   */
  public long quorumMatch(Match match) {
    long incoming = majority(voters, match);
    return outgoing.isEmpty() ? incoming : Math.min(incoming, majority(outgoing, match));
  }

  private static long majority(List<Member> members, Match match) {
    long[] numbers = new long[members.size()];
    for (int i = 0; i < numbers.length; i++) {
      numbers[i] = match.of(members.get(i));
    }
    java.util.Arrays.sort(numbers);
    return numbers[(numbers.length - 1) / 2];
  }

  /**
   * Returns the incarnation (storage id) under which a node votes. If the old and new voters list
   * different incarnations, returns the new incarnation.
   *
   * @param node a node id
   * @return its incarnation, or nothing when the node is no voter
   */
  public Optional<UUID> incarnationOf(NodeId node) {
    Optional<UUID> incoming = incarnationIn(voters, node);
    return incoming.isPresent() ? incoming : incarnationIn(outgoing, node);
  }

  /** The ids of {@link #voters}, in order. */
  public List<NodeId> voterIds() {
    return voters.stream().map(Member::node).sorted().toList();
  }

  private static Optional<UUID> incarnationIn(List<Member> members, NodeId node) {
    for (Member member : members) {
      if (member.node().equals(node)) {
        return Optional.of(member.incarnation());
      }
    }
    return Optional.empty();
  }

  /**
   * Whether this node, with exactly this incarnation, is among the old or the new voters.
   *
   * @param member a node's incarnation
   * @return whether it votes
   */
  public boolean contains(Member member) {
    return voters.contains(member) || outgoing.contains(member);
  }

  /**
   * Whether this incarnation counts towards every majority: during a change it must be in both
   * sets, since a majority of each is needed.
   *
   * @param member a node's incarnation
   * @return whether it counts
   */
  public boolean counts(Member member) {
    return voters.contains(member) && (outgoing.isEmpty() || outgoing.contains(member));
  }

  /**
   * Whether a change is in progress.
   *
   * @return whether there are two sets of voters
   */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /**
   * Returns the joint membership that readmits a node, so that it votes under its new incarnation.
   *
   * @param node the node whose disk was wiped
   * @param incarnation its new incarnation
   * @return the joint membership
   */
  public Membership readmitting(NodeId node, UUID incarnation) {
    List<Member> next = new ArrayList<>();
    for (Member member : voters) {
      next.add(member.node().equals(node) ? new Member(node, incarnation) : member);
    }
    return changingTo(next);
  }

  /** Returns the joint membership that begins a change from the current voters to {@code next}. */
  public Membership changingTo(List<Member> next) {
    return new Membership(next, voters, settings, planVersion);
  }

  public Membership withPlanVersion(long version) {
    return new Membership(voters, outgoing, settings, version);
  }

  /**
   * Returns the membership that ends a joint consensus.
   *
   * @return a membership with only the new voters
   */
  public Membership settled() {
    return new Membership(voters, List.of(), settings, planVersion);
  }

  /**
   * The length of the encoded form.
   *
   * @return bytes
   */
  public int encodedBytes() {
    int bytes = LogSettings.BYTES + 2 + 2 + (planVersion == 0 ? 0 : Long.BYTES);
    for (List<Member> members : List.of(voters, outgoing)) {
      for (Member member : members) {
        bytes += 2 + member.node().value().length() + 16;
      }
    }
    return bytes;
  }

  /**
   * Writes the encoded form at the buffer's position.
   *
   * @param to the buffer to write to
   */
  public void encode(ByteBuffer to) {
    settings.encode(to);
    encode(voters, 0, to);
    encode(outgoing, planVersion == 0 ? 0 : HAS_PLAN, to);
    if (planVersion != 0) {
      to.putLong(planVersion);
    }
  }

  private static void encode(List<Member> members, int flags, ByteBuffer to) {
    to.putShort((short) (members.size() | flags));
    for (Member member : members) {
      byte[] id = member.node().value().getBytes(StandardCharsets.US_ASCII);
      to.putShort((short) id.length).put(id);
      to.putLong(member.incarnation().getMostSignificantBits());
      to.putLong(member.incarnation().getLeastSignificantBits());
    }
  }

  /**
   * Reads the encoded form from the buffer's position.
   *
   * @param from the buffer to read from
   * @throws MalformedEntryException when the bytes are not a membership
   */
  public static Membership decode(ByteBuffer from) {
    try {
      LogSettings settings = LogSettings.decode(from);
      List<Member> voters = decodeMembers(from.getShort(), from);
      int flagged = from.getShort();
      List<Member> outgoing = decodeMembers(flagged & ~HAS_PLAN, from);
      return new Membership(
          voters, outgoing, settings, (flagged & HAS_PLAN) == 0 ? 0 : from.getLong());
    } catch (java.nio.BufferUnderflowException | IllegalArgumentException e) {
      throw new MalformedEntryException(
          "expected a membership entry, found truncated or invalid bytes: " + e);
    }
  }

  private static List<Member> decodeMembers(int count, ByteBuffer from) {
    if (count < 0 || count > MAX_VOTERS) {
      throw new MalformedEntryException(
          "expected a membership of 0 to %s members, found %s".formatted(MAX_VOTERS, count));
    }
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      byte[] id = new byte[Math.min(from.getShort() & 0xffff, NodeId.MAX_LENGTH + 1)];
      from.get(id);
      members.add(
          new Member(
              new NodeId(new String(id, StandardCharsets.US_ASCII)),
              new UUID(from.getLong(), from.getLong())));
    }
    return members;
  }
}
