package io.raftlog.internal.shared;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The contents of a file that an operator may replace at any time, such as a token or the access
 * rules. If a changed file is unreadable or invalid, the previous contents stay in effect.
 * Thread-safe.
 *
 * @param <T> the parsed contents, whose {@code equals} tells whether the file has changed
 */
public final class ReloadedFile<T> implements Supplier<T> {
  private static final Logger LOG = LoggerFactory.getLogger(ReloadedFile.class);

  private final String name;
  private final Path file;
  private final Function<Path, T> reader;
  private final Consumer<T> onLoad;
  private final RateLimit reloads = new RateLimit(TimeUnit.SECONDS.toNanos(1));
  private final RateLimit errors = RateLimit.forWarnings();
  private final ReentrantLock reloading = new ReentrantLock();
  private volatile T contents;

  /** Why the last reload has failed, or null. Guarded by the lock. */
  private @Nullable String problem;

  /**
   * Reads the file, and throws whatever {@code reader} throws.
   *
   * @param name what the file contains, for log lines
   * @param reader throws {@link IllegalArgumentException} or {@link UncheckedIOException}, whose
   *     message is logged and so must not contain a secret
   */
  public ReloadedFile(String name, Path file, Function<Path, T> reader) {
    this(name, file, reader, loaded -> {});
  }

  /** Reads the file. {@code onLoad} receives the first contents, and the result of each change. */
  public ReloadedFile(String name, Path file, Function<Path, T> reader, Consumer<T> onLoad) {
    this.name = name;
    this.file = file;
    this.reader = reader;
    this.onLoad = onLoad;
    this.contents = reader.apply(file);
    onLoad.accept(contents);
  }

  /**
   * Returns the contents as of one second ago or later. Blocks while any thread reads the file,
   * because the previous contents may be arbitrarily old, and could admit a revoked token.
   */
  @Override
  public T get() {
    long calledNanos = System.nanoTime();
    reloading.lock();
    try {
      if (reloads.isDue(calledNanos)) {
        reload(calledNanos);
      }
      return contents;
    } finally {
      reloading.unlock();
    }
  }

  /** Returns the contents that were loaded last. Never blocks. */
  public T lastLoaded() {
    return contents;
  }

  private void reload(long nowNanos) {
    try {
      T found = reader.apply(file);
      problem = null;
      if (!found.equals(contents)) {
        contents = found;
        LOG.info("file={} reloaded the {}", file, name);
        onLoad.accept(found);
      }
    } catch (IllegalArgumentException | UncheckedIOException e) {
      boolean isNew = !Objects.equals(problem, e.getMessage());
      problem = e.getMessage();
      if (errors.isDue(nowNanos) || isNew) {
        LOG.error(
            "file={} cannot reload the {}, so the previous contents stay in effect: {}",
            file,
            name,
            e.getMessage());
      }
    }
  }
}
