package io.raftlog.rocksdb.internal.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.rocksdb.internal.files.IdleHandles.Lease;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests when handles are reused, and when they are closed. */
class IdleHandlesTest {
  private final IdleHandles<Handle> handles = new IdleHandles<>(2);
  private final List<Handle> open = new ArrayList<>();

  private final class Handle implements AutoCloseable {
    Handle() {
      open.add(this);
    }

    @Override
    public void close() {
      open.remove(this);
    }
  }

  private Lease<Handle> take(long key) {
    return handles.take(key, Handle::new);
  }

  private Handle use(long key) {
    Lease<Handle> lease = take(key);
    handles.giveBack(lease);
    return lease.handle();
  }

  @Test
  void shouldLendAHandleToOneReaderAtATime() {
    Handle first = use(1);

    assertThat(take(2).handle()).isNotSameAs(first);
    assertThat(take(1).handle()).isSameAs(first);
    assertThat(take(1).handle()).isNotSameAs(first);
  }

  @Test
  void shouldCloseTheLeastRecentlyUsedHandleAtTheLimit() {
    Handle first = use(1);
    use(2);
    use(1);
    Handle third = use(3);

    assertThat(open).containsExactly(first, third);
  }

  @Test
  void shouldCloseALeasedHandleOnlyWhenItIsGivenBackAfterAClear() {
    use(1);
    Lease<Handle> leased = take(2);

    handles.clear();
    assertThat(open).containsExactly(leased.handle());
    handles.giveBack(leased);
    assertThat(open).isEmpty();
  }

  @Test
  void shouldNotKeepAHandleThatWasBeingOpenedDuringAClear() {
    handles.giveBack(
        handles.take(
            1,
            () -> {
              Handle outdated = new Handle();
              handles.clear();
              return outdated;
            }));

    assertThat(open).isEmpty();
  }

  @Test
  void shouldKeepNoHandleBeforeDuringOrAfterADeletion() throws IOException {
    use(1);
    List<Lease<Handle>> slowReads = new ArrayList<>();

    handles.delete(
        1,
        () -> {
          assertThat(open).isEmpty();
          use(1);
          assertThat(open).isEmpty();
          slowReads.add(take(1));
        });
    slowReads.forEach(handles::giveBack);

    assertThat(open).isEmpty();
  }

  @Test
  void shouldKeepHandlesAgainAfterAFailedDeletion() {
    assertThatThrownBy(
            () ->
                handles.delete(
                    1,
                    () -> {
                      throw new IOException("in use");
                    }))
        .hasMessage("in use");

    assertThat(use(1)).isSameAs(use(1));
  }

  @Test
  void shouldKeepNoHandleAfterClose() {
    use(1);
    handles.close();
    use(2);

    assertThat(open).isEmpty();
  }
}
