package io.raftlog.examples.deploy.alerts;

import io.raftlog.DiskSpace;
import io.raftlog.harness.faults.FaultyStorage;
import io.raftlog.harness.faults.KillSwitch;
import io.raftlog.memory.MemoryStorage;
import io.raftlog.spi.CertificateStatus;
import io.raftlog.spi.LogStorage;
import io.raftlog.spi.NodeStorage;
import io.raftlog.spi.StorageException;
import io.raftlog.spi.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** A member's disk and certificate, which outlast a restart, and whose faults a test can set. */
final class Host {
  volatile DiskSpace.Level diskLevel = DiskSpace.Level.OK;
  volatile List<CertificateStatus> certificates = List.of();

  /** Whether reads fail until the member repairs the entries. */
  volatile boolean isCorrupt;

  /** Whether writes fail. */
  volatile boolean isBroken;

  /** Hangs the disk: no write completes after the switch is flipped. */
  final KillSwitch hang = new KillSwitch();

  private MemoryStorage data;
  private FaultyStorage disk;

  void delayWrites(Duration delay) {
    disk.delay(delay);
  }

  NodeStorage openStorage() {
    data = data == null ? new MemoryStorage() : data.reopened();
    disk = new FaultyStorage(data, hang);
    return Interceptor.wrap(
        NodeStorage.class,
        disk,
        (method, real) ->
            method.equals("openLog")
                ? Interceptor.wrap(LogStorage.class, (LogStorage) real.call(), this::onLogCall)
                : real.call());
  }

  Transport withCertificates(Transport transport) {
    return Interceptor.wrap(
        Transport.class,
        transport,
        (method, real) -> method.equals("certificates") ? certificates : real.call());
  }

  private Object onLogCall(String method, Callable<Object> real) throws Exception {
    if (method.equals("read") && isCorrupt) {
      throw StorageException.corrupted("bad checksum", null);
    }
    if (method.equals("write") && isBroken) {
      throw new UncheckedIOException(new IOException("Input/output error"));
    }
    return switch (method) {
      case "space" -> Optional.of(new DiskSpace(diskLevel, 1L << 30, 1L << 34));
      case "canRepair" -> true;
      case "repair" -> {
        isCorrupt = false;
        yield null;
      }
      default -> real.call();
    };
  }
}
