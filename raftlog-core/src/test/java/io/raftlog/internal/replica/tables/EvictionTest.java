package io.raftlog.internal.replica.tables;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.LogOptions;
import io.raftlog.internal.format.entry.ClientNonces;
import io.raftlog.internal.format.entry.ControlRun;
import io.raftlog.internal.format.entry.LogSettings;
import io.raftlog.internal.format.entry.ProducerId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class EvictionTest {
  private final ProducerTable table = new ProducerTable(new LogSettings(10, Long.MAX_VALUE));
  private long index;

  @Test
  void shouldOfferOnlyClosedAndAbandonedIdsEvenAfterACheckpoint() {
    register("of a member", 7);
    append("explicit");
    register("killed", ClientNonces.open(1));
    register("renewed", ClientNonces.open(2));
    register("closed", ClientNonces.closed(0));
    table.advanceTo(ClientNonces.ABANDONED_NANOS - 1, ++index);
    assertThat(table.evictable()).map(run -> run.producer().toString()).containsExactly("closed");

    register("renewed", ClientNonces.open(3));
    table.advanceTo(ClientNonces.ABANDONED_NANOS, ++index);
    assertThat(table.evictable(false))
        .map(run -> run.producer().toString())
        .containsExactly("closed");

    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    table.encoder().step(Long.MAX_VALUE).forEach(bytes::writeBytes);
    assertThat(ProducerTableCodec.decode(ByteBuffer.wrap(bytes.toByteArray()), index).evictable())
        .map(run -> run.producer().toString())
        .containsExactly("killed", "closed");
  }

  @Test
  void shouldKeepAnIdThatWasUsedAfterItsSelection() {
    List.of("reopened", "continued", "unused").forEach(id -> register(id, ClientNonces.closed(0)));
    List<ControlRun.Eviction> selected = table.evictable();
    register("reopened", ClientNonces.open(1));
    append("continued");

    selected.forEach(table::evict);

    assertThat(table.ids()).map(ProducerId::toString).containsOnly("reopened", "continued");
    assertThat(table.evictable()).isEmpty();
  }

  @Test
  void shouldOfferAnyIdAfterSevenIdleDaysUnlessAnExpiryIsSet() {
    register("of a member", 7);
    append("explicit");
    table.limitTo(new LogSettings(10, LogOptions.DEFAULT_PRODUCER_EXPIRY.toNanos()));
    table.advanceTo(LogSettings.LONG_IDLE_NANOS - 1, ++index);
    assertThat(table.evictable()).isEmpty();

    table.advanceTo(LogSettings.LONG_IDLE_NANOS, ++index);
    assertThat(table.evictable())
        .map(run -> run.producer().toString())
        .containsExactly("of a member", "explicit");

    table.limitTo(new LogSettings(10, 2 * LogSettings.LONG_IDLE_NANOS));
    assertThat(table.evictable()).isEmpty();
  }

  private void register(String name, long nonce) {
    ProducerId id = ProducerId.of(name);
    table.register(id, table.registration(id), nonce, ++index);
  }

  private void append(String name) {
    table.apply(ProducerId.of(name), 0, new int[1], ++index, 0);
  }
}
