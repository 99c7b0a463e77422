package io.raftlog.internal.node.observe;

import io.raftlog.internal.handles.ReplicaBackend;
import io.raftlog.internal.replica.Replica;
import io.raftlog.internal.replica.StatusListeners;
import io.raftlog.internal.replica.log.Journal;
import io.raftlog.internal.replica.port.Probe;
import io.raftlog.spi.LogUsage;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where the events of one log come from: a replica, or a client's connection.
 *
 * @param probes receives the callback through which the source reports its events to the observers,
 *     or null when the last observer is removed
 * @param writingNanos see {@link Probe#writingNanos}
 */
public record EventSource(
    Supplier<LogUsage> usage,
    StatusListeners statusListeners,
    Consumer<@Nullable Probe> probes,
    LongSupplier writingNanos) {

  public static EventSource of(ReplicaBackend log, Journal journal) {
    Replica replica = log.replica();
    return new EventSource(
        log::usage,
        replica.statusListeners(),
        probe -> {
          replica.appends().observe(probe);
          journal.observe(probe);
        },
        journal::writingNanos);
  }
}
