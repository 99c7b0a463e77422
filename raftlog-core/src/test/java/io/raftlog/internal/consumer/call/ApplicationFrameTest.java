package io.raftlog.internal.consumer.call;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ApplicationFrameTest {
  @Test
  void shouldSkipTheLibrariesThatTheHandlerHasCalled() {
    Throwable root =
        thrownIn(
            "java.lang.Long", "org.postgresql.Query", "com.shop.db.Prices", "com.shop.Billing");
    Throwable outer =
        thrownIn(
                "com.shop.Billing",
                "org.springframework.aop.Proxy",
                "io.raftlog.internal.Delivery",
                "java.lang.Thread")
            .initCause(root);

    assertThat(ApplicationFrame.of(outer)).hasValue("com.shop.db.Prices.run(File.java:7)");
  }

  @Test
  void shouldUseTheOuterExceptionIfItsCauseComesFromAnotherThread() {
    assertThat(ApplicationFrame.of(thrownIn("Billing").initCause(thrownIn("io.netty.Loop"))))
        .hasValue("Billing.run(File.java:7)");
  }

  @Test
  void shouldFindNothingWithoutAStackTrace() {
    assertThat(ApplicationFrame.of(thrownIn())).isEmpty();
  }

  @Test
  void shouldNotMistakeAnotherThreadsPoolForTheApplication() {
    assertThat(ApplicationFrame.of(thrownIn("com.shop.Mail", "io.netty.Loop")))
        .hasValue("com.shop.Mail.run(File.java:7)");
  }

  private static Throwable thrownIn(String... classes) {
    Throwable thrown = new IllegalStateException("secret");
    thrown.setStackTrace(
        Stream.of(classes)
            .map(name -> new StackTraceElement(name, "run", "File.java", 7))
            .toArray(StackTraceElement[]::new));
    return thrown;
  }
}
