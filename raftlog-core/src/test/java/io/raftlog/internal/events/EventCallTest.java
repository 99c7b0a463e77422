package io.raftlog.internal.events;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.Message;
import io.raftlog.NoLeaderException;
import io.raftlog.internal.support.Futures;
import org.junit.jupiter.api.Test;

class EventCallTest {
  /** Stands for a full heap while the call's failure is described. */
  private static final class Indescribable extends RuntimeException {
    private static final long serialVersionUID = 1;

    @Override
    public String getMessage() {
      throw new OutOfMemoryError();
    }
  }

  @Test
  void shouldStillTimeOutIfMemoryRanOutWhileItFailed() {
    EventCall<Void> call =
        new EventCall<>(0, ConditionalAppend.ofRequest("id", "", Message.ofText("tea")));
    assertThat(call.tryBeginAttempt()).isTrue();
    assertThatThrownBy(() -> call.fail(new Indescribable())).isInstanceOf(OutOfMemoryError.class);

    call.fail(new NoLeaderException("timed out"));

    assertThat(Futures.failureOf(call.result)).isInstanceOf(AppendOutcomeUnknownException.class);
    assertThat(call.tryBeginAttempt()).isFalse();
  }
}
