package io.raftlog.simulation.mutants;

import java.util.List;
import java.util.stream.Stream;

/** Bugs in a decider's attempts, refusals, timeouts and snapshots. */
public final class DeciderMutants {
  private static final String LOOP = "events/DecisionLoop.java";
  private static final String REFUSED_RETRY = "the retry of a stored request is refused";

  public static final List<Mutant> ALL =
      Stream.of(
              Mutant.of(
                  "a decider reports a conflict as a success",
                  "an acknowledged request is missing",
                  LOOP,
                  "if (!outcome.isAppended()) {",
                  "if (false) {"),
              Mutant.of(
                  "a decider reads a key's version after its state",
                  "a decision is stored although its state has changed",
                  LOOP,
                  "versions.put(history.key(), history.version());",
                  "versions.put(history.key(), deadline.awaitRead(log.readLatest(history.key(), history.version())).version());"),
              Mutant.of(
                  "a decider does not try its events",
                  "an event that cannot be applied locks its key",
                  LOOP,
                  "tryEvents(checked, histories);",
                  "if (false) tryEvents(checked, histories);"),
              Mutant.of(
                  "a decision without events skips the lookup of its id",
                  REFUSED_RETRY,
                  LOOP,
                  "findStored();\n    return stored.isEmpty()",
                  "Optional.empty(); return stored.isEmpty()"),
              Mutant.of(
                  "a decision that throws skips the lookup of its id",
                  REFUSED_RETRY,
                  LOOP,
                  "findStored();\n      if (stored.isEmpty()",
                  "Optional.empty(); if (stored.isEmpty()"),
              Mutant.of(
                  "a refusal does not check that its keys are unchanged",
                  "a refusal is based on states that never existed together",
                  LOOP,
                  "if (versions.size() == 1) {",
                  "if (true) {"),
              Mutant.of(
                  "a retry with other events counts as a reused id",
                  "events cannot contain the current time",
                  LOOP,
                  "return Optional.of(findStored().orElseThrow(() -> e));",
                  "throw e;"),
              Mutant.of(
                  "a retry returns its own events",
                  "the caller acts on events that are not stored",
                  LOOP,
                  "findStored().orElseThrow(() -> e)",
                  "findStored().map(stored -> events).orElseThrow(() -> e)"),
              Mutant.of(
                  "a reused id returns the other request's event",
                  "a request that is not stored succeeds",
                  LOOP,
                  ".orElseThrow(() -> new SequenceReusedException(request.id(), endOffset - 1))",
                  ".orElse(1)"),
              Mutant.of(
                  "an append that times out is reported as not stored",
                  "the caller pays again under a new id",
                  LOOP,
                  "deadline.awaitAppend(append, request.id())",
                  "deadline.awaitRead(append)"),
              Mutant.of(
                  "a snapshot's last event is applied again",
                  "a decision sees a wrong state",
                  "events/KeyHistory.java",
                  "events.subList(1, events.size())",
                  "events"))
          .map(Mutant::andRunsDeciders)
          .toList();

  private DeciderMutants() {}
}
