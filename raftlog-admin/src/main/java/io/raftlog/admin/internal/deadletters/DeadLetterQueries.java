package io.raftlog.admin.internal.deadletters;

import io.raftlog.Consistency;
import io.raftlog.DeadLetter;
import io.raftlog.GroupStatus;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.SubscriptionStatus;
import io.raftlog.admin.internal.advice.ReplayPlanner;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.Groups;
import io.raftlog.admin.internal.node.ScanBudget;
import io.raftlog.admin.internal.protocol.DeadLetterView;
import io.raftlog.admin.internal.protocol.NodeView;
import io.raftlog.admin.internal.protocol.Preview;
import io.raftlog.admin.internal.protocol.ProblemException;
import io.raftlog.admin.internal.protocol.RecordView;
import io.raftlog.admin.internal.protocol.Route;
import io.raftlog.admin.internal.protocol.Words;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.deadletters.DeadLetterFrame;
import io.raftlog.internal.shared.deadletters.DeadLetterSource;
import io.raftlog.internal.shared.deadletters.Redeliveries;
import io.raftlog.internal.shared.subscriptions.SubscriptionName;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Lists a consumer group's dead letters, and previews their replay or discard. Owned by a request's
 * thread.
 */
public final class DeadLetterQueries {
  /** The count of causes stops when it has found more classes than this. */
  private static final int MAX_CAUSES = 100;

  /** The number of offsets by which a listing steps backwards. */
  private static final int WINDOW_OFFSETS = 200;

  private final RaftLogNode node;

  /** The source log, or null if this node does not have it. */
  private final @Nullable RaftLog log;

  private final RaftLog deadLetterLog;
  private final AdminCall request;
  private final DeadLetterSource source;

  public DeadLetterQueries(
      RaftLogNode node, DeadLetterSource source, RaftLog deadLetterLog, AdminCall request) {
    this.node = node;
    this.log = node.findLog(source.log()).orElse(null);
    this.deadLetterLog = deadLetterLog;
    this.request = request;
    this.source = source;
  }

  public DeadLetterView.Page list() throws IOException {
    long end = request.endOffset(deadLetterLog);
    long logEnd = log == null ? 0 : request.endOffset(log);
    boolean all = request.flag("all");
    ReplayProgress progress = ReplayProgress.of(deadLetterLog, source, request);
    RedeliveredLetters redelivered =
        log == null
            ? null
            : new RedeliveredLetters(
                log,
                deadLetterLog,
                source,
                Groups.redeliveries(node, log, source.group()),
                progress,
                request);
    List<GroupStatus> readers = Groups.processing(deadLetterLog);
    long from =
        Math.max(
            request.number("from", 0, end).orElse(0L),
            all ? deadLetterLog.status().startOffset() : progress.firstOffset());
    Predicate<StoredDeadLetter> isListed =
        letter -> letter.source().equals(source) && (all || progress.isPending(letter.offset()));
    Found found =
        request.flag("newestFirst")
            ? newest(
                from,
                Math.min(end, request.number("before", 0, Long.MAX_VALUE).orElse(end)),
                isListed)
            : oldest(from, end, isListed);
    List<StoredDeadLetter> letters = found.letters();
    DeadLetterSearch retries =
        DeadLetterSearch.ofRetries(node, deadLetterLog, letters, readers, request);
    List<StoredDeadLetter> settled =
        letters.stream().filter(letter -> !progress.isPending(letter.offset())).toList();
    Map<Long, DeadLetterView.Outcome> outcomes =
        log == null ? Map.of() : CopySearch.outcomesOf(settled, log, request);
    List<DeadLetterView> views = new ArrayList<>();
    for (StoredDeadLetter letter : letters) {
      List<String> committedBy = letter.committedBy(readers);
      boolean isPending = progress.isPending(letter.offset());
      boolean isRedelivered = redelivered != null && redelivered.contains(letter);
      views.add(
          new DeadLetterView(
              RecordView.of(letter.content(), request.maxValueBytes()),
              letter.sourceOffset().orElse(null),
              letter.exception(),
              letter.rootCause(),
              DeadLetter.header(letter.description(), DeadLetterFrame.HEADER).orElse(null),
              DeadLetter.header(letter.description(), DeadLetter.INSTANCE).orElse(null),
              isPending
                  ? pendingState(letter, logEnd, isRedelivered, committedBy)
                  : DeadLetterView.State.REPLAYED_OR_DISCARDED,
              isPending
                  ? null
                  : DeadLetterView.Outcome.of(outcomes.get(letter.offset()), isRedelivered),
              committedBy,
              retries.failedGroups(letter.offset())));
    }
    return new DeadLetterView.Page(
        views, found.nextOffset(), end, request.flag("causes") ? countCauses(progress, end) : null);
  }

