package io.raftlog.harness.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.spi.Transport;
import java.lang.reflect.Method;
import org.junit.jupiter.api.Test;

class FaultyTransportTest {
  /** With an inherited default method, the trials would run nodes in another way than users do. */
  @Test
  void shouldOverrideEveryDefaultMethod() {
    assertThat(FaultyTransport.class.getMethods())
        .extracting(Method::getDeclaringClass)
        .noneMatch(Transport.class::equals);
  }
}
