package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.check;

import io.raftlog.Message;
import io.raftlog.RaftLog;
import java.nio.file.Files;
import java.nio.file.Path;

/** Compression works with the native library, even if the host's Kafka brings another LZ4 jar. */
public final class BesideLz4 {

  private BesideLz4() {}

  public static void main(String[] args) throws Exception {
    String text = "GET /orders HTTP/1.1\n".repeat(10_000);
    try (Shop shop = new Shop()) {
      RaftLog orders = shop.client().log("orders");
      orders.append("checkout", 0, Message.ofText(text)).join();
      check(orders.read(0).join().records().get(0).text().equals(text), "the record changed");
    }
    check(
        Files.readString(Path.of("/proc/self/maps")).contains("liblz4-java"),
        "raftlog has not loaded LZ4's native library");
  }
}
