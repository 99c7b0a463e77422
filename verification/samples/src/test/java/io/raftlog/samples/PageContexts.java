package io.raftlog.samples;

import java.util.Map;

/** The imports and the application code that the pages of the last release assume. */
final class PageContexts {
  private static final String COMMON =
      """
      import static java.nio.charset.StandardCharsets.UTF_8;
      import io.raftlog.*;
      import io.raftlog.memory.*;
      import io.raftlog.netty.*;
      import io.raftlog.rocksdb.*;
      import java.io.*;
      import java.net.*;
      import java.nio.file.*;
      import java.time.*;
      import java.util.*;
      import java.util.concurrent.*;
      import java.util.function.*;
      import java.util.stream.*;
      RaftLogNode node;
      RaftLog log;
      byte[] payload;
      """;

  private static final String SPRING =
      """
      import io.raftlog.spring.*;
      record Order(String item, int count) {}
      """;

  private static final Map<String, String> BY_PAGE =
      Map.of(
          // These two variables are declared with "var", so other samples cannot see them.
          "docs/use/state-machines.md",
          "TypedAnswer<String> held;",
          "docs/use/changing-events.md",
          """
          import com.fasterxml.jackson.annotation.*;
          import io.raftlog.spring.*;
          import java.math.BigDecimal;
          """,
          "docs/use/database.md",
          "javax.sql.DataSource dataSource;",
          "docs/use/spring.md",
          SPRING
              + """
              import java.net.http.HttpTimeoutException;
              interface Payments { void charge(Order order) throws IOException; }
              Payments payments;
              """,
          "docs/use/spring-listeners.md",
          SPRING
              + """
              interface Warehouse { reactor.core.publisher.Mono<String> reserve(Order order); }
              record Invoice(Order order) {}
              Warehouse warehouse;
              RaftLogs logs;
              RaftLogTemplate template;
              void bill(Order order) {}
              """,
          "docs/use/spring-table.md",
          """
          import io.raftlog.table.Table;
          import net.javacrumbs.shedlock.spring.annotation.*;
          import org.springframework.context.annotation.Configuration;
          import org.springframework.scheduling.annotation.*;
          Table table;
          void sendReport(String... day) {}
          """,
          "docs/use/spring-transactions.md",
          SPRING
              + """
              import org.springframework.transaction.annotation.Transactional;
              record Invoice(Order order) {}
              interface Repository { void save(Object entity); }
              Repository orders, invoices;
              RaftLogOutbox outbox;
              """,
          "docs/use/testing.md",
          SPRING
              + """
              interface Shop { void place(Order order); }
              interface InvoiceRepository { boolean existsByItem(String item); }
              interface Billing {
                record Order(String item, int count) {}
                CompletableFuture<AppendResult> place(Order order);
              }
              """);

  /** The pages whose samples continue the samples of another page. */
  static final Map<String, String> PREVIOUS_PAGES =
      Map.of("docs/operate/state-machine-repair.md", "docs/use/state-machines.md");

  private PageContexts() {}

  /** Returns the code that precedes the first sample of a page. */
  static String of(String page) {
    return COMMON + BY_PAGE.getOrDefault(PREVIOUS_PAGES.getOrDefault(page, page), "");
  }
}
