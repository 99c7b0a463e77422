package io.raftlog.benchmarks.contender;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PayloadsTest {
  private final Payloads payloads = new Payloads(100);

  @Test
  void shouldVerifyItsOwnPayloads() {
    assertThat(payloads.verify(payloads.create(0))).isZero();
    assertThat(payloads.verify(payloads.create(123_456_789))).isEqualTo(123_456_789);
  }

  @Test
  void shouldRejectAModifiedPayload() {
    byte[] changed = payloads.create(7);
    changed[99] ^= 1;

    assertThat(payloads.verify(changed)).isEqualTo(-1);
    assertThat(payloads.verify(new byte[99])).isEqualTo(-1);
  }

  @Test
  void shouldNotOverlapConsecutiveLargePayloads() {
    Payloads large = new Payloads(16_384);

    assertThat(new String(large.create(0), ISO_8859_1))
        .doesNotContain(new String(large.create(1), 8, 16, ISO_8859_1));
  }

  @Test
  void shouldCreateAndVerifyTextPayloads() {
    Payloads text = Payloads.ofLines(List.of("a", "bb", "ccc", "dddd", "left over"), 2);

    assertThat(new String(text.create(3), ISO_8859_1).substring(8)).isEqualTo("ccc\ndddd");
    assertThat(text.verify(text.create(3))).isEqualTo(3);
    assertThat(text.verify(Arrays.copyOf(text.create(3), 12))).isEqualTo(-1);
  }

  @Test
  void shouldRejectASizeTooSmallForTheRecordNumber() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Payloads(7));
  }
}
