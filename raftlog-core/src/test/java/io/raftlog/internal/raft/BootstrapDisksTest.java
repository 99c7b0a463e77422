package io.raftlog.internal.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftlog.NodeId;
import io.raftlog.internal.format.message.AppendRequest;
import io.raftlog.internal.format.message.Envelope;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Replaces the disks of a minority during a bootstrap, brings them back, and delays messages. */
@Tag("slow")
final class BootstrapDisksTest {
  @Test
  void shouldKeepOneLogWhileAMinorityChangesDisks() {
    for (int seed = 1; seed <= 150; seed++) {
      assertThat(recovers(disturb(3, seed))).as("3 nodes, seed %s", seed).isTrue();
      assertThat(recovers(disturb(5, seed))).as("5 nodes, seed %s", seed).isTrue();
    }
  }

  static CoreCluster disturb(int nodes, long seed) {
    CoreCluster cluster = CoreCluster.of(nodes, seed);
    Random random = new Random(cluster.random().nextLong());
    Set<NodeId> changed = new HashSet<>();
    List<Envelope> late = new ArrayList<>();
    cluster.network().delayMillis(1, 1 + random.nextInt(300));
    cluster.start();
    for (int step = 0; step < 20; step++) {
      int percent = random.nextInt(3) * 10;
      int reached = random.nextInt(3) == 0 ? random.nextInt() : 0;
      cluster
          .network()
          .hold(
              e ->
                  e.message() instanceof AppendRequest
                      ? (reached >> cluster.ids().indexOf(e.to()) & 1) == 0
                      : random.nextInt(100) < percent);
      cluster.runUntil(() -> cluster.leader() != null, 3_000);
      Server leader = cluster.leader();
      if (leader != null) {
        leader.append(100);
      }
      cluster.run(random.nextInt(700));
      late.addAll(cluster.network().takeHeld());
      NodeId id =
          leader != null && random.nextBoolean()
              ? leader.id()
              : cluster.ids().get(random.nextInt(nodes));
      List<Server> disks = cluster.allServers().stream().filter(s -> s.id().equals(id)).toList();
      if (changed.size() < nodes / 2 && changed.add(id)) {
        cluster.wipe(id.value());
      } else {
        cluster.swapIn(disks.get(random.nextInt(disks.size())));
      }
      if (!late.isEmpty() && random.nextInt(3) == 0) {
        cluster.deliver(late.get(random.nextInt(late.size())));
      }
    }
    cluster.network().delayMillis(1, 1).release(cluster.nanos());
    return cluster;
  }

  /** Whether a leader commits, at the latest after the changed nodes have got empty disks. */
  static boolean recovers(CoreCluster cluster) {
    if (commits(cluster)) {
      return true;
    }
    cluster.ids().stream()
        .filter(id -> hasChanged(cluster, id))
        .forEach(id -> cluster.wipe(id.value()));
    return commits(cluster);
  }

  /** Whether all nodes that have kept their disks commit an entry of the leader's term. */
  static boolean commits(CoreCluster cluster) {
    return cluster.runUntil(
        () -> {
          Server leader = cluster.leader();
          return leader != null
              && cluster.running().stream()
                  .filter(s -> !hasChanged(cluster, s.id()))
                  .allMatch(s -> s.core().termAt(s.commitIndex()) == leader.core().term());
        },
        20_000);
  }

  private static boolean hasChanged(CoreCluster cluster, NodeId id) {
    return cluster.allServers().stream().filter(s -> s.id().equals(id)).count() > 1;
  }
}
