package io.raftlog.spring.internal.transactions;

import io.raftlog.ConsumeHandler;
import io.raftlog.ConsumeOptions;
import io.raftlog.LogRecord;
import io.raftlog.RaftLog;
import io.raftlog.jdbc.SqlRetries;
import io.raftlog.spring.internal.listeners.ListenerMethod;
import io.raftlog.spring.internal.listeners.ListenerTransactions;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;

/**
 * Classifies the SQL failures of listeners that have {@code @Transactional}, but not {@code
 * transactional = true}. Spring's proxy runs their transactions, so they need none of raftlog's
 * tables. Loaded only if spring-jdbc and raftlog-jdbc are present. Thread-safe.
 */
public final class DeclaredTransactions implements ListenerTransactions {
  private final AnnotationTransactionAttributeSource annotations =
      new AnnotationTransactionAttributeSource(false);

  public DeclaredTransactions(ConfigurableBeanFactory beans) {
    annotations.setEmbeddedValueResolver(new EmbeddedValueResolver(beans));
  }

  /** Returns the {@code @Transactional} settings of a method or its class, if there are any. */
  @Nullable TransactionAttribute of(ListenerMethod listener) {
    return annotations.getTransactionAttribute(
        listener.method(), AopProxyUtils.ultimateTargetClass(listener.bean()));
  }

  @Override
  public ConsumeHandler<List<LogRecord>> wrap(
      RaftLog log,
      List<ListenerMethod> methods,
      ConsumeOptions options,
      ConsumeHandler<List<LogRecord>> handler) {
    if (methods.stream().allMatch(method -> of(method) == null)) {
      return handler;
    }
    return SqlRetries.around(
        records -> {
          try {
            handler.handle(records);
          } catch (Exception e) {
            throw SqlStates.addTo(e);
          }
        });
  }
}
