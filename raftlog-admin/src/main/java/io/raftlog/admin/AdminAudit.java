package io.raftlog.admin;

import io.raftlog.Failure;
import io.raftlog.admin.internal.protocol.Appends;
import io.raftlog.admin.internal.protocol.Problem;
import io.raftlog.internal.shared.AuditEvent;
import io.raftlog.internal.shared.AuditEvent.Outcome;
import io.raftlog.internal.shared.AuditLog;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Records how one admin request ends in the {@link AuditLog}. Thread-safe. */
record AdminAudit(AuditLog audit, AuditEvent event) {
  /** Serves a request. */
  interface Work {
    void run() throws IOException;
  }

  void runAndRecord(AdminRequest request, Work work) throws IOException {
    if (!request.isChange()) {
      // A download can take hours, and hands out records from its first byte.
      audit.record(event, Outcome.STARTED, null);
    }
    try {
      work.run();
    } catch (IOException | RuntimeException | Error e) {
      if (request.result() == null) {
        recordFailure(request, e);
      }
      throw e;
    } finally {
      // The change has been made even if its response could not be sent.
      if (request.result() != null) {
        recordResult(request.result(), request.call().continuation());
      }
    }
    if (!request.isChange()) {
      audit.record(event, Outcome.DONE, null);
    }
  }

  private void recordFailure(AdminRequest request, Throwable thrown) {
    if (thrown instanceof RuntimeException rejected) {
      recordProblem(Problem.of(rejected));
    } else {
      audit.record(event, request.isChange() ? Outcome.UNKNOWN : Outcome.FAILED, thrown.toString());
    }
  }

  private void recordResult(Object result, @Nullable CompletableFuture<?> continuation) {
    if (result instanceof Appends.Outcome appends && appends.problem() != null) {
      recordProblem(appends.problem());
    } else if (continuation == null) {
      audit.record(event, Outcome.DONE, null);
    } else {
      if (!continuation.isDone()) {
        audit.record(event, Outcome.STARTED, null);
      }
      var unused =
          continuation.whenComplete(
              (done, thrown) -> {
                if (thrown == null) {
                  audit.record(event, Outcome.DONE, null);
                } else {
                  // A part of the change may have been made, or another member may complete it.
                  audit.record(event, Outcome.UNKNOWN, Failure.of(thrown).cause().getMessage());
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
    audit.record(event, outcome, problem.message());
  }
}
