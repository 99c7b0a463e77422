package io.raftlog.trials.jobs;

import java.util.Base64;
import java.util.Locale;
import java.util.SplittableRandom;

/**
 * The parameters of one workload, which runs on a new queue.
 *
 * @param kill the nodes that are killed when half of the jobs are completed
 * @param isRough whether jobs have priorities and delays, and workers fail or abandon some jobs
 */
record Scenario(int jobs, int payloadBytes, Kill kill, boolean isRough) {
  enum Kill {
    NONE,
    FOLLOWER,
    LEADER,
    ALL;

    String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** What happens to a job. */
  enum Fate {
    PLAIN,
    DELAYED,
    FAILS_ONCE,
    LOSES_ITS_WORKER,
    ALWAYS_FAILS
  }

  Fate fate(int number) {
    return switch (isRough ? number % 25 : 0) {
      case 1 -> Fate.DELAYED;
      case 2 -> Fate.FAILS_ONCE;
      case 3 -> Fate.LOSES_ITS_WORKER;
      case 4 -> Fate.ALWAYS_FAILS;
      default -> Fate.PLAIN;
    };
  }

  int priority(int number) {
    return isRough ? number % 3 : 0;
  }

  /** Returns the job's number, followed by pseudo-random text seeded with that number. */
  String payload(int number) {
    byte[] noise = new byte[payloadBytes];
    new SplittableRandom(number).nextBytes(noise);
    return (number + " " + Base64.getEncoder().encodeToString(noise)).substring(0, payloadBytes);
  }

  String payloadLabel() {
    return payloadBytes < 1024 ? payloadBytes + " B" : payloadBytes / 1024 + " KiB";
  }

  String label() {
    return String.format(Locale.ROOT, "%,d x %s", jobs, payloadLabel());
  }
}
