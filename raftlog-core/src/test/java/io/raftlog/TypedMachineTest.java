package io.raftlog;

import static io.raftlog.MachineCluster.thrown;
import static io.raftlog.MachineCluster.until;
import static io.raftlog.TestCluster.LOG;
import static io.raftlog.TestCluster.bytes;
import static io.raftlog.TestCluster.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.memory.StateMachineCheck;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.assertj.core.util.Throwables;
import org.junit.jupiter.api.Test;

class TypedMachineTest {
  private static final Codec<Long> NUMBERS = Codec.TEXT.map(Long::valueOf, Object::toString);

  /** The codec of an older release, which writes negative numbers but cannot read them. */
  private static final Codec<Long> DIGITS =
      Codec.TEXT.map(Long::parseUnsignedLong, Object::toString);

  static final class Sum extends TypedStateMachine<Long, Long> {
    long sum;

    Sum() {
      this(NUMBERS, NUMBERS);
    }

    Sum(Codec<Long> commands, Codec<Long> answers) {
      super(commands, answers);
    }

    @Override
    protected Long apply(Long command, LogRecord record) {
      sum += command;
      return sum;
    }

    @Override
    public void save(DataOutputStream out) throws IOException {
      out.writeLong(sum);
    }

    @Override
    public void load(DataInputStream in) throws IOException {
      sum = in.readLong();
    }
  }

  @Test
  void shouldTreatObjectsAndBytesAsTheSameCommands() {
    try (TestCluster cluster = TestCluster.started(1)) {
      var sum = start(cluster, "n1", NUMBERS, NUMBERS);

      TypedAnswer<Long> first = get(sum.submit("r", 2L));

      assertThat(get(sum.submit(3L)).value()).isEqualTo(5);
      assertThat(get(sum.submitUntilAnswered(4L)).value()).isEqualTo(9);
      assertThat(get(sum.submit("r", 2L))).isEqualTo(first);
      assertThat(get(sum.machine().submit("r", bytes("2"))))
          .isEqualTo(new Answer(first.offset(), bytes("2")));
      assertThat(thrown(sum.submit("r", 3L))).isInstanceOf(SequenceReusedException.class);
      assertThat(List.of(sum.machine()).indexOf(sum.machine())).isZero();
      sum.close();
      assertThat(thrown(sum.submit(1L))).isInstanceOf(NodeClosedException.class);
    }
  }

  @Test
  void shouldRejectABadCommandBeforeItIsAppended() {
    try (TestCluster cluster = TestCluster.started(1)) {
      var sum = start(cluster, "n1", DIGITS, NUMBERS);

      assertRefused(() -> sum.submit(null), "cannot be encoded", "it is null");
      assertRefused(() -> sum.submit(-1L), "cannot be decoded");
      assertRefused(() -> sum.submit("r", -1L), "cannot be decoded");
      assertRefused(() -> sum.submitUntilAnswered(-1L), "cannot be decoded");
      assertRefused(() -> sum.machine().submitUntilAnswered(bytes("two")), "cannot be decoded");
      assertRefused(
          () -> sum.machine().submit(bytes("two")), "cannot be decoded", "NumberFormatException");
      assertRefused(() -> sum.machine().submit("r", new byte[] {-1}), "MalformedInput");
      assertRefused(() -> sum.machine().submit("", bytes("1")), "id");

      assertThat(get(sum.submit("r", 1L)).value()).isOne();
      assertThat(cluster.readAll("n1")).hasSize(1);
    }
  }

  @Test
  void shouldRejectACommandHoweverTheCodecFails() {
    try (TestCluster cluster = TestCluster.started(1)) {
      Codec<Long> broken =
          Codec.of(
              number -> {
                if (number == 0) {
                  throw new IOException("no zero");
                }
                return number == 1 ? null : new byte[number.intValue()];
              },
              bytes -> bytes.length == 2 ? null : bottomless(0));
      var sum = start(cluster, "n1", broken, NUMBERS);

      assertRefused(() -> sum.submit(0L), "cannot be encoded", "IOException");
      assertRefused(() -> sum.submit(1L), "cannot be encoded", "returned null");
      assertRefused(() -> sum.submit(2L), "cannot be decoded", "returned null");
      assertRefused(() -> sum.submit(3L), "cannot be decoded", "StackOverflowError");
    }
  }

