package io.raftlog.internal.shared;

import io.raftlog.ConsumeOptions;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/** The parts of {@link ConsumeOptions} that only raftlog's modules use. Thread-safe. */
public final class HiddenOptions {
  private static final AtomicReference<Access> ACCESS = new AtomicReference<>();

  /** Reaches the private state of the options, for the static methods with the same names. */
  public interface Access {
    ConsumeOptions withStore(ConsumeOptions options, ExternalStore store);

    Optional<ExternalStore> store(ConsumeOptions options);

    int threadsOr(ConsumeOptions options, int defaultThreads);
  }

  private HiddenOptions() {}

  /** Called when the class {@link ConsumeOptions} is initialized. */
  public static void register(Access access) {
    ACCESS.set(access);
  }

  /** Returns options that declare the database in which the handler stores its offsets. */
  public static ConsumeOptions withStore(ConsumeOptions options, ExternalStore store) {
    return access().withStore(options, store);
  }

  /** Returns the database in which the handler stores its offsets, if there is one. */
  public static Optional<ExternalStore> store(ConsumeOptions options) {
    return access().store(options);
  }

  /** Returns the thread count, or a module's own default if the application has set no count. */
  public static int threadsOr(ConsumeOptions options, int defaultThreads) {
    return access().threadsOr(options, defaultThreads);
  }

  private static Access access() {
    return Objects.requireNonNull(ACCESS.get());
  }
}
