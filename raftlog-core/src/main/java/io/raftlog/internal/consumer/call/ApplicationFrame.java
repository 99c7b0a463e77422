package io.raftlog.internal.consumer.call;

import io.raftlog.internal.shared.Causes;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds where the application's own code failed. Unlike a message, a stack frame has no payload.
 */
public final class ApplicationFrame {
  private static final int MAX_CHARS = 200;

  /** The classes through which a handler is called. */
  private static final Pattern CALLERS =
      Pattern.compile(
          "(java|jdk|sun|kotlin|org\\.springframework|io\\.micrometer|io\\.opentelemetry)\\..*"
              + "|io\\.raftlog\\.((\\w+\\.)?internal\\..*|jdbc\\..*|(ConsumeHandler|RaftLog)(\\$.*)?)");

  private ApplicationFrame() {}

  /**
   * Returns the first frame of the innermost cause that belongs to the application. The handler is
   * the outermost frame that is not a known caller, and the application's classes share the start
   * of its package, such as {@code com.example}. That skips the libraries that the handler has
   * called.
   */
  public static Optional<String> of(Throwable thrown) {
    List<List<StackTraceElement>> traces =
        Causes.of(thrown)
            .map(ApplicationFrame::candidates)
            .filter(trace -> !trace.isEmpty())
            .toList();
    if (traces.isEmpty()) {
      return Optional.empty();
    }
    // An exception from another thread has no handler frame, so use the frame that created it.
    boolean hasHandler =
        frames(thrown).anyMatch(frame -> frame.getClassName().startsWith("io.raftlog.internal."));
    List<String> domain = domainOf(traces.get(0).get(hasHandler ? traces.get(0).size() - 1 : 0));
    return traces.stream()
        .flatMap(trace -> trace.stream().filter(frame -> domainOf(frame).equals(domain)).limit(1))
        .reduce((outer, inner) -> inner)
        .map(ApplicationFrame::describe);
  }

  private static List<StackTraceElement> candidates(Throwable thrown) {
    return frames(thrown)
        .filter(frame -> !CALLERS.matcher(frame.getClassName()).matches())
        .toList();
  }

  private static Stream<StackTraceElement> frames(Throwable thrown) {
    // A mocked exception returns null.
    return Stream.<StackTraceElement[]>ofNullable(thrown.getStackTrace()).flatMap(Stream::of);
  }

  private static List<String> domainOf(StackTraceElement frame) {
    List<String> parts = List.of(frame.getClassName().split("\\.", -1));
    return parts.subList(0, Math.min(2, parts.size() - 1));
  }

  private static String describe(StackTraceElement frame) {
    // The copy omits the names of the class loader and the module.
    String text =
        new StackTraceElement(
                frame.getClassName(),
                frame.getMethodName(),
                frame.getFileName(),
                frame.getLineNumber())
            .toString();
    return text.substring(Math.max(0, text.length() - MAX_CHARS));
  }
}