  private static long bottomless(long depth) {
    return depth < 0 ? 0 : bottomless(depth + 1) + 1;
  }

  @Test
  void shouldStopOnlyTheNodeThatCannotDecodeARecordUntilItIsUpdated() {
    try (TestCluster cluster = TestCluster.started(3)) {
      var updated = start(cluster, "n1", NUMBERS, NUMBERS);
      var old = start(cluster, "n2", DIGITS, NUMBERS);

      long offset = get(updated.submit(-1L)).offset();
      until(() -> old.machine().status().phase() == StateStatus.Phase.STOPPED);

      assertThat(old.machine().status().nextOffset()).isEqualTo(offset);
      assertThat(thrown(old.submit(1L)))
          .isInstanceOf(StateMachineStoppedException.class)
          .hasMessageContainingAll("cannot decode", "run a release that knows it")
          .satisfies(
              stop -> assertThat(Throwables.getStackTrace(stop)).doesNotContain("minus sign"));
      old.close();
      assertThat(get(start(cluster, "n2", NUMBERS, NUMBERS).submit(3L)).value()).isEqualTo(2);
    }
  }

  @Test
  void shouldFailOnlyTheFutureWhoseAnswerCannotBeDecoded() {
    try (TestCluster cluster = TestCluster.started(1)) {
      var sum = start(cluster, "n1", NUMBERS, DIGITS);

      Failure failure = Failure.of(thrown(sum.submit(-1L)));

      assertThat(failure.cause())
          .isInstanceOf(UnreadableAnswerException.class)
          .hasMessageContaining("cannot be decoded");
      assertThat(Throwables.getStackTrace(failure.cause())).doesNotContain("minus sign");
      assertThat(failure.effect()).isEqualTo(Failure.Effect.CERTAIN);
      assertThat(get(sum.submit(3L)).value()).isEqualTo(2);
    }
  }

  @Test
  void shouldCheckObjectsThroughBothCodecs() {
    Codec<Long> mute = Codec.of(number -> null, NUMBERS::decode);

    assertThat(check(NUMBERS, NUMBERS)).containsExactly(1L, -1L);
    assertThatThrownBy(() -> check(mute, NUMBERS)).hasMessageContaining("1 cannot be encoded");
    assertThatThrownBy(() -> check(DIGITS, NUMBERS))
        .hasMessageContainingAll("command 1", "cannot decode the command");
    assertThatThrownBy(() -> check(NUMBERS, mute)).hasMessageContaining("answer cannot be encoded");
    assertThatThrownBy(() -> check(NUMBERS, DIGITS))
        .hasMessageContaining("answer to command 1 cannot be decoded");
  }

  @Test
  void shouldEncodeTextLosslesslyOrFail() throws IOException {
    for (String text : List.of("", "a", "İyi çay 🍵")) {
      assertThat(Codec.TEXT.encode(text)).isEqualTo(bytes(text));
      assertThat(Codec.TEXT.decode(bytes(text))).isEqualTo(text);
    }
    assertThatThrownBy(() -> Codec.TEXT.encode("\ud800")).isInstanceOf(IOException.class);
  }

  private static List<Long> check(Codec<Long> commands, Codec<Long> answers) {
    return StateMachineCheck.ofTyped(() -> new Sum(commands, answers))
        .command(1L)
        .command(-2L)
        .run();
  }

  private static TypedReplicated<Sum, Long, Long> start(
      TestCluster cluster, String id, Codec<Long> commands, Codec<Long> answers) {
    return cluster.node(id).replicatedTyped(LOG, () -> new Sum(commands, answers));
  }

  private static void assertRefused(ThrowingCallable call, String... parts) {
    assertThatIllegalArgumentException()
        .isThrownBy(call)
        .withMessageContainingAll(parts)
        .satisfies(
            refusal ->
                assertThat(Throwables.getStackTrace(refusal))
                    .doesNotContain("\"two\"", "minus sign", "no zero"))
        .matches(refusal -> Failure.of(refusal).effect() == Failure.Effect.NONE);
  }
}
