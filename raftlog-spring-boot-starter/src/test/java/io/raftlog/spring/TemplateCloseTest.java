package io.raftlog.spring;

import static io.raftlog.spring.Application.texts;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.observation.ObservationRegistry;
import io.raftlog.AppendOutcomeUnknownException;
import io.raftlog.NodeClosedException;
import io.raftlog.RaftLogClient;
import io.raftlog.RaftLogs;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.internal.payloads.JsonConverters;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.ExitCodeGenerator;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** Tests what a template's close and a job's exit wait for, and what they report. */
@Tag("slow")
@Execution(ExecutionMode.CONCURRENT)
@RaftLogCluster(nodes = 1, indexKeys = "test")
// These tests ignore futures as an application does.
@SuppressWarnings("FutureReturnValueIgnored")
class TemplateCloseTest {
  private static final String JOB = "spring.main.keep-alive=false";
  private static final String IMPATIENT = "raftlog.shutdown-timeout=10ms";

  private TestCluster cluster;
  private RaftLogClient client;

  @BeforeEach
  void connect(TestCluster started) {
    cluster = started;
    client = cluster.addClient();
  }

  private static RaftLogTemplate template(RaftLogs logs, Duration closeTimeout) {
    return new RaftLogTemplate(logs, "shop", new JsonConverters.Missing(), closeTimeout);
  }

  @ParameterizedTest
  @EnumSource(names = {"SEND", "REQUEST", "ONCE"})
  void shouldWaitForACheckedAppend(AppendKind kind) {
    RaftLogTemplate template = template(client, Duration.ofMinutes(1));
    cluster.isolate(client);
    kind.append(template, "test", "a").whenComplete((result, thrown) -> {});
    FutureTask<Void> close = new FutureTask<>(template::close, null);
    Thread closing = new Thread(close);

    closing.start();

    cluster.await(() -> closing.getState() == Thread.State.TIMED_WAITING);
    cluster.heal();
    cluster.await(close);
    assertThat(texts(cluster.records())).containsExactly("a");
  }

  @ParameterizedTest
  @EnumSource(names = {"SEND", "TIMED", "REQUEST", "ONCE"})
  void shouldReportAnUnconfirmedAppendOnce(AppendKind kind) {
    RaftLogTemplate template = template(client, Duration.ofMillis(10));
    cluster.isolate(client);
    kind.append(template, "test", "a");

    assertThatThrownBy(template::close).isInstanceOf(AppendOutcomeUnknownException.class);

    template.close();
    try (LogLines lines = new LogLines("io.raftlog")) {
      client.close();
      assertThat(lines.warnings())
          .noneMatch(line -> line.matches("client.*(has not confirmed|closed before).*"));
    }
  }

  @Test
  void shouldReportOnlyTheFailuresThatNobodyHasChecked() {
    RaftLogTemplate template = template(cluster.leader(), Duration.ofMinutes(1));
    template.append("test", new byte[2 << 20]).whenComplete((result, thrown) -> {});
    template.append("test", new byte[2 << 20]);

    assertThatIllegalStateException()
        .isThrownBy(template::close)
        .withMessageContaining("1 appends have failed");
  }

  @Test
  void shouldThrowFromASendAfterTheClose() {
    RaftLogTemplate template = template(client, Duration.ofMillis(10));
    template.close();

    assertThatThrownBy(() -> template.send("test", "a")).isInstanceOf(NodeClosedException.class);
  }

  @EnableScheduling
  static class Nightly {
    @Scheduled(fixedDelay = 86_400_000)
    void run() {}
  }

  /** Runs with observations, whose callbacks must not count as a check. */
  private ConfigurableApplicationContext run(
      SpringApplicationBuilder application, Consumer<RaftLogTemplate> work) {
    ObservationRegistry registry = ObservationRegistry.create();
    registry.observationConfig().observationHandler(observed -> true);
    // Spring Boot's listeners would reset the logging of all tests in this JVM.
    application.application().setListeners(List.of());
    return application
        .initializers(
            context -> {
              ApplicationRunner runner =
                  arguments -> work.accept(context.getBean(RaftLogTemplate.class));
              context.getBeanFactory().registerSingleton("runner", runner);
              context.getBeanFactory().registerSingleton("client", client);
              context.getBeanFactory().registerSingleton("registry", registry);
            })
        .run();
  }

  private static SpringApplicationBuilder application(String... properties) {
    return new SpringApplicationBuilder(RaftLogAutoConfiguration.class)
        .registerShutdownHook(false)
        .properties("spring.main.banner-mode=off")
        .properties(properties);
  }

  private void sendDuringAnOutage(RaftLogTemplate template) {
    cluster.isolate(client);
    AppendKind.SEND.append(template, "test", "a");
  }

  @Test
  void shouldStoreAJobsRecordsBeforeItsRunReturns() {
    var context =
        run(
            application(JOB, "raftlog.shutdown-timeout=1m"),
            template -> AppendKind.SEND.append(template, "test", "a"));

    assertThat(cluster.log().status().endOffset()).isOne();
    assertThat(SpringApplication.exit(context)).isZero();
  }

  @Test
  void shouldFailAJobWhoseRecordStaysUnconfirmed() {
    assertThatThrownBy(() -> run(application(JOB, IMPATIENT), this::sendDuringAnOutage))
        .isInstanceOf(AppendOutcomeUnknownException.class);
  }

  @Test
  void shouldFailAJobWhoseAppendHasFailed() {
    assertThatIllegalStateException()
        .isThrownBy(() -> run(application(JOB), each -> each.append("test", new byte[2 << 20])))
        .withMessageContaining("1 appends have failed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "web", "scheduled"})
  void shouldStartAServiceDuringAnOutageAndFailOnlyItsExit(String kind) {
    SpringApplicationBuilder service =
        switch (kind) {
          case "web" -> application(JOB, IMPATIENT, "local.server.port=8080");
          case "scheduled" -> application(JOB, IMPATIENT).sources(Nightly.class);
          default -> application(IMPATIENT);
        };

    var context = run(service, this::sendDuringAnOutage);

    // Spring Batch defines its generator only if no other definition exists.
    assertThat(context.getBeanDefinitionNames())
        .doesNotContain(context.getBeanNamesForType(ExitCodeGenerator.class));
    assertThat(SpringApplication.exit(context)).isOne();
  }
}
