package io.raftlog.trials.update;

import io.raftlog.LogOptions;
import io.raftlog.Retention;
import io.raftlog.table.Table;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/**
 * Hosts a table on one node, and swaps the value of one key. This class is also loaded with the
 * last release, so it may use only that release's API.
 */
public final class HostedTable implements UnaryOperator<String> {
  private static final String LOG = "table";
  private static final String KEY = "key";

  private final Table table;

  public HostedTable(LoadedNode host) {
    host.node().createLog(LOG, LogOptions.builder().retention(Retention.NEEDED).build()).join();
    table = Table.host(host.node(), LOG);
  }

  /** Replaces the value with compare-and-set, and returns the previous value, or "" if none. */
  @Override
  public String apply(String value) {
    Table.Entry before = table.get(KEY).orTimeout(1, TimeUnit.MINUTES).join();
    if (!table.putIf(KEY, before.version(), value).join().isApplied()) {
      throw new IllegalStateException("the value has changed since version " + before.version());
    }
    return before.isPresent() ? before.text() : "";
  }
}
