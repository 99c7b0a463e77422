package io.raftlog.spring;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects what the starter, or another package, logs until it is closed. */
public final class LogLines implements AutoCloseable {
  private final Logger logger;
  private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

  public LogLines() {
    this("io.raftlog.spring");
  }

  public LogLines(String loggerName) {
    logger = (Logger) LoggerFactory.getLogger(loggerName);
    appender.list = new CopyOnWriteArrayList<>();
    appender.start();
    logger.addAppender(appender);
  }

  public List<String> warnings() {
    return appender.list.stream()
        .filter(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
        .map(ILoggingEvent::getFormattedMessage)
        .toList();
  }

  /** Returns the stack traces of the logged exceptions, with their messages and causes. */
  public List<String> stackTraces() {
    return appender.list.stream()
        .filter(line -> line.getThrowableProxy() != null)
        .map(line -> ThrowableProxyUtil.asString(line.getThrowableProxy()))
        .toList();
  }

  @Override
  public void close() {
    logger.detachAppender(appender);
  }
}
