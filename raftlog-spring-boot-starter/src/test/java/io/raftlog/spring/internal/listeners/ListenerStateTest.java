package io.raftlog.spring.internal.listeners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.raftlog.ConsumerStatus;
import io.raftlog.NodeId;
import io.raftlog.ProblemKind;
import io.raftlog.internal.support.ConsumerProblem;
import io.raftlog.spring.ListenerStatus.State;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class ListenerStateTest {
  static List<Arguments> problems() {
    return List.of(
        arguments(
            new ConsumerProblem(ProblemKind.NONE, "", OptionalLong.empty(), false), State.ACTIVE),
        arguments(ConsumerProblem.warning("the database may have been restored"), State.ACTIVE),
        arguments(ConsumerProblem.countChange("a member is too old"), State.ACTIVE),
        arguments(ConsumerProblem.examining(0), State.ACTIVE),
        arguments(ConsumerProblem.DELAY, State.ACTIVE),
        arguments(ConsumerProblem.at(7, "java.io.IOException"), State.RETRYING),
        arguments(ConsumerProblem.retryLater(7, "no database", true), State.RETRYING));
  }

  @ParameterizedTest
  @MethodSource("problems")
  void shouldReportRetryingOnlyIfARecordIsHeldUp(ConsumerProblem problem, State expected) {
    ConsumerStatus consumer =
        new ConsumerStatus(
            "s",
            new NodeId("n1"),
            ConsumerStatus.State.ACTIVE,
            List.of(0),
            0,
            0,
            0,
            problem.offset(),
            problem.text(),
            problem.kind(),
            List.of(),
            Optional.empty(),
            Optional.empty());

    assertThat(ListenerLoop.Activity.stateOf(consumer)).isEqualTo(expected);
  }
}
