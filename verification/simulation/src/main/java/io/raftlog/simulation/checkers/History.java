package io.raftlog.simulation.checkers;

import io.raftlog.simulation.checkers.Append.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** The calls of one log's clients and their results, in the order in which they happened. */
public final class History {
  private final List<Append> appends = new ArrayList<>();
  private final List<Read> reads = new ArrayList<>();
  private final List<Delivery> deliveries = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  private long time;

  /** Creates an empty history. */
  public History() {}

  /** Advances the logical time for a call or a return, and returns it. */
  public long tick() {
    return ++time;
  }

  /** Records a call of append. */
  public Append invoke(String session, RecordKey first, int count) {
    Append append = new Append(session, first, count, tick());
    appends.add(append);
    return append;
  }

  /** Records that an append was acknowledged. */
  public void acknowledged(Append append, long offset, String told) {
    append.end(tick(), Outcome.ACKNOWLEDGED, offset, told);
  }

  /** Records that an append failed: definitely, or with an unknown outcome. */
  public void failed(Append append, boolean definitely, String told) {
    append.end(tick(), definitely ? Outcome.REFUSED : Outcome.UNKNOWN, -1, told);
  }

  /**
   * Records the result of a read; {@code invoked} is the result of {@link #tick} at the time of the
   * call.
   */
  public void read(
      String session,
      boolean linearizable,
      long fromOffset,
      List<RecordKey> records,
      long endOffset,
      long invoked) {
    reads.add(
        new Read(
            session, linearizable, fromOffset, List.copyOf(records), endOffset, invoked, tick()));
  }

  /** Records the delivery of a record to a subscriber. */
  public void delivered(String subscriber, long offset, RecordKey key) {
    deliveries.add(new Delivery(subscriber, offset, key, tick()));
  }

  /** Records that a subscriber was told of a gap; {@code toOffset} is exclusive. */
  public void skipped(String subscriber, long fromOffset, long toOffset) {
    gaps.add(new Gap(subscriber, fromOffset, toOffset, tick()));
  }

  List<Gap> gaps() {
    return Collections.unmodifiableList(gaps);
  }

  /** All appends, in the order of the calls. */
  public List<Append> appends() {
    return Collections.unmodifiableList(appends);
  }

  /** All successful reads, in the order in which they returned. */
  public List<Read> reads() {
    return Collections.unmodifiableList(reads);
  }

  /** All deliveries, in order. */
  public List<Delivery> deliveries() {
    return Collections.unmodifiableList(deliveries);
  }
}
