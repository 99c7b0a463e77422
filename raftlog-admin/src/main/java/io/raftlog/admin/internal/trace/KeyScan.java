package io.raftlog.admin.internal.trace;

import io.raftlog.BackpressureException;
import io.raftlog.LogRecord;
import io.raftlog.OffsetTrimmedException;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogNode;
import io.raftlog.ReadResult;
import io.raftlog.admin.internal.node.AdminCall;
import io.raftlog.admin.internal.node.ScanBudget;
import io.raftlog.admin.internal.protocol.Protocol;
import io.raftlog.internal.shared.NodeInternals;
import io.raftlog.internal.shared.ReplicaReport;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/**
 * The newest records with one key, or that match a filter, in a range of a log.
 *
 * @param matches the matching records, in offset order
 * @param fromOffset the lowest offset that was searched
 */
record KeyScan(List<LogRecord> matches, long fromOffset) {
  private static final long MAX_WINDOW_RECORDS = 50_000;
  private static final long WINDOW_GROWTH = 8;

  /** Bounds the memory for the matches of one window. */
  private static final long MAX_WINDOW_BYTES = 16 << 20;

  /** The records of one lookup in the key index; few, because each may be large. */
  private static final int INDEX_PAGE_RECORDS = 16;

  /**
   * Searches backwards from the exclusive offset {@code to}, until the search reaches {@code from}
   * or has used up its {@link ScanBudget}. Uses the log's key index if this node has one that
   * works.
   */
  static KeyScan run(
      RaftLogNode node, RaftLog log, String key, long from, long to, AdminCall request)
      throws IOException {
    KeyFilter filter = new KeyFilter(key);
    if (ReplicaReport.of(node, log.id())
        .keyIndex()
        .filter(index -> index.problem().isEmpty())
        .isEmpty()) {
      return scan(log, filter::matches, from, to, request);
    }
    try {
      return lookUp(node, log, filter.candidates(), from, to, request);
    } catch (BackpressureException | UnsupportedOperationException | OffsetTrimmedException e) {
      // The index has stopped working since the check, or a trim has overtaken the lookup.
      return scan(log, filter::matches, from, to, request);
    }
  }

  private static KeyScan lookUp(
      RaftLogNode node, RaftLog log, List<byte[]> keys, long from, long to, AdminCall request)
      throws IOException {
    ScanBudget budget = new ScanBudget(request);
    Deque<LogRecord> matches = new ArrayDeque<>();
    while (true) {
      long before = matches.isEmpty() ? to : matches.getFirst().offset();
      List<LogRecord> page = new ArrayList<>();
      for (byte[] bytes : keys) {
        page.addAll(
            request.awaitRead(
                NodeInternals.of(node).findKey(log.id(), bytes, before, INDEX_PAGE_RECORDS)));
      }
      page.removeIf(record -> record.offset() < from);
      page.sort(Comparator.comparingLong(LogRecord::offset).reversed());
      for (LogRecord record : page.subList(0, Math.min(page.size(), INDEX_PAGE_RECORDS))) {
        matches.addFirst(record);
        budget.keep(record);
        if (budget.isSpent()) {
          return new KeyScan(List.copyOf(matches), record.offset());
        }
      }
      if (page.size() < INDEX_PAGE_RECORDS) {
        long lowest = Math.max(from, log.status().startOffset());
        return new KeyScan(
            List.copyOf(matches),
            Math.min(lowest, matches.isEmpty() ? to : matches.getFirst().offset()));
      }
    }
  }

  /**
   * Searches backwards for the records that match a filter, without an index. Storage reads ahead,
   * so small backward steps would load the same data many times. The scan therefore steps backwards
   * by large windows, and reads each window forwards.
   */
  static KeyScan scan(
      RaftLog log, Predicate<LogRecord> filter, long from, long to, AdminCall request)
      throws IOException {
    ScanBudget budget = new ScanBudget(request);
    Deque<LogRecord> matches = new ArrayDeque<>();
    long lowest = Math.max(from, to - ScanBudget.MAX_OFFSETS);
    long reached = to;
    long size = Protocol.MAX_RECORDS;
    // Finish at least one window, so that a caller that continues the search makes progress.
    while (reached > lowest && (reached == to || !budget.isSpent())) {
      long first = Math.max(lowest, reached - size);
      Window window;
      try {
        window = Window.read(log, filter, first, reached, budget, request);
      } catch (OffsetTrimmedException e) {
        lowest = e.startOffset();
        continue;
      }
      if (window.nextOffset() < reached) {
        // The window's newest records, which are needed first, were not reached.
        size = Math.max(1, (window.nextOffset() - first) / 2);
        continue;
      }
      for (LogRecord record : window.newestFirst()) {
        matches.addFirst(record);
        budget.keep(record);
        if (budget.isSpent()) {
          return new KeyScan(List.copyOf(matches), record.offset());
        }
      }
      long fitting = (reached - first) * (MAX_WINDOW_BYTES / 2) / Math.max(1, window.bytes());
      size = Math.max(1, Math.min(fitting, Math.min(MAX_WINDOW_RECORDS, WINDOW_GROWTH * size)));
      reached = first;
    }
    return new KeyScan(List.copyOf(matches), reached);
  }

  /** The matches in a range of offsets that was read up to {@code nextOffset}. */
  private record Window(Deque<LogRecord> newestFirst, long nextOffset, long bytes) {
    /** Reads at least one page, and stops early when the time or the window's size is used up. */
    static Window read(
        RaftLog log,
        Predicate<LogRecord> filter,
        long from,
        long to,
        ScanBudget budget,
        AdminCall request)
        throws IOException {
      Deque<LogRecord> matches = new ArrayDeque<>();
      long next = from;
      long bytes = 0;
      do {
        ReadResult page =
            request.awaitRead(log.read(next, (int) Math.min(Protocol.MAX_RECORDS, to - next)));
        for (LogRecord record : page.records()) {
          bytes += ScanBudget.sizeOf(record);
          if (filter.test(record)) {
            matches.addFirst(record);
          }
        }
        next = Math.max(next + 1, page.nextOffset());
      } while (next < to && bytes < MAX_WINDOW_BYTES && !budget.isSpent());
      return new Window(matches, next, bytes);
    }
  }
}
