package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A small service with a log for each kind of its events. */
@Tag("long")
class ManyLogsTest {
  /** Regression: what each log may keep in memory by default added up to more than the heap. */
  @Test
  @Timeout(120)
  void shouldFitIntoASmallHeapWithDefaultOptions(@TempDir Path directory) throws Exception {
    try (TestProcess process = new TestProcess(ManyLogs.class, directory.resolve("data"))) {
      assertThat(process.out.readLine()).isEqualTo("appended " + ManyLogs.BYTES);
      assertThat(process.out.readLine()).isEqualTo("read " + ManyLogs.BYTES);
    }
  }
}
