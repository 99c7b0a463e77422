package io.raftlog.spring;

import static io.raftlog.spring.Application.texts;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftlog.ConsumeOptions;
import io.raftlog.DeadLetter;
import io.raftlog.LogRecord;
import io.raftlog.Message;
import io.raftlog.junit.RaftLogCluster;
import io.raftlog.junit.TestCluster;
import io.raftlog.spring.RaftLogListener.UnknownTypes;
import io.raftlog.spring.internal.listeners.ListenerMethod;
import io.raftlog.spring.internal.payloads.JsonConverters;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.SocketException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.util.ReflectionUtils;

@SuppressWarnings({"UnusedMethod", "UnusedVariable"}) // The starter calls the listeners.
@RaftLogCluster(
    nodes = 1,
    logs = {"test", "dead"})
class ListenerFeaturesTest {
  private final List<Object> calls = new CopyOnWriteArrayList<>();

  @Test
  void shouldDeliverBatchesAndDeadLetterOnlyTheBadRecord(TestCluster cluster) {
    append(cluster, "1", "2", "3", "x", "5");
    Object bean =
        new Object() {
          @RaftLogListener(
              log = "test",
              subscription = "s",
              deadLetterLog = "dead",
              batch = true,
              maxBatch = 2)
          void take(List<Integer> numbers, List<LogRecord> records) {
            calls.add(numbers + " from " + records.get(0).offset());
          }
        };

    run(cluster, bean, 4);

    assertThat(calls).containsExactly("[1, 2] from 0", "[3] from 2", "[5] from 4");
    assertThat(texts(cluster.records("dead"))).containsExactly("x");
  }

