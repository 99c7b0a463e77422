package io.raftlog.spring.internal.transactions;

import io.raftlog.spring.internal.StartFailure;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.util.function.SingletonSupplier;

/**
 * Connects the outbox to the database and the transaction managers once all singletons exist, or at
 * its first use if that is earlier. Thread-safe.
 *
 * <p>A JPA entity listener may inject the outbox while the EntityManagerFactory is being created.
 * Connecting at that time would be a circular dependency, because JPA's transaction manager and a
 * deferred database initialization both need that factory.
 */
public final class DeferredOutbox implements SmartInitializingSingleton {
  private record Parts(OutboxRelays relays, CurrentTransaction transaction) {}

  private final SingletonSupplier<Parts> parts;
  private volatile boolean isEnabled;
  private volatile boolean areSingletonsCreated;

  public DeferredOutbox(BeanFactory beans) {
    parts = SingletonSupplier.of(() -> connect(beans));
  }

  private static Parts connect(BeanFactory beans) {
    OutboxRelays relays = beans.getBean(OutboxRelays.class);
    StartFailure.ofProperties(
        () -> {
          relays.enable();
          return relays;
        });
    return new Parts(
        relays,
        new CurrentTransaction(
            beans.getBean(ApplicationDatabase.class).dataSource(),
            beans.getBeanProvider(PlatformTransactionManager.class)));
  }

  /** Records that the application uses the outbox, so that a wrong setting fails the startup. */
  public void enable() {
    isEnabled = true;
    maybeConnect();
  }

  @Override
  public void afterSingletonsInstantiated() {
    areSingletonsCreated = true;
    maybeConnect();
  }

  private void maybeConnect() {
    if (isEnabled && areSingletonsCreated) {
      parts.obtain();
    }
  }

  public OutboxRelays relays() {
    return parts.obtain().relays();
  }

  public CurrentTransaction transaction() {
    return parts.obtain().transaction();
  }
}
