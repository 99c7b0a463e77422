package io.raftlog.internal.consumer.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.ConsumeOptions;
import io.raftlog.internal.consumer.call.ConsumeCall;
import io.raftlog.internal.consumer.call.Handling;
import io.raftlog.internal.format.entry.SubscriptionId;
import io.raftlog.internal.port.LogPort;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A handler thread can retire its slice at any moment, for example after a seek. */
class SliceReadsTest {
  private final List<Slice> slices = new ArrayList<>();

  @Test
  void shouldStartNoReadForASliceThatIsRetiredAfterItWasSelected() {
    // given: the ports have only a clock, so a read would throw
    ConsumeCall call =
        new ConsumeCall(
            FakePorts.call(ConsumeOptions.DEFAULT, Map.of()).ports(),
            logThatRetiresSlices(),
            SubscriptionId.of("billing"),
            ConsumeOptions.DEFAULT,
            Handling.ofRecords(record -> {}));
    Slice slice = new Slice(call, 0, 1);
    slice.claim.hold();
    slices.add(slice);

    // when
    new SliceReads(call, slices, () -> {}).fetch(1);

    // then
    assertThat(slice.isRetired()).isTrue();
  }

  /**
   * Retires all slices in {@code endOffset}, which runs between selecting a slice and reading it.
   */
  private LogPort logThatRetiresSlices() {
    return (LogPort)
        Proxy.newProxyInstance(
            LogPort.class.getClassLoader(),
            new Class<?>[] {LogPort.class},
            (proxy, method, arguments) -> {
              assertThat(method.getName()).isEqualTo("endOffset");
              slices.forEach(slice -> slice.retire(Slice.RetireReason.FENCED));
              return 1L;
            });
  }
}