  @Test
  void shouldTakeTheLeaseFromTheProperties() {
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "s")
          void take(LogRecord record) {}
        };
    Method take = ReflectionUtils.findMethod(bean.getClass(), "take", LogRecord.class);
    ListenerMethod listener =
        ListenerMethod.of(
            "bean",
            bean,
            take,
            take.getAnnotation(RaftLogListener.class),
            name -> name,
            new JsonConverters.Missing(),
            UnknownTypes.DEFAULT,
            new HashMap<>());

    assertThat(listener.options(Application.properties("listener.lease=10s").listener()).lease())
        .hasSeconds(10);
    assertThat(listener.options(Application.properties().listener()).lease())
        .isEqualTo(ConsumeOptions.DEFAULT.lease());
    assertThatThrownBy(() -> Application.properties("listener.lease=1ms"))
        .rootCause()
        .hasMessageContaining("from 500 ms");
  }

  @Test
  void shouldDeadLetterANullPayloadInsteadOfAddingItToABatch(TestCluster cluster) {
    append(cluster, "1", "null", "3");
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead", batch = true)
          void take(List<Integer> numbers) {
            calls.addAll(numbers);
          }
        };

    run(cluster, bean, 2);

    assertThat(calls).containsExactly(1, 3);
    assertThat(texts(cluster.records("dead"))).containsExactly("null");
  }

  @Test
  void shouldDeliverBatchesWithoutASubscriptionUpToABadRecord(TestCluster cluster) {
    append(cluster, "1", "2", "3", "x");
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "", batch = true, maxBatch = 2)
          void take(List<? extends Integer> numbers) {
            calls.add(numbers);
          }
        };

    try (Application application = new Application(cluster.leader(), bean)) {
      cluster.await(
          () ->
              application.status().problem().equals("java.lang.NumberFormatException at offset 3"));
    }

    assertThat(calls).containsExactly(List.of(1, 2), List.of(3));
  }

  @Test
  void shouldRejectInvalidBatchListeners(TestCluster cluster) {
    assertRejected(
        cluster,
        "each parameter is a List",
        new Object() {
          @RaftLogListener(log = "test", subscription = "", batch = true)
          void take(String text) {}
        });
    assertRejected(
        cluster,
        "set batch = true",
        new Object() {
          @RaftLogListener(log = "test", subscription = "")
          void take(List<LogRecord> records) {}
        });
    assertRejected(
        cluster,
        "maxBatch must be from 1 to 1024",
        new Object() {
          @RaftLogListener(log = "test", subscription = "", batch = true, maxBatch = 1025)
          void take(List<String> texts) {}
        });
  }

  @Test
  @RaftLogCluster(nodes = 2)
  void shouldDistributeRecordsByKeyAcrossInstancesAndThreads(TestCluster cluster) {
    Map<Byte, List<Integer>> byKey = new ConcurrentHashMap<>();
    CountDownLatch allRunning = new CountDownLatch(4);
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "s", concurrency = "${threads:4}")
          void take(int number) throws InterruptedException {
            allRunning.countDown();
            allRunning.await();
            byKey
                .computeIfAbsent((byte) (number % 16), key -> new CopyOnWriteArrayList<>())
                .add(number);
          }
        };
    try (Application first = new Application(cluster.node("n1"), bean);
        Application second = new Application(cluster.node("n2"), bean)) {
      cluster.await(
          () ->
              cluster.log().consumers().stream().filter(each -> each.slices().size() == 2).count()
                  == 2);

      cluster.await(
          first.template.appendAll(
              "test",
              IntStream.range(0, 160)
                  .mapToObj(
                      number ->
                          first.template.message(number).withKey(new byte[] {(byte) (number % 16)}))
                  .toList()));

      cluster.await(() -> first.status().handled() + second.status().handled() == 160);
    }
    assertThat(byKey.values()).allSatisfy(numbers -> assertThat(numbers).hasSize(10).isSorted());
  }

  @Test
  void shouldRejectAReservedSubscription(TestCluster cluster) {
    assertRejected(
        cluster,
        "is reserved",
        new Object() {
          @RaftLogListener(log = "test", subscription = "replay/tenant-7/january")
          void take(String text) {}
        });
  }

  @Test
  void shouldRejectAnInvalidConcurrency(TestCluster cluster) {
    assertRejected(
        cluster,
        "concurrency needs a subscription",
        new Object() {
          @RaftLogListener(log = "test", subscription = "", concurrency = "2")
          void take(String text) {}
        });
    assertRejected(
        cluster,
        "from 1 to 256, but was 3-10",
        new Object() {
          @RaftLogListener(log = "test", subscription = "s", concurrency = "3-10")
          void take(String text) {}
        });
  }

  @Test
  void shouldPassTheKeyAndHeaders(TestCluster cluster) {
    Message bare = Message.of("1".getBytes(UTF_8));
    Message counted =
        bare.withHeader("n", "6".getBytes(UTF_8)).withHeader("n", "7".getBytes(UTF_8));
    cluster.await(
        cluster
            .log("test")
            .appendMessages(
                "p",
                0,
                List.of(
                    counted.withKey("ann".getBytes(UTF_8)).withHeader("raw", new byte[] {-1}),
                    bare,
                    counted)));
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "s", deadLetterLog = "dead")
          void take(
              @RaftLogKey String key,
              @RaftLogHeader("${count.header:n}") long count,
              @RaftLogHeader("raw") Optional<byte[]> raw,
              int payload) {
            calls.add(key + " " + count + " " + raw.map(Arrays::toString) + " " + payload);
          }
        };

    run(cluster, bean, 2);

    assertThat(calls).containsExactly("ann 7 Optional[[-1]] 1", "null 7 Optional.empty 1");
    assertThat(
            DeadLetter.header(cluster.records("dead").get(0), DeadLetter.EXCEPTION).orElseThrow())
        .endsWith("the record has no header n");
  }

  @Test
  void shouldPassAllValuesOfAHeaderWithoutSplittingThem(TestCluster cluster) {
    Message tagged =
        Message.ofText("a")
            .withTextHeader("to", "Doe, Jo")
            .withTextHeader("n", "7")
            .withTextHeader("to", " Ann")
            .withTextHeader("n", "7");
    cluster.await(cluster.log("test").appendMessages("p", 0, List.of(tagged, Message.ofText("b"))));
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "s")
          void take(
              @RaftLogHeader("to") List<String> list,
              @RaftLogHeader("to") String[] array,
              @RaftLogHeader("n") Collection<Integer> numbers,
              @RaftLogHeader("n") Optional<Set<Long>> distinct) {
            calls.addAll(List.of(list, List.of(array), numbers, distinct));
          }
        };

    run(cluster, bean, 2);

    List<String> names = List.of("Doe, Jo", " Ann");
    assertThat(calls.subList(0, 4))
        .containsExactly(names, names, List.of(7, 7), Optional.of(Set.of(7L)));
    assertThat(calls.subList(4, 8))
        .containsExactly(List.of(), List.of(), List.of(), Optional.empty());
  }

  @Test
  void shouldPassTheValuesOfAHeaderForEachRecordOfABatch(TestCluster cluster) {
    Message tagged = Message.ofText("a").withTextHeader("to", "b,c").withTextHeader("to", "d,e");
    cluster.await(cluster.log("test").append("p", 0, tagged));
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "s", batch = true)
          void take(
              @RaftLogHeader("to") List<List<String>> all, @RaftLogHeader("to") List<String> last) {
            calls.addAll(List.of(all, last));
          }
        };

    run(cluster, bean, 1);

    assertThat(calls).containsExactly(List.of(List.of("b,c", "d,e")), List.of("d,e"));
  }

  @Test
  void shouldNotSplitAKey(TestCluster cluster) {
    assertRejected(
        cluster,
        "the key cannot be converted to java.util.List",
        new Object() {
          @RaftLogListener(log = "test", subscription = "s")
          void take(@RaftLogKey List<String> key) {}
        });
  }

  @Test
  void shouldRejectAKeyTypeThatCannotBeConvertedFromText(TestCluster cluster) {
    assertRejected(
        cluster,
        "the key cannot be converted to java.lang.Runnable",
        new Object() {
          @RaftLogListener(log = "test", subscription = "")
          void take(@RaftLogKey Runnable key) {}
        });
  }

  @Test
  void shouldRetryOnlyTheConfiguredExceptionTypes(TestCluster cluster) {
    append(cluster, "wrapped", "excepted", "other", "good");
    Object bean =
        new Object() {
          @RaftLogListener(
              log = "test",
              subscription = "s",
              deadLetterLog = "dead",
              attempts = 2,
              retryOn = IOException.class,
              noRetryOn = EOFException.class)
          void take(String text) throws IOException {
            calls.add(text);
            switch (text) {
              case "wrapped" -> throw new UncheckedIOException(new SocketException());
              case "excepted" -> throw new EOFException();
              case "other" -> throw new IllegalStateException();
              default -> {}
            }
          }
        };

    run(cluster, bean, 1);

    assertThat(calls).containsExactly("wrapped", "wrapped", "excepted", "other", "good");
    assertThat(texts(cluster.records("dead"))).containsExactly("wrapped", "excepted", "other");
  }

  @Test
  void shouldRejectARetryRuleWithoutDeadLetters(TestCluster cluster) {
    assertRejected(
        cluster,
        "needs a deadLetterLog",
        new Object() {
          @RaftLogListener(log = "test", subscription = "s", noRetryOn = IOException.class)
          void take(String text) {}
        });
  }

  @RaftLogType
  record Order(String item) {}

  record Cancelled(String item) {}

  @Test
  void shouldOmitRecordsOfOtherTypesFromABatch(TestCluster cluster) {
    Object bean =
        new Object() {
          @RaftLogListener(log = "test", subscription = "s", batch = true)
          void take(List<LogRecord> records, List<Order> orders) {
            calls.add(orders);
            records.forEach(record -> calls.add(record.offset()));
          }

          @RaftLogListener(log = "test", subscription = "t")
          void undo(Cancelled order) {}
        };
    try (var context =
        Contexts.start(
            beans -> {
              beans.getBeanFactory().registerSingleton("node", cluster.leader());
              beans.getBeanFactory().registerSingleton("bean", bean);
            })) {
      RaftLogTemplate template = context.getBean(RaftLogTemplate.class);
      cluster.await(template.appendAll("test", List.of(new Cancelled("a"), new Order("b"))));
      cluster.await(template.append("test", new Cancelled("c")));

      cluster.await(() -> context.getBean(RaftLogListeners.class).statuses().get(0).handled() == 3);
    }

    assertThat(calls).containsExactly(List.of(new Order("b")), 1L);
  }

  private static void append(TestCluster cluster, String... texts) {
    cluster.await(
        cluster
            .log("test")
            .appendMessages(
                "p",
                0,
                Stream.of(texts).map(text -> text.getBytes(UTF_8)).map(Message::of).toList()));
  }

  private static void run(TestCluster cluster, Object bean, int records) {
    try (Application application = new Application(cluster.leader(), bean)) {
      cluster.await(() -> application.status().handled() == records);
    }
  }

  private static void assertRejected(TestCluster cluster, String reason, Object bean) {
    assertThatThrownBy(() -> new Application(cluster.leader(), bean)).hasMessageContaining(reason);
  }
}
