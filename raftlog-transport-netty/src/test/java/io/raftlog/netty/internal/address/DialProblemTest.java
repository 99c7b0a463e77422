package io.raftlog.netty.internal.address;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DialProblemTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "Connection refused",
        "Verbindungsaufbau abgelehnt",
        "finishConnect(..) failed: Verbindungsaufbau abgelehnt",
        "finishConnect(..) failed with error(-111)"
      })
  void shouldRecognizeARefusalFromEachTransport(String message) {
    assertThat(DialProblem.describe(new ConnectException(message), Address.parse("n2:7400"), null))
        .isEqualTo("connection refused by n2:7400");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "finishConnect(..) failed with error(-13): Keine Berechtigung",
        "connect(..) failed: Keine Berechtigung",
        "Connection timed out"
      })
  void shouldQuoteOtherErrors(String message) {
    assertThat(DialProblem.describe(new ConnectException(message), Address.parse("n2:7400"), null))
        .startsWith("cannot connect to n2:7400")
        .endsWith(message);
  }
}