  /** Dead letters in offset order, and the offset at which their listing continues. */
  private record Found(List<StoredDeadLetter> letters, long nextOffset) {}

  private Found oldest(long from, long end, Predicate<StoredDeadLetter> isListed)
      throws IOException {
    long to = Math.min(end, from + ScanBudget.MAX_OFFSETS);
    ScanBudget budget = new ScanBudget(request);
    DeadLetterReader reader = new DeadLetterReader(deadLetterLog, from, to, request, any -> true);
    List<StoredDeadLetter> letters = new ArrayList<>();
    for (StoredDeadLetter letter = reader.next(); letter != null; letter = reader.next()) {
      if (isListed.test(letter)) {
        letters.add(letter);
        budget.keep(letter.content());
      }
      if (budget.isSpent()) {
        to = letter.offset() + 1;
        break;
      }
    }
    return new Found(letters, to);
  }

  /** Lists backwards. The result's next offset is 0 if no older records remain. */
  private Found newest(long from, long before, Predicate<StoredDeadLetter> isListed)
      throws IOException {
    ScanBudget budget = new ScanBudget(request);
    Deque<StoredDeadLetter> letters = new ArrayDeque<>();
    long lowest = Math.max(from, before - ScanBudget.MAX_OFFSETS);
    long reached = before;
    while (reached > lowest && (reached == before || !budget.isSpent())) {
      long first = Math.max(lowest, reached - WINDOW_OFFSETS);
      // Keep only the window's offsets, because its records may be large.
      Deque<Long> offsets = new ArrayDeque<>();
      DeadLetterReader reader =
          new DeadLetterReader(deadLetterLog, first, reached, request, isListed);
      for (StoredDeadLetter letter = reader.next(); letter != null; letter = reader.next()) {
        offsets.addFirst(letter.offset());
      }
      reached = first;
      for (long offset : offsets) {
        StoredDeadLetter letter =
            new DeadLetterReader(deadLetterLog, offset, offset + 1, request, isListed).next();
        if (letter != null) {
          letters.addFirst(letter);
          budget.keep(letter.content());
        }
        if (budget.isSpent()) {
          reached = offset;
          break;
        }
      }
    }
    return new Found(List.copyOf(letters), reached > from ? reached : 0);
  }

  /** Counts the causes of all pending dead letters, as far as one scan's budget allows. */
  private DeadLetterView.Causes countCauses(ReplayProgress progress, long end) throws IOException {
    long from = progress.firstOffset();
    long to = Math.min(end, from + ScanBudget.MAX_OFFSETS);
    ScanBudget budget = new ScanBudget(request);
    DeadLetterReader reader = new DeadLetterReader(deadLetterLog, from, to, request, any -> true);
    Map<String, DeadLetterView.Cause> causes = new LinkedHashMap<>();
    for (StoredDeadLetter letter = reader.next(); letter != null; letter = reader.next()) {
      if (budget.isSpent() || causes.size() > MAX_CAUSES) {
        to = letter.offset();
        break;
      }
      if (letter.source().equals(source) && progress.isPending(letter.offset())) {
        String name = letter.rootCauseClass();
        causes.merge(
            name,
            new DeadLetterView.Cause(name, 1, letter.offset()),
            (known, next) ->
                new DeadLetterView.Cause(name, known.count() + 1, known.firstOffset()));
      }
    }
    return new DeadLetterView.Causes(
        causes.values().stream()
            .sorted(Comparator.comparingLong(DeadLetterView.Cause::count).reversed())
            .toList(),
        to < end ? Long.valueOf(to) : null);
  }

  private DeadLetterView.State pendingState(
      StoredDeadLetter letter, long logEnd, boolean isRedelivered, List<String> committedBy)
      throws IOException {
    if (!committedBy.isEmpty()) {
      return DeadLetterView.State.CONSUMED;
    }
    if (log == null || letter.isStray(log, logEnd, request)) {
      return DeadLetterView.State.SOURCE_MISSING;
    }
    return isRedelivered ? DeadLetterView.State.REDELIVERED : DeadLetterView.State.PENDING;
  }

