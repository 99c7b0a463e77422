package io.raftlog.admin;

import io.raftlog.Batch;
import io.raftlog.ConsumerStatus;
import io.raftlog.CorruptedLogException;
import io.raftlog.DeadLetter;
import io.raftlog.GroupStatus;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.RecordView;
import io.raftlog.admin.internal.TraceView;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Determines what has happened to the records with one key in each consumer group. Owned by a
 * request's thread.
 */
final class Trace {
  private final RaftLogNode node;
  private final RaftLog log;
  private final AdminRequest request;

  Trace(RaftLogNode node, RaftLog log, AdminRequest request) {
    this.node = node;
    this.log = log;
    this.request = request;
  }

  /**
   * Traces the newest records with the requested key, between the offset {@code from} and the
   * request parameter {@code before}, which defaults to {@code end}.
   */
  TraceView run(long from, long end) throws IOException {
    long to = Math.min(end, request.number("before", 0, Long.MAX_VALUE).orElse(end));
    KeyScan scan = KeyScan.run(node, log, request.required("key"), from, to, request);
    // Read the committed offsets before the dead letters. A consumer writes them in the opposite
    // order, so a record that has just failed does not appear as committed.
    List<GroupStatus> groups = Groups.processing(log);
    DeadLetterSearch deadLetters = new DeadLetterSearch(node, log, scan.matches(), request);
    List<String> notes = new ArrayList<>(deadLetters.run());
    if (request.flag("local") && !log.status().isReady()) {
      notes.add(
          "log %s is not ready on member %s, so newer records and commits may be missing"
              .formatted(log.id(), node.id()));
    }
    List<ConsumerStatus> consumers = log.consumers();
    List<TraceView.Match> matches = new ArrayList<>();
    for (LogRecord record : scan.matches()) {
      List<TraceView.Delivery> deliveries = new ArrayList<>();
      for (GroupStatus group : groups) {
        if (!DeadLetter.isReplayForOtherGroup(record, group.name())) {
          deliveries.add(delivery(record, group, consumers, deadLetters));
        }
      }
      matches.add(
          new TraceView.Match(
              RecordView.of(record, request.maxValueBytes()), originalOffset(record), deliveries));
    }
    long start = log.status().startOffset();
    return new TraceView(
        log.id(),
        scan.fromOffset(),
        to,
        start,
        end,
        scan.fromOffset() > Math.max(from, start),
        notes,
        TraceView.linkCopies(matches));
  }

  /**
   * Returns the offset of the original record if {@code record} is a copy that was replayed to one
   * consumer group, and otherwise null. The replay-offset header alone does not identify a copy,
   * because a handler may forward the header to other records.
   */
  private static @Nullable Long originalOffset(LogRecord record) {
    return DeadLetter.isReplayForOtherGroup(record, "")
        ? StoredDeadLetter.offsetHeader(record, DeadLetter.REPLAY_OFFSET).orElse(null)
        : null;
  }

  private TraceView.Delivery delivery(
      LogRecord record,
      GroupStatus group,
      List<ConsumerStatus> consumers,
      DeadLetterSearch deadLetters)
      throws IOException {
    int slice = sliceOf(record, group);
    long position = group.committedOffsets().get(slice);
    Optional<DeadLetterSearch.Found> failure = deadLetters.resultFor(group.name(), record.offset());
    StringJoiner detail = new StringJoiner("; ");
    TraceView.State state;
    if (record.offset() >= position) {
      state = TraceView.State.WAITING;
      detail.add(whyWaiting(record, group, consumers));
    } else if (failure.isEmpty()) {
      state = TraceView.State.COMMITTED;
    } else {
      state =
          failure.get().isPending()
              ? TraceView.State.DEAD_LETTERED
              : TraceView.State.REPLAYED_OR_DISCARDED;
    }
    failure.ifPresent(
        found ->
            detail.add(
                "dead letter at offset %s of %s%s: %s"
                    .formatted(
                        found.letter().offset(),
                        found.letter().log(),
                        found.remark(),
                        found.letter().rootCause())));
    return new TraceView.Delivery(
        group.name(),
        slice,
        position,
        state,
        detail.toString(),
        failure.map(DeadLetterSearch.Found::letter).orElse(null),
        null);
  }

  private String whyWaiting(LogRecord record, GroupStatus group, List<ConsumerStatus> all)
      throws IOException {
    int slice = sliceOf(record, group);
    long position = group.committedOffsets().get(slice);
    String place = describeQueuePosition(record, position);
    if (group.isPaused()) {
      return place + ": the group is paused";
    }
    List<ConsumerStatus> consumers =
        all.stream()
            .filter(
                each ->
                    each.name().equals(group.name())
                        && each.state() != ConsumerStatus.State.STOPPED)
            .toList();
    ConsumerStatus owner =
        consumers.stream().filter(each -> each.slices().contains(slice)).findFirst().orElse(null);
    if (owner == null) {
      return place
          + ": no known consumer owns the slice"
          + consumers.stream()
              .filter(each -> !each.problem().isEmpty())
              .findFirst()
              .map(each -> "; %s reports: %s".formatted(each.node(), each.problem()))
              .orElse("");
    }
    if (owner.problem().isEmpty()) {
      return "%s: the consumer on %s reports no problem".formatted(place, owner.node());
    }
    if (owner.blockedOffset().isEmpty()) {
      return "%s: the consumer on %s reports: %s".formatted(place, owner.node(), owner.problem());
    }
    // Check whether the reported problem affects this record. A consumer reports only one problem,
    // which may concern another of its slices.
    long blocked = owner.blockedOffset().getAsLong();
    return blocked >= position && blocked <= record.offset() && blocksSlice(blocked, slice, group)
        ? "%s, which fails on %s: %s"
            .formatted(
                blocked == record.offset()
                    ? "the slice is at this record"
                    : "behind offset " + blocked,
                owner.node(),
                owner.problem())
        : "%s: the consumer on %s reports only a problem with the unrelated offset %s"
            .formatted(place, owner.node(), blocked);
  }

  private static String describeQueuePosition(LogRecord record, long position) {
    return position == record.offset() ? "next in its slice" : "behind offset " + position;
  }

  private boolean blocksSlice(long offset, int slice, GroupStatus group) throws IOException {
    try {
      return request.await(log.read(offset, 1)).records().stream()
          .anyMatch(record -> sliceOf(record, group) == slice);
    } catch (OffsetTrimmedException | CorruptedLogException e) {
      return true; // An unreadable record blocks every slice that has not passed it.
    }
  }

  private static int sliceOf(LogRecord record, GroupStatus group) {
    return Batch.sliceOf(record, group.committedOffsets().size());
  }
}
