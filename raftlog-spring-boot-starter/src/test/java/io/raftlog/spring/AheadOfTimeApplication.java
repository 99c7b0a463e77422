package io.raftlog.spring;

import io.raftlog.TypedReplicated;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The application of {@link AheadOfTimeTest}. */
@Configuration(proxyBeanMethods = false)
@ImportAutoConfiguration({RaftLogAutoConfiguration.class, RaftLogTableAutoConfiguration.class})
@Import(MachineBeansTest.Texts.class)
public class AheadOfTimeApplication {
  private static final CompletableFuture<String> HEARD = new CompletableFuture<>();

  @Bean
  MachineBeansTest.Separator separator() {
    return new MachineBeansTest.Separator("!");
  }

  @Bean
  StringBuilder response(TypedReplicated<MachineBeansTest.Texts, String, String> texts) {
    return new StringBuilder(texts.submit("hello").join().value());
  }

  @RaftLogListener(log = "texts", subscription = "listener")
  void listen(String text) {
    HEARD.complete(text);
  }

  public static void main(String[] args) {
    try (var context =
        SpringApplication.run(
            AheadOfTimeApplication.class,
            "--raftlog.in-memory=true",
            "--raftlog.logs=texts",
            "--spring.main.web-application-type=none")) {
      System.out.println(
          context.getBean("response") + " and " + HEARD.orTimeout(1, TimeUnit.MINUTES).join());
    }
  }
}