  public Preview previewReplay(RaftLog log) throws IOException {
    request.await(deadLetterLog.endOffset(Consistency.LINEARIZABLE));
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    NodeView.Log letters = NodeView.Log.of(node, deadLetterLog, false);
    if (letters.endOffset() - ReplayProgress.of(deadLetterLog, source, request).firstOffset()
        > ScanBudget.MAX_OFFSETS) {
      throw new IllegalStateException(
          "log %s has more than %s records to check, which is too many for one request; use `raftlog subscriptions replay`"
              .formatted(deadLetterLog.id(), ScanBudget.MAX_OFFSETS));
    }
    Redeliveries seeks = Groups.redeliveries(node, log, source.group());
    ReplayPlanner planner =
        new ReplayPlanner(
            NodeView.Log.of(node, log, false),
            source.group(),
            letters,
            ReplayPlanner.Options.ENDPOINT,
            (from, until) ->
                new Replay(deadLetterLog, source, log, Replay.Audience.FAILED_GROUP, until, request)
                    .plan(from, seeks));
    return request.optional("offset").isPresent()
        ? planner.one(request.offset("offset"))
        : planner.all().orElseGet(() -> nothingTo("replay"));
  }

  public Preview previewDiscard() throws IOException {
    long end = request.await(deadLetterLog.endOffset(Consistency.LINEARIZABLE));
    ReplayProgress progress = ReplayProgress.of(deadLetterLog, source, request);
    if (request.optional("offset").isEmpty()) {
      return previewDiscardBefore(request.number("before", 0, end).orElse(end));
    }
    if (request.optional("before").isPresent()) {
      throw new IllegalArgumentException("specify only one of offset and before");
    }
    long offset = request.offset("offset");
    StoredDeadLetter letter =
        offset < end && progress.isPending(offset)
            ? pending(offset, offset + 1, progress).next()
            : null;
    if (letter == null) {
      throw ProblemException.ofNotPending(source.log(), source.group(), deadLetterLog.id(), offset);
    }
    return new Preview(
        discardText("the dead letter at offset %s (%s)".formatted(offset, letter.rootCause())),
        1,
        List.of(Preview.Step.of(Route.DISCARD_ONE, offset + 1)));
  }

  private Preview previewDiscardBefore(long until) throws IOException {
    PendingCount pending = PendingCount.of(deadLetterLog, source, until, request);
    boolean isUpperBound = pending.uncounted() > 0;
    if (pending.counted() == 0 && !hasUnfinishedChange()) {
      requireKnownGroup(isUpperBound);
    }
    long count = pending.counted() + pending.uncounted();
    if (count == 0 && !hasUnfinishedChange()) {
      return nothingTo("discard before offset " + until);
    }
    return new Preview(
        discardText(
            "%s%s before offset %s"
                .formatted(isUpperBound ? "up to " : "", Words.count(count, "dead letter"), until)),
        count,
        List.of(Preview.Step.of(Route.DISCARD_BEFORE, until)),
        isUpperBound,
        0);
  }

  /** Rejects a mistyped group. A removed group is known as long as it has dead letters. */
  private void requireKnownGroup(boolean mayHaveDeadLetters) throws IOException {
    if (log == null) {
      return;
    }
    request.await(log.endOffset(Consistency.LINEARIZABLE));
    if (log.groups().stream().noneMatch(group -> group.name().equals(source.group()))
        && !(mayHaveDeadLetters
            && request
                .await(NodeInternals.of(node).backlog(deadLetterLog.id()))
                .deadLetters()
                .getOrDefault(source.log(), Map.of())
                .containsKey(source.group()))) {
      throw ProblemException.ofUnknownGroup(source.log(), source.group());
    }
  }

  private DeadLetterReader pending(long from, long to, ReplayProgress progress) {
    return new DeadLetterReader(
        deadLetterLog,
        from,
        to,
        request,
        letter -> letter.source().equals(source) && progress.isPending(letter.offset()));
  }

  private String discardText(String what) {
    String text =
        "this permanently discards %s for group %s of log %s. A discarded dead letter cannot be replayed, but stays readable in %s until it is trimmed"
            .formatted(what, source.group(), source.log(), deadLetterLog.id());
    return hasUnfinishedChange()
        ? text
            + ". Warning: another replay or discard is running or was interrupted. Copies that it has appended are still delivered"
        : text;
  }

  private boolean hasUnfinishedChange() {
    return deadLetterLog.subscriptions().stream()
        .map(SubscriptionStatus::name)
        .map(SubscriptionName::parse)
        .anyMatch(source::isUnfinishedChange);
  }

  private Preview nothingTo(String action) {
    return new Preview(
        "log %s has no dead letters of group %s to %s"
            .formatted(deadLetterLog.id(), source.group(), action),
        0,
        List.of());
  }
}
