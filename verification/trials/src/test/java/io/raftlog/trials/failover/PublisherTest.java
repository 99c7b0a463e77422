package io.raftlog.trials.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.BackpressureException;
import io.raftlog.LogFailedException;
import io.raftlog.NoLeaderException;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogException;
import io.raftlog.SequenceGapException;
import io.raftlog.SequenceReusedException;
import io.raftlog.UnknownProducerException;
import io.raftlog.harness.audit.RecordSource;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PublisherTest {
  private static final int COUNT = 20;
  private static final int WINDOW = 4;

  private final FakeLog first = new FakeLog();
  private final FakeLog second = new FakeLog();
  private final List<Long> acknowledged = new ArrayList<>();

  @Test
  void shouldPublishEverythingOnceAndInOrder() throws InterruptedException {
    publish(0);
    assertThat(first.appended).containsExactlyElementsOf(upTo(COUNT));
    assertThat(first.calls).isEqualTo(COUNT);
    assertThat(acknowledged).containsExactlyElementsOf(upTo(COUNT));
  }

  @Test
  void shouldResumeAtTheGivenSequence() throws InterruptedException {
    first.appended.addAll(upTo(12));
    publish(10);
    assertThat(first.appended).containsExactlyElementsOf(upTo(COUNT));
    assertThat(acknowledged)
        .containsExactlyElementsOf(LongStream.range(10, COUNT).boxed().toList());
  }

  @Test
  void shouldRetryOnTheSameNodeAfterBackpressure() throws InterruptedException {
    first.failures.add(new BackpressureException("full"));
    // The appends pipelined behind the failed append are rejected too. These rejections must not
    // stop the publisher.
    first.failures.add(new UnknownProducerException("p", 1));
    first.failures.add(new UnknownProducerException("p", 2));
    first.failures.add(new SequenceGapException("p", 3, 1, 0));
    publish(0);
    assertThat(first.appended).containsExactlyElementsOf(upTo(COUNT));
    assertThat(second.calls).isZero();
    assertThat(acknowledged).containsExactlyElementsOf(upTo(COUNT));
  }

  static List<RaftLogException> failuresOfANode() {
    return List.of(
        new NoLeaderException("none"),
        new AppendOutcomeUnknownException("unknown"),
        new NodeClosedException("closed"),
        new LogFailedException(RaftLogException.Fate.UNKNOWN, "disk", null));
  }

  @ParameterizedTest
  @MethodSource("failuresOfANode")
  void shouldFailOverWhenTheNodeFails(RaftLogException failure) throws InterruptedException {
    first.failures.add(failure);
    publish(0);
    assertThat(second.appended).containsExactlyElementsOf(upTo(COUNT));
    assertThat(acknowledged).containsExactlyElementsOf(upTo(COUNT));
  }

  static List<RaftLogException> failuresForGood() {
    return List.of(
        new SequenceReusedException("p", 0, 0),
        new SequenceGapException("p", 0, 1, 7),
        new UnknownProducerException("p", 0));
  }

  @ParameterizedTest
  @MethodSource("failuresForGood")
  void shouldThrowOnANonRetriableFailure(RaftLogException failure) {
    first.failures.add(failure);
    assertThatThrownBy(() -> publish(0)).isSameAs(failure);
    assertThat(acknowledged).isEmpty();
  }

  private void publish(long firstSequence) throws InterruptedException {
    RecordSource source =
        new RecordSource() {
          @Override
          public long count() {
            return COUNT;
          }

          @Override
          public byte[] payload(long sequence) {
            return new byte[] {(byte) sequence};
          }
        };
    NodeChoice nodes = new NodeChoice(List.of(first::asLog, second::asLog), 0, node -> false);
    new Publisher("p", source, firstSequence, nodes, WINDOW, it -> acknowledged.add(it.sequence()))
        .run();
  }

  private static List<Long> upTo(long end) {
    return LongStream.range(0, end).boxed().toList();
  }
}
