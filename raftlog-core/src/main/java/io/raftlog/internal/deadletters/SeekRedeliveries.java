package io.raftlog.internal.deadletters;

import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.internal.shared.deadletters.DeadLetterGuard;
import io.raftlog.internal.shared.deadletters.Redeliveries;
import java.util.List;
import java.util.function.Function;

/** Derives a consumer group's redeliveries from its {@link SeekHistory}. */
public record SeekRedeliveries(List<SeekHistory.Pass> passes, boolean isTransactional)
    implements Redeliveries {
  @Override
  public boolean isEmpty() {
    return passes.stream().map(SeekHistory.Pass::certain).allMatch(all -> all.from() >= all.to());
  }

  @Override
  public boolean isGuarded(LogRecord letter) {
    return DeadLetterGuard.read(letter).isPresent();
  }

  @Override
  public long count(LogRecord letter) {
    return isGuarded(letter) ? 0 : countIn(SeekHistory.Pass::certain, letter);
  }

  @Override
  public boolean isPossible(LogRecord letter) {
    return !isGuarded(letter) && countIn(SeekHistory.Pass::possible, letter) > 0;
  }

  private long countIn(Function<SeekHistory.Pass, SeekHistory.Range> range, LogRecord letter) {
    long offset =
        DeadLetter.header(letter, DeadLetter.OFFSET)
            .filter(text -> text.matches("[0-9]{1,18}"))
            .map(Long::valueOf)
            .orElse(-1L);
    return passes.stream()
        .filter(pass -> letter.timestamp() < pass.timestamp())
        .filter(pass -> range.apply(pass).contains(offset) && !pass.skipped().contains(offset))
        .count();
  }
}
