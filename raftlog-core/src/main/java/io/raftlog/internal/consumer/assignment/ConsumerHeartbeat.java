package io.raftlog.internal.consumer.assignment;

import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.FailingRecord;
import io.raftlog.ConsumerStatus.OutboxBacklog;
import io.raftlog.NodeId;
import io.raftlog.ProblemKind;
import io.raftlog.internal.format.entry.Fields;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.format.wire.ConsumerDetails;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The message in which a node reports its consumers to another node, and in which a leader sends
 * assignments. Each heartbeat replaces the previous one.
 *
 * <p>A heartbeat is never stored, but different versions exchange it during a rolling update.
 * Between members, it is the body of a message for the log {@code _raftlog.consumers}, which does
 * not exist. Numbers are big-endian, text is written with {@code writeUTF}, and a list begins with
 * a four-byte count. A set of slices is a one-byte length and a little-endian bit set. The encoding
 * begins with these parts, whose sizes in bytes are in parentheses:
 *
 * <ol>
 *   <li>The sender's session (8) and clock (8), and the same two fields of the echo.
 *   <li>The list of consumers. Each has its id (8), log, group, slice count (2), lease in
 *       nanoseconds (8), whether it wants slices (1), and the slices that it holds. Its status
 *       follows: the name of the state, the slices that it owns, the numbers of handled records,
 *       failures and dead letters (8 each), the blocked offset or -1 (8), and the problem's text.
 *   <li>The list of assignments. Each has the consumer's id (8), the leader's term (8) and the
 *       slices.
 * </ol>
 *
 * <p>The encoding ends with four sections:
 *
 * <ol>
 *   <li>Each consumer's instance and connection epoch, which are needed for the consumers of
 *       clients.
 *   <li>Whether each consumer is healthy enough to own slices.
 *   <li>The {@code isLast} flag.
 *   <li>A protobuf extension, to which all new fields belong; see {@link ConsumerDetails}.
 * </ol>
 *
 * @param session an id that changes each time the sender starts
 * @param stampNanos the sender's monotonic clock, which orders the heartbeats of a session
 * @param echo identifies the last heartbeat that the sender got from the receiver; leases count
 *     from its timestamp
 * @param consumers the consumers of the sender and of its clients
 * @param assignments the assignments for the receiver's consumers on the logs that the sender leads
 * @param isLast whether the sender is closing, so that it accepts no further lease
 */
