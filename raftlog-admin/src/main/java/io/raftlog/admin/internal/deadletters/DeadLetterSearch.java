package io.raftlog.admin.internal.deadletters;

import io.raftlog.GroupStatus;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.Groups;
import io.raftlog.admin.internal.node.ScanBudget;
import io.raftlog.admin.internal.protocol.DeadLetterView;
import io.raftlog.admin.internal.protocol.TraceView;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.deadletters.Redeliveries;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the dead letters of some records of one log, in all dead-letter logs of a node. Owned by a
 * request's thread.
 */
public final class DeadLetterSearch {
  /**
   * How far a dead letter's timestamp may precede the timestamp of its source record. Each log's
   * leader assigns timestamps from its own clock, and the two logs may have different leaders.
   */
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

  /** The search of a log stops when the matching dead letters exceed this total size. */
  private static final long MAX_KEPT_BYTES = 16 << 20;

  /**
   * A record's newest dead letter in one group, with a possibly empty remark on what has since
   * happened to the dead letter.
   */
  public record Found(
      TraceView.Failed letter,
      StoredDeadLetter stored,
      boolean isPending,
      boolean isRedelivered,
      String remark) {}

  private record Target(String group, long offset) {}

  private final RaftLogNode node;
  private final RaftLog log;
  private final AdminCall request;
  private final boolean followsRetries;
  private final List<String> notes = new ArrayList<>();
  private final Map<Long, LogRecord> records = new HashMap<>();
  private final Map<Target, Found> found = new HashMap<>();
  private final Map<String, Redeliveries> seeks = new HashMap<>();

  public DeadLetterSearch(
      RaftLogNode node, RaftLog log, List<LogRecord> wanted, AdminCall request) {
    this(node, log, wanted, request, true);
  }

  private DeadLetterSearch(
      RaftLogNode node,
      RaftLog log,
      List<LogRecord> wanted,
      AdminCall request,
      boolean followsRetries) {
    this.followsRetries = followsRetries;
    this.node = node;
    this.log = log;
    this.request = request;
    wanted.forEach(record -> records.put(record.offset(), record));
  }

