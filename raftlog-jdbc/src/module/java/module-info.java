import org.jspecify.annotations.NullMarked;

/** A transactional outbox and a transactional consumer: {@link io.raftlog.jdbc.Database}. */
@NullMarked
@SuppressWarnings("module") // The module of the qualified export is compiled later.
module io.raftlog.jdbc {
  requires transitive io.raftlog.core;
  requires transitive java.sql;
  requires org.slf4j;
  requires static io.raftlog.transport.netty;
  requires static org.jspecify;

  exports io.raftlog.jdbc;
  exports io.raftlog.jdbc.internal to
      io.raftlog.spring;
}
