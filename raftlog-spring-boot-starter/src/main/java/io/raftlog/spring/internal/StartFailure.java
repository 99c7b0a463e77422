package io.raftlog.spring.internal;

import java.io.UncheckedIOException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.NoSuchSslBundleException;

/**
 * A mistake in the application's properties or listeners, which {@link StartFailureAnalyzer}
 * reports without a stack trace.
 */
public final class StartFailure extends IllegalStateException {
  private static final long serialVersionUID = 1;

  final String action;

  public StartFailure(String message, String action, @Nullable Throwable cause) {
    super(message, cause);
    this.action = action;
  }

  /**
   * Runs a startup step, and reports its failure as a mistake in the properties. The step must not
   * call application code, because the report hides the stack trace.
   */
  public static <T> T ofProperties(Supplier<T> step) {
    try {
      return step.get();
    } catch (IllegalArgumentException
        | IllegalStateException
        | UncheckedIOException
        | NoSuchSslBundleException e) {
      throw new StartFailure(
          String.valueOf(e.getMessage()), "Correct the properties under raftlog.", e);
    }
  }

  public static StartFailure ofListener(String name, String reason, @Nullable Throwable cause) {
    return new StartFailure(
        "@RaftLogListener " + name + ": " + reason, "Correct the listener.", cause);
  }
}
