package io.raftlog.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a node with many logs and a small heap. */
@Tag("long")
class ManyLogsTest {
  /**
   * Regression test: the default memory limits of the individual logs added up to more than the
   * heap.
   */
  @Test
  @Timeout(120)
  void shouldFitIntoASmallHeapWithDefaultOptions(@TempDir Path directory) throws Exception {
    try (TestProcess process = new TestProcess(ManyLogs.class, directory.resolve("data"))) {
      assertThat(process.out.readLine()).isEqualTo("appended " + ManyLogs.BYTES);
      assertThat(process.out.readLine()).isEqualTo("read " + ManyLogs.BYTES);
    }
  }
}
