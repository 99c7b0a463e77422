package io.raftlog.internal.remote.client;

import io.raftlog.internal.support.WeakValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The logs that a client has opened. Guarded by the lock of the {@link MemberLink}.
 *
 * <p>An application may ask for any number of logs that do not exist. All but the most recent of
 * them become dormant: they cause no work, and are garbage-collected with the application's last
 * reference. A dormant log becomes active when the application uses it, or when it appears in the
 * member's list of logs.
 */
final class LogChannels {
  /**
   * The number of nonexistent logs that stay active instead of becoming dormant, so that a
   * misspelled log name keeps its metrics.
   */
  private static final int MAX_MISSING = 64;

  /**
   * The maximum number of Attach requests, each of which opens one log, that may be in flight. A
   * member counts them toward its limit of logs per connection, and closes a connection that
   * exceeds the limit.
   */
  private static final int MAX_ATTACHING = 2_048;

  /** Runs when a log has become dormant or active; must not block. */
  volatile Runnable onChange = () -> {};

  private final Map<Integer, LogChannel> active = new LinkedHashMap<>();
  private final WeakValues<String, LogChannel> dormant = new WeakValues<>();
  private int attaching;

  Collection<LogChannel> active() {
    return active.values();
  }

  @Nullable LogChannel find(int number) {
    return active.get(number);
  }

  void activate(LogChannel log) {
    active.put(log.number, log);
    if (log.isDormant) {
      log.isDormant = false;
      dormant.remove(log.logId, log);
      onChange.run();
    }
  }

  void remove(LogChannel log) {
    active.remove(log.number);
  }

  List<LogChannel> removeAll() {
    List<LogChannel> all = new ArrayList<>(active.values());
    all.addAll(dormant.values());
    active.clear();
    return all;
  }

  /** Called with the names of the logs that the member has. */
  void listed(Set<String> logIds) {
    logIds.stream().map(dormant::get).filter(Objects::nonNull).forEach(LogChannel::onListed);
    active().stream().filter(log -> logIds.contains(log.logId)).forEach(LogChannel::onListed);
  }

  void retireMissing() {
    dormant.purge();
    if (active.size() <= MAX_MISSING) {
      return;
    }
    List<LogChannel> missing = active().stream().filter(LogChannel::isMissingAndIdle).toList();
    for (LogChannel log : missing.subList(0, Math.max(0, missing.size() - MAX_MISSING))) {
      dormant.put(log.logId, log);
      log.isDormant = true;
      remove(log);
      onChange.run();
    }
  }

  boolean tryBeginAttach() {
    if (attaching >= MAX_ATTACHING) {
      return false;
    }
    attaching++;
    return true;
  }

  void endAttach() {
    attaching--;
  }
}
