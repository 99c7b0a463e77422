package io.raftlog.testkit.internal;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds leaked threads: remembers which threads exist, and later lists the new ones. */
public final class ThreadCensus {
  private final Set<Thread> known;

  private ThreadCensus(Set<Thread> known) {
    this.known = known;
  }

  public static ThreadCensus take() {
    return new ThreadCensus(new HashSet<>(Thread.getAllStackTraces().keySet()));
  }

  /**
   * The threads that run now and did not exist at the time of {@link #take}, except those that the
   * JVM shares.
   */
  public List<Thread> newcomers(Predicate<Thread> belongsToTheJvm) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(thread -> !known.contains(thread))
        .filter(thread -> thread != Thread.currentThread())
        .filter(thread -> !isOfTheJvm(thread) && !belongsToTheJvm.test(thread))
        .toList();
  }

  private static boolean isOfTheJvm(Thread thread) {
    ThreadGroup group = thread.getThreadGroup();
    // A thread without a group has ended.
    return group == null
        || group.getParent() == null
        || group.getName().equals("InnocuousThreadGroup")
        || thread.getName().startsWith("ForkJoinPool.commonPool")
        || thread.getName().startsWith("junit-");
  }
}
