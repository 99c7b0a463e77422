package io.raftlog.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftlog.internal.shared.deadletters.DeadLetterGuard;
import io.raftlog.jdbc.ReplayRule.Failure;
import io.raftlog.jdbc.ReplayRule.Gap;
import io.raftlog.jdbc.ReplayRule.History;
import io.raftlog.jdbc.ReplayRule.Settlement;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The original is at offset 10 and its first copy at 20. Both belong to slice 0 of any count. */
class ReplayRuleTest {
  private static final DeadLetterGuard.Value ORIGINAL = null;
  private static final DeadLetterGuard.Value COPY = new DeadLetterGuard.Value(10, 1);
  private static final DeadLetterGuard.Value OTHER_COPY = new DeadLetterGuard.Value(10, 2);
  private static final Failure NO_ROW = null;
  private static final Failure FAILED = new Failure(10, null);
  private static final Failure SETTLED = new Failure(10, new Settlement(20, 1));
  private static final Gap INITIAL = gap(0, 0);

  static Stream<Arguments> neededRecords() {
    return Stream.of(
        arguments("an ordinary record", ORIGINAL, NO_ROW, at(10, INITIAL)),
        arguments("a retried original", ORIGINAL, FAILED, at(10, INITIAL)),
        arguments("an original whose copy was rewound", ORIGINAL, SETTLED, at(10, INITIAL)),
        arguments("the first copy", COPY, FAILED, at(30, INITIAL)),
        arguments("a deliberate second copy", COPY, SETTLED, at(30, INITIAL)),
        arguments("the first copy is in a gap", OTHER_COPY, SETTLED, at(30, INITIAL, gap(15, 25))),
        arguments("the original was not reached", COPY, NO_ROW, at(10, INITIAL)),
        arguments("the original begins a gap", COPY, NO_ROW, at(30, INITIAL, gap(10, 11))),
        arguments("the original predates the tables", COPY, NO_ROW, at(30, gap(0, 11))),
        arguments("the gaps were left behind", COPY, NO_ROW, at(30, gap(25, 26))),
        arguments("only another slice has gaps", COPY, NO_ROW, at(30, new Gap(2, 1, 0, 0, 0, 0))),
        arguments("only an old slice has gaps", COPY, NO_ROW, at(30, new Gap(2, 0, 3, 1, 0, 5))),
        arguments(
            "the original was left to its old slice",
            COPY,
            NO_ROW,
            at(30, INITIAL, new Gap(2, 0, 3, 0, 5, 15))),
        arguments(
            "only another slice has passed the original",
            COPY,
            NO_ROW,
            new History(List.of(row(2, 1, 30)), List.of(new Gap(2, 1, 0, 0, 0, 0)), Map.of())),
        arguments("a recorded copy was not reached", COPY, NO_ROW, atWithCopy(20)));
  }

  static Stream<Arguments> appliedRecords() {
    return Stream.of(
        arguments("the original was applied", COPY, NO_ROW, at(11, INITIAL)),
        arguments("another dead letter's copy was applied", OTHER_COPY, SETTLED, at(21, INITIAL)),
        arguments("a copy has overtaken the original", ORIGINAL, SETTLED, at(21, INITIAL)),
        arguments("the gaps surround the original", COPY, NO_ROW, at(30, gap(0, 10), gap(11, 20))),
        arguments(
            "the gap is of another old slice",
            COPY,
            NO_ROW,
            at(30, INITIAL, new Gap(2, 0, 3, 1, 5, 15))),
        arguments(
            "a slice of an earlier count has applied the original",
            COPY,
            NO_ROW,
            new History(
                List.of(row(2, 0, 30), row(3, 0, 15)),
                List.of(gap(0, 15), new Gap(3, 0, 0, 0, 0, 0)),
                Map.of())),
        arguments("the settled row was deleted", OTHER_COPY, NO_ROW, atWithCopy(21)),
        arguments("a retry has replaced the settled row", ORIGINAL, FAILED, atWithCopy(21)));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("neededRecords")
  void shouldApply(String name, DeadLetterGuard.Value guard, Failure failure, History history) {
    assertThat(ReplayRule.isNeeded(10, guard, failure, history, (offset, slices) -> 0)).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("appliedRecords")
  void shouldSkip(String name, DeadLetterGuard.Value guard, Failure failure, History history) {
    assertThat(ReplayRule.isNeeded(10, guard, failure, history, (offset, slices) -> 0)).isFalse();
  }

  private static History at(long next, Gap... gaps) {
    return new History(List.of(row(2, 0, next)), List.of(gaps), Map.of());
  }

  private static History atWithCopy(long next) {
    return new History(List.of(row(2, 0, next)), List.of(INITIAL, gap(10, 11)), Map.of(10L, 20L));
  }

  private static Positions.Row row(int slices, int slice, long next) {
    return new Positions.Row(slices, slice, next, Positions.NO_FAILURE, true);
  }

  private static Gap gap(long first, long next) {
    return new Gap(2, 0, 0, 0, first, next);
  }
}
