package io.raftlog.internal.remote.server;

import io.raftlog.Failure;
import io.raftlog.internal.format.entry.EntryLayout;
import io.raftlog.internal.remote.proto.Control;
import io.raftlog.internal.remote.proto.Request;
import io.raftlog.internal.replica.log.ControlOutcome;
import io.raftlog.internal.replica.tables.PositionTable;
import io.raftlog.internal.shared.AuditEvent;
import io.raftlog.internal.shared.AuditEvent.Outcome;
import io.raftlog.internal.shared.AuditLog;
import io.raftlog.internal.shared.subscriptions.SubscriptionKind;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Decides which requests of a client connection the {@link AuditLog} records, and names their
 * actions. A change is recorded even if the client disconnects before it completes. Thread-safe.
 */
record ClientAudit(AuditLog audit, AuditEvent.Caller caller) {
  void recordTrim(String logId, long offset, CompletableFuture<Long> call) {
    AuditEvent event = trim(logId, offset);
    var unused = call.whenComplete((start, thrown) -> recordEnd(event, thrown));
  }

  /** Records a control operation if it is an administrative change. */
  void recordControl(String logId, Control control, CompletableFuture<ControlOutcome> call) {
    change(logId, control)
        .ifPresent(
            event -> {
              var unused =
                  call.whenComplete((outcome, thrown) -> recordEnd(event, outcome, thrown));
            });
  }

  private void recordEnd(
      AuditEvent event, @Nullable ControlOutcome outcome, @Nullable Throwable thrown) {
    // A fenced attempt changes nothing, and is routine: the client repeats it if it is still
    // needed.
    if (outcome == null || outcome.isDone()) {
      recordEnd(event, thrown);
    } else if (outcome.answer() == PositionTable.Answer.FULL) {
      audit.record(event, Outcome.FAILED, "the log has too many subscriptions");
    }
  }

  private void recordEnd(AuditEvent event, @Nullable Throwable thrown) {
    if (thrown == null) {
      audit.record(event, Outcome.DONE, null);
    } else {
      Failure failure = Failure.of(thrown);
      boolean isRejected =
          failure.effect() == Failure.Effect.NONE
              || failure.cause().getClass() == IllegalStateException.class;
      audit.record(
          event, isRejected ? Outcome.FAILED : Outcome.UNKNOWN, failure.cause().getMessage());
    }
  }

  void recordDenial(String logId, Request request, @Nullable String reason) {
    AuditEvent event =
        switch (request.getKindCase()) {
          case TRIM_BEFORE -> trim(logId, request.getTrimBefore());
          case CONTROL ->
              change(logId, request.getControl())
                  .orElseGet(
                      () ->
                          request.getControl().getKind() == Control.Kind.REGISTER
                              ? event("append", logId)
                              : event("subscribe", logId));
          case APPEND, KEY_APPEND, KEY_REQUEST -> event("append", logId);
          case OFFSET_AT ->
              intendedChange(logId, request.getIntendedChange())
                  .orElseGet(() -> event("read", logId));
          case SUBMIT -> event("submit", logId);
          case ASK -> event("ask", logId);
          case ATTACH -> event("open", logId);
          default -> event("read", logId);
        };
    audit.record(event, Outcome.DENIED, reason);
  }

  /** Records a denial that is not the response to a request about a log. */
  void recordDenial(String action, String reason) {
    audit.record(new AuditEvent(caller, action, null), Outcome.DENIED, reason);
  }

  private AuditEvent event(String action, String logId) {
    return new AuditEvent(caller, action, logId);
  }

  private AuditEvent trim(String logId, long offset) {
    return event("trim", logId).withBefore(offset);
  }

  /**
   * Returns the change for which a client has checked its permission to read, if any. The client
   * has not determined an offset yet.
   */
  private Optional<AuditEvent> intendedChange(String logId, Control control) {
    return change(logId, control)
        .filter(change -> control.getName().length() <= EntryLayout.MAX_PRODUCER_ID_BYTES)
        .map(change -> event(change.action(), logId).withGroup(control.getName()));
  }

  /** Returns empty for what producers and consumers do in their normal work. */
  private Optional<AuditEvent> change(String logId, Control control) {
    long position = control.getPosition();
    AuditEvent event =
        switch (control.getKind()) {
          case SEEK_MOVE -> event("seek", logId).withOffset(position);
          case SEEK_REWIND -> event("rewind", logId).withOffset(position);
          case SEEK_SKIP -> event("skip", logId).withOffset(position);
          case COMMIT ->
              control.getSkipsTrimmed() ? event("skip", logId).withBefore(position) : null;
          case SEEK_PAUSE -> event("pause", logId);
          case SEEK_RESUME -> event("resume", logId);
          // A consumer removes its retention hold after each dead letter.
          case REMOVE, SEEK_REMOVE ->
              SubscriptionKind.of(control.getName()) == SubscriptionKind.HOLD
                  ? null
                  : event("remove", logId);
          default -> null;
        };
    return Optional.ofNullable(event).map(change -> change.withGroup(control.getName()));
  }
}
