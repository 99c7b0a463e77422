package io.raftlog.benchmarks.load;

/** A way to keep appends in flight. */
public enum Load {
  /** One thread takes a permit of a semaphore for each append, as an application would. */
  PERMIT("one permit an append"),
  /** One thread takes all free permits at once. */
  BULK("permits drained in bulk"),
  /** Each append in flight has its own thread, which blocks until the append completes. */
  THREADS("threads that wait");

  private final String title;

  Load(String title) {
    this.title = title;
  }

  public String title() {
    return title;
  }
}
