package io.raftlog.admin;

import io.raftlog.Failure;
import io.raftlog.RaftLogException;
import io.raftlog.admin.internal.protocol.Appends;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.internal.shared.AuditEvent;
import io.raftlog.internal.shared.AuditEvent.Outcome;
import io.raftlog.internal.shared.AuditLog;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Records how one admin request ends in the {@link AuditLog}. Used by the request's thread, and
 * then by the thread that completes a continuing change.
 */
record AdminAudit(AuditLog audit, AuditEvent event, AdminRequest request) {
  /** Serves a request. */
  interface Work {
    void run() throws IOException;
  }

  void runAndRecord(Work work) throws IOException {
    if (request.isChange()) {
      runChange(work);
      return;
    }
    // A download can take hours, and hands out records from its first byte.
    log(Outcome.STARTED, null);
    try {
      work.run();
    } catch (IOException | RuntimeException | Error e) {
      log(Outcome.FAILED, e.getMessage());
      throw e;
    }
    log(Outcome.DONE, null);
  }

  /** Records the outcome before the response is sent, which may fail after the change was made. */
  private void runChange(Work work) throws IOException {
    AtomicBoolean isRecorded = new AtomicBoolean();
    request.onResult(
        result -> {
          isRecorded.set(true);
          recordResult(result, request.call().continuation());
        });
    try {
      work.run();
    } catch (IOException | RuntimeException | Error e) {
      if (!isRecorded.get()) {
        recordProblem(
            e instanceof RuntimeException rejected
                ? Problem.of(rejected)
                : new Problem(Problem.Kind.OUTCOME_UNKNOWN, e.toString()));
      }
      throw e;
    }
  }

  private void recordResult(Object result, @Nullable CompletableFuture<?> continuation) {
    if (result instanceof Appends.Outcome appends && appends.problem() != null) {
      recordProblem(appends.problem());
    } else if (continuation == null) {
      log(Outcome.DONE, null);
    } else {
      if (!continuation.isDone()) {
        log(Outcome.STARTED, null);
      }
      var unused =
          continuation.whenComplete(
              (done, thrown) -> {
                Throwable cause = thrown == null ? null : Failure.of(thrown).cause();
                if (cause == null) {
                  log(Outcome.DONE, null);
                } else {
                  // The change may still happen after any RaftLogException; see Members.
                  log(
                      cause instanceof RaftLogException ? Outcome.UNKNOWN : Outcome.FAILED,
                      cause.getMessage());
                }
              });
    }
  }

  private void recordProblem(Problem problem) {
    Outcome outcome =
        switch (problem.error()) {
          case OUTCOME_UNKNOWN, INTERNAL -> Outcome.UNKNOWN;
          default -> Outcome.FAILED;
        };
    log(outcome, problem.message());
  }

  private void log(Outcome outcome, @Nullable String reason) {
    audit.record(event.withQuery(request.call().usedQuery()), outcome, reason);
  }
}
