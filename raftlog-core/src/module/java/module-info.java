import org.jspecify.annotations.NullMarked;

/**
 * A replicated log inside your own processes: {@link io.raftlog} is what an application calls,
 * {@link io.raftlog.spi} what the author of a transport or a storage implements.
 */
@NullMarked
// The modules of the qualified export are compiled later, and lz4-java has no descriptor.
@SuppressWarnings({"module", "requires-automatic"})
module io.raftlog.core {
  requires org.lz4.java;
  requires org.slf4j;
  requires static org.jspecify;

  // For the protobuf that the jar contains, relocated.
  requires java.logging;
  requires jdk.unsupported;

  exports io.raftlog;
  exports io.raftlog.memory;
  exports io.raftlog.spi;
  exports io.raftlog.tls;
  exports io.raftlog.internal.shared to
      io.raftlog.admin,
      io.raftlog.jdbc,
      io.raftlog.junit,
      io.raftlog.micrometer,
      io.raftlog.spring,
      io.raftlog.storage.rocksdb,
      io.raftlog.table,
      io.raftlog.transport.netty;
  exports io.raftlog.internal.shared.deadletters to
      io.raftlog.admin,
      io.raftlog.jdbc;
  exports io.raftlog.internal.shared.subscriptions to
      io.raftlog.admin,
      io.raftlog.jdbc,
      io.raftlog.spring;
  exports io.raftlog.internal.shared.writes to
      io.raftlog.jdbc,
      io.raftlog.spring,
      io.raftlog.table;

  uses java.nio.file.spi.FileSystemProvider;
}
