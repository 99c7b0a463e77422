package io.raftlog.hosts;

import static io.raftlog.hosts.Checks.check;

import io.raftlog.RaftLog;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;

/**
 * The members wait for file descriptors although the operating system reports the shortage in
 * German.
 */
public final class InGerman {

  private InGerman() {}

  public static void main(String[] args) throws Exception {
    try {
      Files.readString(Path.of("."));
    } catch (IOException e) {
      // The first error also loads the translations, which needs a descriptor.
      check(e.toString().contains("Verzeichnis"), "the system's messages are not German: " + e);
    }
    try (Shop shop = new Shop()) {
      shop.useEveryFeature();
      RaftLog log = shop.member().log("orders");
      List<InputStream> files = openAllDescriptors();
      Random random = new Random(1);
      List<CompletableFuture<?>> appends = new ArrayList<>();
      // The members need new files during this shortage, which outlasts the brief retries of any
      // failed open.
      for (int i = 0; i < 20; i++) {
        byte[] payload = new byte[300_000];
        random.nextBytes(payload);
        appends.add(log.append("import", i, payload));
        Thread.sleep(100);
        files.addAll(openAllDescriptors());
      }
      for (InputStream file : files) {
        file.close();
      }
      appends.forEach(CompletableFuture::join);
      check(shop.areAllAlive(), "a member has stopped");
    }
  }

  private static List<InputStream> openAllDescriptors() throws IOException {
    List<InputStream> files = new ArrayList<>();
    try {
      while (files.size() < 1000) {
        files.add(Files.newInputStream(Path.of("tls.crt")));
      }
    } catch (FileSystemException noneLeft) {
      return files;
    }
    throw new AssertionError("run this program with ulimit -n 500");
  }
}
