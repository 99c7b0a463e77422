package io.raftlog.admin.internal.trace;

import io.raftlog.Batch;
import io.raftlog.ConsumerStatus;
import io.raftlog.ConsumerStatus.FailingRecord;
import io.raftlog.CorruptedLogException;
import io.raftlog.DeadLetter;
import io.raftlog.GroupStatus;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.deadletters.DeadLetterSearch;
import io.raftlog.admin.internal.deadletters.StoredDeadLetter;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.Groups;
import io.raftlog.admin.internal.protocol.DeadLetterView;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.RecordView;
import io.raftlog.admin.internal.protocol.TraceView;
import io.raftlog.internal.shared.KeyStates;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.deadletters.SkippedRecords;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * Determines what has happened to the records with one key, or to one record, in each consumer
 * group. Owned by a request's thread.
 */
public final class Trace {
  private final RaftLogNode node;
  private final RaftLog log;
  private final AdminCall request;

  public Trace(RaftLogNode node, RaftLog log, AdminCall request) {
    this.node = node;
    this.log = log;
    this.request = request;
  }

  /**
   * Traces the newest records with the requested key, between the offset {@code from} and the
   * request parameter {@code before}, which defaults to {@code end}.
   */
  public TraceView run(long from, long end) throws IOException {
    long to = Math.min(end, request.number("before", 0, Long.MAX_VALUE).orElse(end));
    KeyScan scan = KeyScan.run(node, log, request.required("key"), from, to, request);
    long start = log.status().startOffset();
    return view(scan, to, end, scan.fromOffset() > Math.max(from, start));
  }

  /**
   * Traces the record at an offset. If its dead letter is no longer pending, also traces the
   * replayed copies among the log's newest records.
   */
  public TraceView runAt(long offset, long end) throws IOException {
    if (offset >= end) {
      throw new ProblemException(
          Problem.Kind.NOT_FOUND,
          "log %s has no record at offset %s; its next offset is %s"
              .formatted(log.id(), offset, end));
    }
    List<LogRecord> records = new ArrayList<>(request.awaitRead(log.read(offset, 1)).records());
    TraceView alone = view(new KeyScan(records, offset), offset + 1, end, false);
    if (alone.records().stream()
        .flatMap(match -> match.groups().stream())
        .noneMatch(group -> group.state() == TraceView.State.REPLAYED_OR_DISCARDED)) {
      return alone;
    }
    Long origin = Objects.requireNonNullElse(originalOffset(records.get(0)), offset);
    records.addAll(
        KeyScan.scan(log, copy -> origin.equals(originalOffset(copy)), offset + 1, end, request)
            .matches());
    return view(new KeyScan(records, offset), offset + 1, end, false);
  }

  private TraceView view(KeyScan scan, long to, long end, boolean hasMore) throws IOException {
    // Read the committed offsets before the dead letters. A consumer writes them in the opposite
    // order, so a record that has just failed does not appear as committed.
    List<GroupStatus> groups = Groups.processing(log);
    Map<String, KeyStates> keys = new HashMap<>();
    groups.forEach(
        group -> keys.put(group.name(), NodeInternals.of(node).keyStates(log.id(), group.name())));
    DeadLetterSearch deadLetters = new DeadLetterSearch(node, log, scan.matches(), request);
    List<String> notes = new ArrayList<>(deadLetters.run());
    if (request.flag("local") && !log.status().isReady()) {
      notes.add(
          "log %s is not ready on member %s, so newer records and commits may be missing"
              .formatted(log.id(), node.id()));
    }
    Map<TraceView.Failed, DeadLetterView.Outcome> outcomes = deadLetters.outcomes();
    List<ConsumerStatus> consumers = log.consumers();
    SkippedRecords skips = readSkips(scan.matches(), notes);
    List<TraceView.Match> matches = new ArrayList<>();
    for (LogRecord record : scan.matches()) {
      List<TraceView.Delivery> deliveries = new ArrayList<>();
      for (GroupStatus group : groups) {
        if (!DeadLetter.isReplayForOtherGroup(record, group.name())) {
          deliveries.add(
              delivery(
                  record,
                  group,
                  Objects.requireNonNull(keys.get(group.name())),
                  consumers,
                  deadLetters,
                  outcomes,
                  skips));
        }
      }
      matches.add(
          new TraceView.Match(
              RecordView.of(record, request.maxValueBytes()), originalOffset(record), deliveries));
    }
    return new TraceView(
        log.id(),
        scan.fromOffset(),
        to,
        log.status().startOffset(),
        end,
        hasMore,
        notes,
        TraceView.linkCopies(matches));
  }

