package io.raftlog.internal.remote.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.SequenceReusedException;
import io.raftlog.internal.remote.proto.Fault;
import org.junit.jupiter.api.Test;

class FaultsTest {
  private final Fault.Builder reused = Faults.encode(new SequenceReusedException("p", 7, 3));

  @Test
  void shouldSendAReusedSequenceAsAField() {
    Fault fault = reused.clearMessage().build();

    assertThat(fault.toByteArray()).asHexString().isEqualTo("080A20064007");
    assertThat(decodedSequence(fault)).isEqualTo(7);
  }

  @Test
  void shouldKeepTheSequenceInTheMessageForOlderBuilds() {
    assertThat(decodedSequence(reused.clearSequence().build())).isEqualTo(7);
  }

  private static long decodedSequence(Fault fault) {
    return ((SequenceReusedException) Faults.decode(fault, new Faults.About("p", 5, 4))).sequence();
  }
}
