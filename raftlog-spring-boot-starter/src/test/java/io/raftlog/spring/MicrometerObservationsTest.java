package io.raftlog.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.observation.DefaultMeterObservationHandler;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.raftlog.AppendResult;
import io.raftlog.DeadLetter;
import io.raftlog.Message;
import io.raftlog.SequenceReusedException;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.micrometer.RaftLogMetrics;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

@RaftLogCluster(nodes = 1)
class MicrometerObservationsTest {
  /**
   * A fake tracer that propagates the name of the sender's parent observation in place of a trace
   * id.
   */
  static final class Tracer implements ObservationHandler<Observation.Context> {
    @Override
    public boolean supportsContext(Observation.Context context) {
      return true;
    }

    @Override
    public void onStart(Observation.Context context) {
      if (context instanceof SenderContext<?> sender) {
        inject(sender);
      } else if (context instanceof ReceiverContext<?> receiver) {
        extract(receiver);
      }
    }

    private static <C> void inject(SenderContext<C> sender) {
      sender
          .getSetter()
          .set(
              sender.getCarrier(),
              "trace",
              sender.getParentObservation().getContextView().getName());
    }

    private static <C> void extract(ReceiverContext<C> receiver) {
      receiver.put("trace", receiver.getGetter().get(receiver.getCarrier(), "trace"));
    }
  }

  private final ObservationRegistry registry = ObservationRegistry.create();
  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final List<Object> traces = new CopyOnWriteArrayList<>();

  final class FailsOnce {
    @RaftLogListener(log = "test", subscription = "s")
    void take(String text) {
      traces.add(registry.getCurrentObservation().getContext().get("trace"));
      if (traces.size() == 1) {
        throw new IllegalStateException();
      }
    }
  }

  @Test
  void shouldCarryATraceToEachAttemptAndTimeIt(TestCluster cluster) {
    registry
        .observationConfig()
        .observationHandler(new Tracer())
        .observationHandler(new DefaultMeterObservationHandler(meters));
    try (var context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", cluster.leader());
              beans.getBeanFactory().registerSingleton("registry", registry);
              beans.getBeanFactory().registerSingleton("bean", new FailsOnce());
            },
            "listener.backoff=1ms")) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);

      Observation.createNotStarted("request", registry)
          .observe(() -> cluster.await(template.append("test", "a")));

      cluster.await(
          () ->
              count("raftlog.template", "log", "test") == 1
                  && count("raftlog.listener", "error", "none") == 1);
    }
    assertThat(traces).containsExactly("request", "request");
    assertThat(count("raftlog.listener", "listener", "bean.take", "error", "IllegalStateException"))
        .isOne();
  }

  @Test
  void shouldTraceANumberedAppendAndStillDeduplicateItsRetry(TestCluster cluster) {
    registry.observationConfig().observationHandler(new Tracer());
    try (var context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", cluster.leader());
              beans.getBeanFactory().registerSingleton("registry", registry);
            })) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      BiFunction<String, String, CompletableFuture<AppendResult>> request =
          (trace, value) ->
              Observation.createNotStarted(trace, registry)
                  .observe(() -> template.appendOnce("test", "shop", 0, value));

      AppendResult first = cluster.await(request.apply("first", "a"));
      new RaftLogMetrics(cluster.leader()).bindTo(meters);
      Counter reuses =
          meters.get("raftlog.append.failures").tags("log", "test", "reason", "sequence").counter();

      assertThat(cluster.await(request.apply("retry", "a")))
          .isEqualTo(
              new AppendResult(first.offset(), first.timestamp(), AppendResult.Outcome.DUPLICATE));
      assertThat(reuses.count()).isZero();
      assertThatThrownBy(request.apply("mistake", "b")::join)
          .hasCauseInstanceOf(SequenceReusedException.class);
      assertThat(reuses.count()).isOne();
      assertThat(cluster.await(cluster.leader().log("test").read(0)).records())
          .extracting(record -> DeadLetter.header(record, "trace").orElseThrow())
          .containsExactly("first");
    }
  }

  @Test
  void shouldTellOldTracedRetriesFromASenderThatRestartsItsSequences(TestCluster cluster) {
    registry.observationConfig().observationHandler(new Tracer());
    try (var context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", cluster.leader());
              beans.getBeanFactory().registerSingleton("registry", registry);
            })) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      BiFunction<String, String, List<CompletableFuture<AppendResult>>> sendFromZero =
          (trace, day) ->
              Observation.createNotStarted(trace, registry)
                  .observe(
                      () ->
                          IntStream.range(0, 6)
                              .mapToObj(i -> template.appendOnce("test", "shop", i, day + i))
                              .toList());
      sendFromZero.apply("first", "monday").forEach(cluster::await);
      List<byte[]> list = Collections.nCopies(1_000, new byte[0]);
      for (int i = 0; i < 70; i++) {
        cluster.await(
            cluster
                .leader()
                .log("test")
                .appendMessages("other", i * 1_000L, list.stream().map(Message::of).toList()));
      }

      assertThat(sendFromZero.apply("retry", "monday"))
          .allMatch(retry -> cluster.await(retry).outcome() == AppendResult.Outcome.DUPLICATE);
      assertThat(sendFromZero.apply("restart", "tuesday"))
          .allSatisfy(
              append ->
                  assertThatThrownBy(append::join)
                      .hasCauseInstanceOf(SequenceReusedException.class));
    }
  }

  @Test
  void shouldRejectATracedAppendThatLacksAHeaderOfTheStoredRecord(TestCluster cluster) {
    registry.observationConfig().observationHandler(new Tracer());
    try (var context = Contexts.on(cluster.leader(), registry)) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      BiFunction<String, Message, CompletableFuture<AppendResult>> request =
          (trace, message) ->
              Observation.createNotStarted(trace, registry)
                  .observe(() -> template.appendOnce("test", "shop", 0, message));
      cluster.await(request.apply("first", Message.ofText("a").withTextHeader("refund", "true")));

      assertThatThrownBy(request.apply("other", Message.ofText("a"))::join)
          .hasCauseInstanceOf(SequenceReusedException.class);
    }
  }

  @Test
  void shouldDeduplicateAnUntracedRetryOfATracedAppend(TestCluster cluster) {
    Message traced =
        Message.ofText("a").withTextHeader("traceparent", "00-1").withTextHeader("country", "de");
    cluster.await(cluster.leader().log("test").append("shop", 0, traced));

    try (var context = Contexts.on(cluster.leader(), new Object())) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);

      assertThat(cluster.await(template.appendOnce("test", "shop", 0, "a")).outcome())
          .isEqualTo(AppendResult.Outcome.DUPLICATE);
    }
  }

  private long count(String name, String... tags) {
    return meters.find(name).tags(tags).timers().stream().mapToLong(Timer::count).sum();
  }
}
