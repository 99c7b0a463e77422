package io.raftlog.testkit;

import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that each {@link StorageContract} test fails for a storage with the matching fault. */
@Tag("long")
@Tag("full")
class StorageContractFaultsTest {
  /**
   * The fault to inject. The initial value is for the child process of the kill test, in which no
   * test sets this field.
   */
  private static StorageFault fault = StorageFault.REPORTS_DURABLE_BEFORE_WRITING;

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void shouldDetectTheInjectedFault(StorageFault broken) {
    // given
    fault = broken;
    // when, then
    SuiteRun.assertNotices(Broken.class, broken.test(), broken);
  }

  @Test
  void shouldHaveAFaultForEachTest() {
    SuiteRun.assertAllHaveAFault(
        StorageContract.class,
        Arrays.stream(StorageFault.values())
            .filter(broken -> broken != StorageFault.NONE)
            .map(StorageFault::test));
  }

  /** The suite with a faulty storage. It is nested, so that the build does not run it directly. */
  static final class Broken extends PlainStorageContractTest {
    @Override
    StorageFault fault() {
      return fault;
    }

    @Override
    protected Duration patience() {
      boolean starts = fault == StorageFault.REPORTS_DURABLE_BEFORE_WRITING;
      return Duration.ofSeconds(starts ? 30 : 1);
    }
  }
}