  /** Runs the search, and returns notes on what it could not check. */
  public List<String> run() throws IOException {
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
          "member %s could not check %s for dead letters, including %s, so a committed record may have failed"
              .formatted(node.id(), Words.count(unchecked.size(), "log"), unchecked.get(0)));
    }
    return notes;
  }

  public Optional<Found> resultFor(String group, long offset) {
    return Optional.ofNullable(found.get(new Target(group, offset)));
  }

  /** Returns what became of the records of the found dead letters, where the logs prove it. */
  public Map<TraceView.Failed, DeadLetterView.Outcome> outcomes() throws IOException {
    Map<String, List<Found>> settledByLog =
        found.values().stream()
            .filter(each -> !each.isPending())
            .collect(Collectors.groupingBy(each -> each.letter().log()));
    Map<TraceView.Failed, DeadLetterView.Outcome> outcomes = new HashMap<>();
    for (List<Found> settled : settledByLog.values()) {
      Map<Long, DeadLetterView.Outcome> byOffset =
          CopySearch.outcomesOf(settled.stream().map(Found::stored).toList(), log, request);
      for (Found each : settled) {
        DeadLetterView.Outcome outcome = byOffset.get(each.letter().offset());
        if (outcome != null) {
          outcomes.put(each.letter(), outcome);
        }
      }
    }
    for (Found each : found.values()) {
      outcomes.compute(
          each.letter(),
          (letter, byCopy) -> DeadLetterView.Outcome.of(byCopy, each.isRedelivered()));
    }
    return outcomes;
  }

  /**
   * Searches for second failures: dead letters that a consumer group of the dead-letter log has
   * sent to its own dead-letter log.
   */
  static DeadLetterSearch ofRetries(
      RaftLogNode node,
      RaftLog deadLetterLog,
      List<StoredDeadLetter> letters,
      List<GroupStatus> readers,
      AdminCall request)
      throws IOException {
    List<LogRecord> committed =
        letters.stream()
            .filter(letter -> !letter.committedBy(readers).isEmpty())
            .map(StoredDeadLetter::content)
            .toList();
    DeadLetterSearch search = new DeadLetterSearch(node, deadLetterLog, committed, request, false);
    search.run();
    return search;
  }

  /** Returns the names of the groups that have a dead letter for the record at an offset. */
  List<String> failedGroups(long offset) {
    return found.keySet().stream()
        .filter(target -> target.offset() == offset)
        .map(Target::group)
        .sorted()
        .toList();
  }

  /** Searches one dead-letter log. Returns a note if only a part of it was searched. */
  private Optional<String> search(RaftLog deadLetterLog) throws IOException {
    long end = request.endOffset(deadLetterLog);
    long start = deadLetterLog.status().startOffset();
    if (start > 0 && request.awaitRead(deadLetterLog.offsetAt(earliestFailure())) <= start) {
      notes.add(
          "the dead letters before offset %s of log %s were trimmed, so a committed record may have failed"
              .formatted(start, deadLetterLog.id()));
    }
    long from = start;
    if (end - start > ScanBudget.MAX_OFFSETS) {

      from = Math.max(start, request.awaitRead(deadLetterLog.offsetAt(earliestFailure())));
    }
    long to = Math.min(end, from + ScanBudget.MAX_OFFSETS);
    ScanBudget budget = new ScanBudget(request);
    Map<DeadLetterSource, ReplayProgress> progress = new HashMap<>();
    List<GroupStatus> readers = Groups.processing(deadLetterLog);
    DeadLetterReader reader = new DeadLetterReader(deadLetterLog, from, to, request, any -> true);
    List<StoredDeadLetter> letters = new ArrayList<>();
    long keptBytes = 0;
    for (StoredDeadLetter letter = reader.next(); letter != null; letter = reader.next()) {
      if (isWanted(letter)) {
        letters.add(letter);
        keptBytes += ScanBudget.sizeOf(letter.content());
      }
      if (budget.isSpent() || keptBytes > MAX_KEPT_BYTES) {
        to = letter.offset() + 1;
        break;
      }
    }
    DeadLetterSearch retries =
        ofRetries(node, deadLetterLog, followsRetries ? letters : List.of(), readers, request);
    notes.addAll(retries.notes);
    Map<DeadLetterSource, RedeliveredLetters> redelivered = new HashMap<>();
    for (StoredDeadLetter letter : letters) {
      ReplayProgress ofGroup =
          progress.computeIfAbsent(
              letter.source(), source -> ReplayProgress.of(deadLetterLog, source, request));
      boolean isRedelivered =
          redelivered
              .computeIfAbsent(
                  letter.source(),
                  source ->
                      new RedeliveredLetters(
                          log, deadLetterLog, source, seeksOf(source), ofGroup, request))
              .contains(letter);
      found.merge(
          new Target(letter.source().group(), letter.sourceOffset().orElseThrow()),
          new Found(
              new TraceView.Failed(deadLetterLog.id(), letter.offset(), letter.rootCause()),
              letter,
              ofGroup.isPending(letter.offset()),
              isRedelivered,
              remark(letter, readers, retries.failedGroups(letter.offset()), isRedelivered)),
          (first, second) ->
              first.stored().content().timestamp() > second.stored().content().timestamp()
                  ? first
                  : second);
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

  private Instant earliestFailure() {
    long oldest = records.values().stream().mapToLong(LogRecord::timestamp).min().orElseThrow();
    return Instant.ofEpochMilli(oldest).minus(CLOCK_SKEW);
  }

  private Redeliveries seeksOf(DeadLetterSource source) {
    return seeks.computeIfAbsent(source.group(), group -> Groups.redeliveries(node, log, group));
  }

  private static String remark(
      StoredDeadLetter letter,
      List<GroupStatus> readers,
      List<String> failedAgainIn,
      boolean isRedelivered) {
    List<String> groups = new ArrayList<>(letter.committedBy(readers));
    groups.removeAll(failedAgainIn);
    return (groups.isEmpty() ? "" : ", committed there by " + String.join(", ", groups))
        + (failedAgainIn.isEmpty() ? "" : ", failed again in " + String.join(", ", failedAgainIn))
        + (isRedelivered ? ", from before a seek that redelivers the record" : "");
  }
}
