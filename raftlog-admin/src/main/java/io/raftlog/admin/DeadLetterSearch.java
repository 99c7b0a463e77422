package io.raftlog.admin;

import io.raftlog.GroupStatus;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.Redeliveries;
import io.raftlog.admin.StoredDeadLetter.Source;
import io.raftlog.admin.internal.TraceView;
import io.raftlog.admin.internal.Words;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * Finds the dead letters of some records of one log, in all dead-letter logs of a node. Owned by a
 * request's thread.
 */
final class DeadLetterSearch {
  /**
   * How much older than its source record a dead letter may appear, because the two logs may have
   * different leaders, whose clocks assign the timestamps.
   */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  /**
   * A record's newest dead letter in one group, with a remark on what has happened to it, which may
   * be empty.
   */
  record Found(TraceView.Failed letter, long timestamp, boolean isPending, String remark) {}

  private record Target(String group, long offset) {}

  private final RaftLogNode node;
  private final RaftLog log;
  private final AdminRequest request;
  private final Map<Long, LogRecord> records = new HashMap<>();
  private final Map<Target, Found> found = new HashMap<>();
  private final Map<String, Redeliveries> seeks = new HashMap<>();

  DeadLetterSearch(RaftLogNode node, RaftLog log, List<LogRecord> wanted, AdminRequest request) {
    this.node = node;
    this.log = log;
    this.request = request;
    wanted.forEach(record -> records.put(record.offset(), record));
  }

  /** Runs the search, and returns notes on what it could not check. */
  List<String> run() throws IOException {
    List<String> notes = new ArrayList<>();
    if (records.isEmpty()) {
      return notes;
    }
    List<String> unchecked = new ArrayList<>();
    for (var each : Groups.backlogs(node, request).entrySet()) {
      RaftLog candidate = each.getKey();
      if (each.getValue()
          .filter(backlog -> backlog.deadLetters().containsKey(log.id()))
          .isPresent()) {
        search(candidate).ifPresent(notes::add);
      } else if (each.getValue().isEmpty() || !candidate.status().caughtUp()) {
        unchecked.add(candidate.id());
      }
    }
    if (!unchecked.isEmpty()) {
      notes.add(
          "%s could not check %s for dead letters, including %s, so a committed record may have failed"
              .formatted(node.id(), Words.count(unchecked.size(), "log"), unchecked.get(0)));
    }
    return notes;
  }

  Optional<Found> resultFor(String group, long offset) {
    return Optional.ofNullable(found.get(new Target(group, offset)));
  }

  /** Searches one dead-letter log. Returns a note if only a part of it was searched. */
  private Optional<String> search(RaftLog deadLetterLog) throws IOException {
    long end = request.endOffset(deadLetterLog);
    long start = deadLetterLog.status().startOffset();
    long from = start;
    if (end - start > ScanBudget.MAX_OFFSETS) {
      long oldest = records.values().stream().mapToLong(LogRecord::timestamp).min().orElseThrow();
      from =
          Math.max(
              start,
              request.await(
                  deadLetterLog.offsetAt(Instant.ofEpochMilli(oldest).minus(CLOCK_SKEW))));
    }
    long to = Math.min(end, from + ScanBudget.MAX_OFFSETS);
    ScanBudget budget = new ScanBudget(request);
    Map<Source, ReplayProgress> progress = new HashMap<>();
    List<GroupStatus> readers = Groups.processing(deadLetterLog);
    DeadLetterReader reader = new DeadLetterReader(deadLetterLog, from, to, request, any -> true);
    for (StoredDeadLetter letter = reader.next(); letter != null; letter = reader.next()) {
      if (isWanted(letter)) {
        boolean isPending =
            progress
                .computeIfAbsent(
                    letter.source(), source -> ReplayProgress.of(deadLetterLog, source, request))
                .isPending(letter.offset());
        found.merge(
            new Target(letter.source().subscription(), letter.sourceOffset().orElseThrow()),
            new Found(
                new TraceView.Failed(deadLetterLog.id(), letter.offset(), letter.rootCause()),
                letter.content().timestamp(),
                isPending,
                remark(letter, readers)),
            (first, second) -> first.timestamp() > second.timestamp() ? first : second);
      }
      if (budget.isSpent()) {
        to = letter.offset() + 1;
        break;
      }
    }
    return from == start && to == end
        ? Optional.empty()
        : Optional.of(
            "log %s was searched for dead letters only from offset %s up to %s, and ends at %s, so a committed record may have failed"
                .formatted(deadLetterLog.id(), from, to, end));
  }

  /**
   * Returns whether a dead letter belongs to one of the records being searched for. Compares the
   * content as well as the offset, because a restored or recreated log reuses offsets.
   */
  private boolean isWanted(StoredDeadLetter letter) {
    return letter.source().log().equals(log.id())
        && letter
            .sourceOffset()
            .map(records::get)
            .filter(
                record ->
                    Objects.equals(record.key(), letter.content().key())
                        && record.payload().equals(letter.content().payload()))
            .isPresent();
  }

  private String remark(StoredDeadLetter letter, List<GroupStatus> readers) {
    List<String> groups = letter.committedBy(readers);
    boolean isRedelivered =
        seeks
                .computeIfAbsent(
                    letter.source().subscription(), group -> Groups.redeliveries(node, log, group))
                .count(letter.description())
            > 0;
    return (groups.isEmpty() ? "" : ", committed there by " + String.join(", ", groups))
        + (isRedelivered ? ", from before a seek that redelivers the record" : "");
  }
}
