package io.raftlog.spring;

import io.raftlog.ClientEndpoint;
import io.raftlog.RaftLog;
import io.raftlog.TypedReplicated;
import io.raftlog.admin.AdminServer;
import io.raftlog.spring.internal.StartFailure;
import io.raftlog.spring.internal.node.KeepAlive;
import io.raftlog.spring.internal.node.NodeAvailability;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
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

  /** Starts once for each argument, which lists a deployment's settings, and prints the result. */
  public static void main(String[] deployments) {
    for (String settings : deployments) {
      SpringApplication application = new SpringApplication(AheadOfTimeApplication.class);
      application.setDefaultProperties(
          Map.of("raftlog.logs", "texts", "spring.main.web-application-type", "none"));
      try (var context = application.run(settings.split(" ", -1))) {
        System.out.println(
            context.getBean("response")
                + " and "
                + HEARD.orTimeout(1, TimeUnit.MINUTES).join()
                + Stream.of(
                        RaftLog.class,
                        ClientEndpoint.class,
                        AdminServer.class,
                        KeepAlive.class,
                        NodeAvailability.class)
                    .map(type -> type.getSimpleName() + "=" + context.getBeansOfType(type).size())
                    .toList());
      } catch (StartFailure e) {
        System.out.println(e.getMessage());
      }
    }
  }
}
