/** An application that is a module itself. */
module io.raftlog.packaging.program {
  requires io.raftlog.admin;
  requires io.raftlog.storage.rocksdb;
  requires io.raftlog.transport.netty;
}