public record ConsumerHeartbeat(
    long session,
    long stampNanos,
    Echo echo,
    List<Entry> consumers,
    List<SliceAssignment> assignments,
    boolean isLast) {
  /**
   * The maximum size of the protobuf extension per consumer, which bounds the memory for decoding
   * it. {@link ConsumerDetails} keeps its encoding within this size.
   */
  private static final int MAX_EXTENSION_BYTES_PER_CONSUMER = 256;

  public ConsumerHeartbeat(
      long session,
      long stampNanos,
      Echo echo,
      List<Entry> consumers,
      List<SliceAssignment> assignments) {
    this(session, stampNanos, echo, consumers, assignments, false);
  }

  /** Identifies a heartbeat. */
  public record Echo(long session, long stampNanos) {
    public static final Echo NONE = new Echo(0, 0);
  }

  /**
   * One consumer.
   *
   * @param attachment the client's connection epoch, which increases at each reconnect; 0 for a
   *     member's own consumer
   */
  public record Entry(GroupMember member, ConsumerStatus status, long attachment) {
    /** Returns the parts of the status that the protobuf extension carries. */
    public ConsumerDetails details() {
      return new ConsumerDetails(
          status
              .outboxBacklog()
              .map(
                  rows ->
                      new ConsumerDetails.Outbox(
                          rows.dueRows(), rows.delayedRows(), rows.oldestAge().toMillis()))
              .orElse(null),
          status.failingRecords().stream()
              .map(
                  each ->
                      new ConsumerDetails.Failing(each.slice(), each.offset(), each.rootCause()))
              .toList(),
          status.nextAttempt().map(Instant::toEpochMilli).orElse(0L),
          ProblemCodes.encode(status.problemKind()));
    }

    /** Returns this entry with the parts of the status that the protobuf extension carries. */
    public Entry with(ConsumerDetails details) {
      List<FailingRecord> failing =
          details.failing().stream()
              .map(each -> new FailingRecord(each.slice(), each.offset(), each.rootCause()))
              .toList();
      Optional<OutboxBacklog> outbox =
          Optional.ofNullable(details.outbox())
              .map(
                  rows ->
                      new OutboxBacklog(
                          rows.dueRows(),
                          rows.delayedRows(),
                          Duration.ofMillis(rows.oldestAgeMillis())));
      Optional<Instant> nextAttempt =
          details.nextAttemptMillis() > 0
              ? Optional.of(Instant.ofEpochMilli(details.nextAttemptMillis()))
              : Optional.empty();
      ProblemKind kind = ProblemCodes.decode(details.problemCode()).orElse(status.problemKind());
      return new Entry(
          member, statusWith(status.node(), kind, failing, outbox, nextAttempt), attachment);
    }

    public Entry of(NodeId instance, long newAttachment) {
      return new Entry(
          member,
          statusWith(
              instance,
              status.problemKind(),
              status.failingRecords(),
              status.outboxBacklog(),
              status.nextAttempt()),
          newAttachment);
    }

    private ConsumerStatus statusWith(
        NodeId instance,
        ProblemKind kind,
        List<FailingRecord> failing,
        Optional<OutboxBacklog> outbox,
        Optional<Instant> nextAttempt) {
      return new ConsumerStatus(
          status.name(),
          instance,
          status.state(),
          status.slices(),
          status.handled(),
          status.failures(),
          status.deadLetters(),
          status.blockedOffset(),
          status.problem(),
          kind,
          failing,
          outbox,
          nextAttempt);
    }
  }

  /** The slices that the leader of a term has assigned to a consumer. */
  public record SliceAssignment(long consumer, long term, BitSet slices) {}

  public ByteBuffer encode() {
    return ByteBuffer.wrap(
        Fields.encode(
            out -> {
              out.writeLong(session);
              out.writeLong(stampNanos);
              out.writeLong(echo.session());
              out.writeLong(echo.stampNanos());
              Fields.writeList(consumers, ConsumerHeartbeat::writeEntry, out);
              Fields.writeList(assignments, ConsumerHeartbeat::writeAssignment, out);
              for (Entry entry : consumers) {
                out.writeUTF(entry.status().node().value());
                out.writeLong(entry.attachment());
              }
              for (Entry entry : consumers) {
                out.writeBoolean(entry.member().isFit());
              }
              out.writeBoolean(isLast);
              out.write(encodeExtension());
            }));
  }

  private byte[] encodeExtension() {
    Map<Long, ConsumerDetails> byId = new TreeMap<>();
    for (Entry entry : consumers) {
      ConsumerDetails details = entry.details();
      if (!details.equals(ConsumerDetails.NONE)) {
        byId.put(entry.member().id(), details);
      }
    }
    return ConsumerDetails.encode(byId);
  }

  public static ConsumerHeartbeat decode(NodeId from, ByteBuffer bytes) {
    return Fields.decode(bytes, in -> read(from, in));
  }

  /** Counts the consumers of an encoded heartbeat, without decoding them. */
  public static int consumersOf(ByteBuffer bytes) {
    return bytes.getInt(bytes.position() + 4 * Long.BYTES);
  }

  private static ConsumerHeartbeat read(NodeId from, DataInputStream in) throws IOException {
    long session = in.readLong();
    long stampNanos = in.readLong();
    Echo echo = new Echo(in.readLong(), in.readLong());
    List<Entry> entries = Fields.readList(in, entry -> readEntry(from, entry));
    List<SliceAssignment> assignments =
        Fields.readList(
            in,
            assignment ->
                new SliceAssignment(
                    assignment.readLong(), assignment.readLong(), readSlices(assignment)));
    List<Entry> named = new ArrayList<>();
    for (Entry entry : entries) {
      named.add(entry.of(new NodeId(in.readUTF()), in.readLong()));
    }
    for (int i = 0; i < named.size(); i++) {
      Entry entry = named.get(i);
      if (!in.readBoolean()) {
        named.set(i, new Entry(entry.member().unfit(), entry.status(), entry.attachment()));
      }
    }
    boolean isLast = in.readBoolean();
    // Ignore an oversized extension instead of rejecting the heartbeat. Otherwise the consumers of
    // a future version with larger extensions would lose their leases.
    if (in.available() > 0
        && in.available() <= (long) named.size() * MAX_EXTENSION_BYTES_PER_CONSUMER) {
      Map<Long, ConsumerDetails> byId = ConsumerDetails.decode(in.readAllBytes());
      named.replaceAll(
          entry -> entry.with(byId.getOrDefault(entry.member().id(), ConsumerDetails.NONE)));
    }
    return new ConsumerHeartbeat(session, stampNanos, echo, named, assignments, isLast);
  }

  private static void writeEntry(Entry entry, DataOutputStream out) throws IOException {
    GroupMember member = entry.member();
    out.writeLong(member.id());
    out.writeUTF(member.logId());
    out.writeUTF(member.name());
    out.writeShort(member.slices());
    out.writeLong(member.leaseNanos());
    out.writeBoolean(member.isWilling());
    writeSlices(member.held(), out);
    ConsumerStatus status = entry.status();
    BitSet owned = new BitSet();
    status.slices().forEach(owned::set);
    out.writeUTF(status.state().name());
    writeSlices(owned, out);
    out.writeLong(status.handled());
    out.writeLong(status.failures());
    out.writeLong(status.deadLetters());
    out.writeLong(status.blockedOffset().orElse(-1));
    out.writeUTF(status.problem());
  }

  private static Entry readEntry(NodeId from, DataInputStream in) throws IOException {
    GroupMember member =
        new GroupMember(
            in.readLong(),
            in.readUTF(),
            in.readUTF(),
            in.readShort(),
            in.readLong(),
            in.readBoolean(),
            readSlices(in));
    if (!SubscriptionId.of(member.name()).canHave(member.slices())
        || member.held().length() > member.slices()) {
      throw new IOException("invalid slices in the heartbeat of %s".formatted(member));
    }
    return new Entry(member, readStatus(member.name(), from, in), 0);
  }

  private static ConsumerStatus readStatus(String name, NodeId from, DataInputStream in)
      throws IOException {
    ConsumerStatus.State state = ConsumerStatus.State.valueOf(in.readUTF());
    List<Integer> slices = toList(readSlices(in));
    long handled = in.readLong();
    long failures = in.readLong();
    long deadLetters = in.readLong();
    OptionalLong blockedOffset = toOffset(in.readLong());
    String problem = in.readUTF();
    return new ConsumerStatus(
        name,
        from,
        state,
        slices,
        handled,
        failures,
        deadLetters,
        blockedOffset,
        problem,
        defaultKind(problem, blockedOffset),
        List.of(),
        Optional.empty(),
        Optional.empty());
  }

  /** Returns the kind that applies unless the extension has a kind that this version knows. */
  private static ProblemKind defaultKind(String problem, OptionalLong blockedOffset) {
    if (problem.isEmpty()) {
      return ProblemKind.NONE;
    }
    return blockedOffset.isPresent() ? ProblemKind.RECORD : ProblemKind.OTHER;
  }

  private static List<Integer> toList(BitSet slices) {
    return slices.isEmpty() ? List.of() : slices.stream().boxed().toList();
  }

  private static OptionalLong toOffset(long encoded) {
    return encoded >= 0 ? OptionalLong.of(encoded) : OptionalLong.empty();
  }

  private static void writeAssignment(SliceAssignment assignment, DataOutputStream out)
      throws IOException {
    out.writeLong(assignment.consumer());
    out.writeLong(assignment.term());
    writeSlices(assignment.slices(), out);
  }

  private static void writeSlices(BitSet slices, DataOutputStream out) throws IOException {
    byte[] bytes = slices.toByteArray();
    out.writeByte(bytes.length);
    out.write(bytes);
  }

  private static BitSet readSlices(DataInputStream in) throws IOException {
    byte[] bytes = new byte[in.readUnsignedByte()];
    if (bytes.length > SubscriptionId.MAX_SLICES / Byte.SIZE) {
      throw new IOException("too many slices");
    }
    in.readFully(bytes);
    return BitSet.valueOf(bytes);
  }
}
