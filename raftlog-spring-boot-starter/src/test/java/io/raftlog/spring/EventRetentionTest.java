package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.RaftLogs;
import io.raftlog.Retention;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which retention the properties give to a log with a key index. */
@Tag("slow")
class EventRetentionTest {
  private static final Retention WEEK = Retention.ofAge(Duration.ofDays(7));

  @Test
  void shouldApplyTheDefaultRetentionOnlyToEventLogsWithTheirOwn() {
    try (var context =
        Contexts.start(
            "in-memory=true",
            "logs=orders,accounts,tuned,snapshots,tenant-1",
            "events.logs=accounts,tuned,snapshots,tenant-*",
            "defaults.retention.age=7d",
            "options.tuned.max-producers=100",
            "options.snapshots.retention.min-bytes=1GB")) {
      RaftLogs logs = context.getBean(RaftLogs.class);

      assertThat(logs.log("orders").retention()).isEqualTo(WEEK);
      assertThat(logs.log("accounts").retention()).isEqualTo(Retention.FOREVER);
      assertThat(logs.log("tenant-1").retention()).isEqualTo(Retention.FOREVER);
      assertThat(logs.log("tuned").retention()).isEqualTo(Retention.FOREVER);
      assertThat(logs.log("snapshots").retention()).isEqualTo(WEEK.withMinBytes(1L << 30));
    }
  }
}
