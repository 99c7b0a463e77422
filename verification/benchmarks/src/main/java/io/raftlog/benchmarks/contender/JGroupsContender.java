package io.raftlog.benchmarks.contender;

import io.raftlog.benchmarks.comparison.Entrant;
import io.raftlog.benchmarks.comparison.Row;
import io.raftlog.benchmarks.load.AppendLoad;
import io.raftlog.benchmarks.load.Load;
import io.raftlog.harness.FreePorts;
import io.raftlog.harness.Waiting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jgroups.Version;

/** jgroups-raft with three replicas, each a {@link JGroupsReplica}. It only appends. */
final class JGroupsContender implements Contender {
  private final List<JGroupsReplica> replicas = new ArrayList<>();

  JGroupsContender(Path directory) throws Exception {
    List<Integer> ports = FreePorts.find(REPLICAS);
    AppliedNumbers applied = new AppliedNumbers();
    for (int i = 0; i < REPLICAS; i++) {
      replicas.add(JGroupsReplica.start(new Seat(i, ports, directory, false), applied));
    }
  }

  @Override
  public String version() {
    return "jgroups-raft 1.1.4.Final on JGroups " + Version.printVersion();
  }

  @Override
  public Load open(Row row, Entrant entrant, int records, Payloads payloads)
      throws InterruptedException {
    JGroupsReplica leader =
        Waiting.forValue(
            "a leader",
            LEADER_LIMIT,
            () -> replicas.stream().filter(JGroupsReplica::leads).findFirst());
    return new AppendLoad(row, records, payloads, (key, payload) -> leader.append(payload));
  }
}