  /** Reads the log's skips, and adds a note if they are not known for all of the records. */
  private @Nullable SkippedRecords readSkips(List<LogRecord> records, List<String> notes) {
    if (records.isEmpty()) {
      return null;
    }
    try {
      SkippedRecords skips = NodeInternals.of(node).skips(log.id());
      if (records.get(0).offset() < skips.completeFrom()) {
        notes.add(
            "log %s has too many seeks to search, so a committed record before offset %s may have been skipped"
                .formatted(log.id(), skips.completeFrom()));
      }
      return skips;
    } catch (IOException e) {
      notes.add("a committed record may have been skipped: " + e.getMessage());
      return null;
    }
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
      KeyStates keys,
      List<ConsumerStatus> consumers,
      DeadLetterSearch deadLetters,
      Map<TraceView.Failed, DeadLetterView.Outcome> outcomes,
      @Nullable SkippedRecords skips)
      throws IOException {
    int slice = sliceOf(record, group);
    long position = group.committedOffsets().get(slice);
    Optional<DeadLetterSearch.Found> failure = deadLetters.resultFor(group.name(), record.offset());
    StringJoiner detail = new StringJoiner("; ");
    TraceView.State state;
    if (record.offset() >= position && !keys.hasHandled(record)) {
      state = TraceView.State.WAITING;
      detail.add(whyWaiting(record, group, keys.waitOf(record), consumers));
    } else if (failure.isEmpty()) {
      state = TraceView.State.COMMITTED;
    } else {
      state =
          failure.get().isPending()
              ? TraceView.State.DEAD_LETTERED
              : TraceView.State.REPLAYED_OR_DISCARDED;
    }
    Optional<Instant> skippedAt =
        skips == null || state == TraceView.State.WAITING
            ? Optional.empty()
            : skips.skippedAt(group.name(), record.offset());
    skippedAt.ifPresent(time -> detail.add("skipped at " + time.truncatedTo(ChronoUnit.SECONDS)));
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
        state == TraceView.State.WAITING
            ? null
            : failure.map(found -> outcomes.get(found.letter())).orElse(null),
        detail.toString(),
        failure.map(DeadLetterSearch.Found::letter).orElse(null),
        null,
        skippedAt.isPresent());
  }

  private String whyWaiting(
      LogRecord record, GroupStatus group, Optional<KeyStates.Wait> wait, List<ConsumerStatus> all)
      throws IOException {
    int slice = sliceOf(record, group);
    long position = group.committedOffsets().get(slice);
    List<Long> ahead =
        group.waitingKeys().map(GroupStatus.WaitingKeys::aheadOffsets).orElse(List.of());
    String place =
        wait.map(known -> describeWait(record, known))
            .orElseGet(
                () ->
                    describeQueuePosition(
                        record,
                        slice < ahead.size()
                            ? Math.min(ahead.get(slice), record.offset())
                            : position));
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
    // The status describes only the consumer's most urgent problem, which may concern another
    // slice.
    long blocked = owner.blockedOffset().orElse(-1);
    if (blocked >= position && blocked <= record.offset() && blocksSlice(blocked, slice, group)) {
      return describeFailure(record, blocked, owner, owner.problem());
    }
    for (FailingRecord failing : owner.failingRecords()) {
      if (failing.slice() == slice
          && failing.offset() >= position
          && failing.offset() <= record.offset()) {
        return describeFailure(
            record,
            failing.offset(),
            owner,
            failing.rootCause().isEmpty() ? "see the log of that instance" : failing.rootCause());
      }
    }
    if (wait.isPresent()) {
      return place;
    }
    if (owner.problem().isEmpty()) {
      return "%s: the consumer on %s reports no problem".formatted(place, owner.node());
    }
    return blocked < 0
        ? "%s: the consumer on %s reports: %s".formatted(place, owner.node(), owner.problem())
        : "%s: the consumer on %s reports a problem at offset %s; whether this record fails too is unknown"
            .formatted(place, owner.node(), blocked);
  }

  private static String describeFailure(
      LogRecord record, long failingOffset, ConsumerStatus owner, String cause) {
    return "%s, which fails on %s: %s"
        .formatted(
            failingOffset == record.offset()
                ? "the slice is at this record"
                : "behind offset " + failingOffset,
            owner.node(),
            cause);
  }

  private static String describeWait(LogRecord record, KeyStates.Wait wait) {
    return "its key waits %s, %s"
        .formatted(
            wait.offset() == record.offset() ? "at this record" : "at offset " + wait.offset(),
            wait.nextAttempt()
                .map(time -> "until " + time.truncatedTo(ChronoUnit.SECONDS))
                .orElse("and is due within seconds"));
  }

  private static String describeQueuePosition(LogRecord record, long position) {
    return position == record.offset() ? "next in its slice" : "behind offset " + position;
  }

  private boolean blocksSlice(long offset, int slice, GroupStatus group) throws IOException {
    try {
      return request.awaitRead(log.read(offset, 1)).records().stream()
          .anyMatch(record -> sliceOf(record, group) == slice);
    } catch (OffsetTrimmedException | CorruptedLogException e) {
      return true; // An unreadable record blocks every slice that has not passed it.
    }
  }

  private static int sliceOf(LogRecord record, GroupStatus group) {
    return Batch.sliceOf(record, group.committedOffsets().size());
  }
}
