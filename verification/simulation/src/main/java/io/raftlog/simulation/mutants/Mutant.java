package io.raftlog.simulation.mutants;

import java.util.ArrayList;
import java.util.List;

/**
 * A deliberately broken build: some lines of the production code are replaced.
 *
 * @param name what is broken
 * @param bug the bug of another system that this mutant repeats, or that has the same effect
 * @param slow whether the simulator needs many seeds to find it
 * @param run the class of {@code io.raftlog.simulation} whose runs find it, or for a {@linkplain
 *     PlantedRaces planted race} the thread test
 * @param edits the replaced lines
 */
public record Mutant(String name, String bug, boolean slow, String run, List<Edit> edits) {
  /**
   * One replacement.
   *
   * @param file the source file, relative to io/raftlog/internal
   * @param original the text to replace, which must occur exactly once
   * @param replacement the text that replaces it
   */
  public record Edit(String file, String original, String replacement) {}

  static Mutant of(String name, String bug, String file, String original, String replacement) {
    return new Mutant(
        name, bug, false, "FixedMembersTrial", List.of(new Edit(file, original, replacement)));
  }

  Mutant and(String file, String original, String replacement) {
    List<Edit> more = new ArrayList<>(edits);
    more.add(new Edit(file, original, replacement));
    return new Mutant(name, bug, slow, run, List.copyOf(more));
  }

  /**
   * Returns this mutant marked as slow: to find it takes more seeds than a normal build has time
   * for.
   */
  Mutant andIsSlow() {
    return new Mutant(name, bug, true, run, edits);
  }

  /**
   * Returns this mutant for {@code ForgettingTrial}, as it has an effect only where producers
   * expire or are evicted.
   */
  Mutant andForgets() {
    return new Mutant(name, bug, slow, "ForgettingTrial", edits);
  }

  /**
   * Returns this mutant for {@code RestoredDiskTrial}, as it has an effect only where disks are
   * replaced by older snapshots.
   */
  Mutant andRestores() {
    return new Mutant(name, bug, slow, "RestoredDiskTrial", edits);
  }

  /** Returns this mutant for {@code BootstrapTrial}, which swaps disks during a bootstrap. */
  Mutant andSwapsDisks() {
    return new Mutant(name, bug, slow, "BootstrapTrial", edits);
  }

  /** Returns this mutant for {@code OlderCopyTrial}, in which older copies vote. */
  Mutant andElectsWithCopies() {
    return new Mutant(name, bug, slow, "OlderCopyTrial", edits);
  }

  /** Returns this mutant for {@code TwoHistoriesTrial}, the only run with two histories. */
  Mutant andForksTheLog() {
    return new Mutant(name, bug, slow, "TwoHistoriesTrial", edits);
  }

  /** Returns this mutant for {@code MachineTrial}, which injects faults into state machines. */
  Mutant andRunsMachines() {
    return new Mutant(name, bug, slow, "MachineTrial", edits);
  }

  /**
   * Returns this mutant for {@code Simulation}, the only run that checks each step of a membership
   * change.
   */
  Mutant andChangesMembers() {
    return new Mutant(name, bug, slow, "Simulation", edits);
  }

  /**
   * Returns this mutant for {@code OperationsTrial}, which runs whole nodes while an operator
   * changes the cluster.
   */
  Mutant andRunsAgents() {
    return new Mutant(name, bug, slow, "OperationsTrial", edits);
  }

  /** Returns this mutant for {@code QueueTrial}, which creates groups on logs that are trimmed. */
  Mutant andRunsQueues() {
    return new Mutant(name, bug, slow, "QueueTrial", edits);
  }

  /** Returns this mutant for {@code DeadLetterTrial}, which trims a dead-letter log. */
  Mutant andTrimsDeadLetters() {
    return new Mutant(name, bug, slow, "DeadLetterTrial", edits);
  }

  /** Returns this mutant for {@code PipelineTrial}, whose handlers write to other logs. */
  Mutant andRunsPipelines() {
    return new Mutant(name, bug, slow, "PipelineTrial", edits);
  }

  /** Returns this mutant for {@code ProgressTrial}, which keeps a partial fault in place. */
  Mutant andChecksProgress() {
    return new Mutant(name, bug, slow, "ProgressTrial", edits);
  }

  /** Returns this mutant for {@code ClientTrial}, the only run with the client protocol. */
  Mutant andRunsClients() {
    return new Mutant(name, bug, slow, "ClientTrial", edits);
  }

  /** Returns this mutant for {@code TableTrial}, the only run with raftlog-table. */
  Mutant andRunsTables() {
    return new Mutant(name, bug, slow, "TableTrial", edits);
  }

  /**
   * Returns this mutant for {@code EventsTrial}, which checks key indexes and conditional appends.
   */
  Mutant andRunsEvents() {
    return new Mutant(name, bug, slow, "EventsTrial", edits);
  }

  /** Returns this mutant for {@code DeciderTrial}, the only run with deciders. */
  Mutant andRunsDeciders() {
    return new Mutant(name, bug, slow, "DeciderTrial", edits);
  }

  /** Returns this mutant for {@code ReadinessTrial}, which probes members during lasting faults. */
  Mutant andProbesReadiness() {
    return new Mutant(name, bug, slow, "ReadinessTrial", edits);
  }

  /** Returns this mutant for {@code RecoveryTrial}, whose load continues after an outage. */
  Mutant andRecoversUnderLoad() {
    return new Mutant(name, bug, slow, "RecoveryTrial", edits);
  }

  /** Returns this mutant for {@code ShutdownTrial}, whose members wait for a majority. */
  Mutant andClosesMembers() {
    return new Mutant(name, bug, slow, "ShutdownTrial", edits);
  }

  /** Returns this mutant for {@code ReleaseTrial}, whose members declare different logs. */
  Mutant andChangesBuilders() {
    return new Mutant(name, bug, slow, "ReleaseTrial", edits);
  }

  @Override
  public String toString() {
    return name;
  }
}
