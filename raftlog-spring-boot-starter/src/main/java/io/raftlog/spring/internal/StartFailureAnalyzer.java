package io.raftlog.spring.internal;

import io.raftlog.NodeStartException;
import io.raftlog.internal.shared.Causes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;

/**
 * Reports a failed startup with its cause and the action to take. Spring Boot then logs the stack
 * trace only at DEBUG.
 */
public final class StartFailureAnalyzer implements FailureAnalyzer {
  @Override
  public @Nullable FailureAnalysis analyze(Throwable failure) {
    for (Throwable cause : Causes.of(failure).toList()) {
      if (cause instanceof SupportedBoot.TooOldException) {
        return new FailureAnalysis(describe(cause), "Upgrade Spring Boot.", cause);
      }
      if (cause instanceof StartFailure mistake) {
        return new FailureAnalysis(describe(mistake), mistake.action, mistake);
      }
      if (cause instanceof NodeStartException rejection
          && rejection.reason() != NodeStartException.Reason.OTHER) {
        return new FailureAnalysis(describe(rejection), action(rejection.reason()), rejection);
      }
    }
    return null;
  }

  /**
   * Joins the messages of an exception and its causes, leaving out any message that an earlier one
   * already contains.
   */
  private static String describe(Throwable failure) {
    List<String> lines = new ArrayList<>();
    for (Throwable cause : Causes.of(failure).toList()) {
      String message = cause.getMessage();
      if (message != null && lines.stream().noneMatch(line -> line.contains(message))) {
        lines.add(lines.isEmpty() ? message : "Caused by: " + cause);
      }
    }
    return String.join(System.lineSeparator(), lines);
  }

  private static String action(NodeStartException.Reason reason) {
    return switch (reason) {
      case BAD_ADDRESS, MEMBERS_DIFFER -> "Check raftlog.members.";
      case ADDRESS_IN_USE ->
          "Check raftlog.id, raftlog.members and raftlog.transport.bind-address, or stop the process that is using the address. In a test, set raftlog.in-memory=true.";
      case TLS_REQUIRED ->
          "Set raftlog.tls.bundle to enable TLS. If only the members can reach the port, you can set raftlog.transport.without-tls=true instead.";
      case DIRECTORY_LOCKED ->
          "Stop the other process, or check raftlog.id and raftlog.data. Run a one-off job as a client: set raftlog.servers in place of raftlog.id, with spring.main.keep-alive=false and raftlog.listener.auto-startup=false. In a test, set raftlog.in-memory=true.";
      case WRONG_NODE -> "Check raftlog.id and raftlog.data.";
      case WRONG_CLUSTER ->
          "Check raftlog.data and raftlog.cluster, which defaults to spring.application.name.";
      case DIRECTORY_UNUSABLE -> "Check raftlog.data.";
      case COPIED_DIRECTORY, NEWER_FORMAT, CORRUPTED, OTHER ->
          "Follow the description above. It refers to the directory in raftlog.data.";
    };
  }
}
