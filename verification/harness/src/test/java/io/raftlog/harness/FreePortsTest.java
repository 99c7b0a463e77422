package io.raftlog.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FreePortsTest {

  @Test
  void shouldReturnDistinctPortsInSeparateCalls() {
    assertThat(Stream.generate(FreePorts::address).limit(500)).doesNotHaveDuplicates();
  }
}
