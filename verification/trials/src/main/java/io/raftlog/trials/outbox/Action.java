package io.raftlog.trials.outbox;

import java.util.ArrayList;
import java.util.List;

/** A disruption that {@link OutboxTrial} applies to the running processes. */
enum Action {
  /** The producer's process is killed and started again. */
  KILL_PRODUCER,
  /** The consumer's process is killed and started again. */
  KILL_CONSUMER,
  /** A consumer is started on another node and the old consumer hands over. */
  MOVE_CONSUMER;

  /**
   * Plans a number of kills, of the producer and the consumer in turn, and one move of the consumer
   * in the middle.
   */
  static List<Action> plan(int kills) {
    List<Action> plan = new ArrayList<>();
    for (int kill = 0; kill < kills; kill++) {
      plan.add(kill % 2 == 0 ? KILL_PRODUCER : KILL_CONSUMER);
    }
    plan.add((kills + 1) / 2, MOVE_CONSUMER);
    return plan;
  }
}
