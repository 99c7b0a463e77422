package io.raftlog.examples.broker.server;

import static io.raftlog.examples.broker.Refusal.Code.NOT_FOUND;
import static io.raftlog.examples.broker.Refusal.Code.RESOURCE_EXHAUSTED;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.raftlog.examples.broker.Broker;
import io.raftlog.examples.broker.Refusal;
import io.raftlog.examples.broker.Subscriptions;
import io.raftlog.examples.broker.Topics;
import io.raftlog.examples.broker.proto.Batch;
import io.raftlog.examples.broker.proto.BrokerProto;
import io.raftlog.examples.broker.proto.ConsumeRequest;
import io.raftlog.examples.broker.proto.Empty;
import io.raftlog.examples.broker.proto.FollowRequest;
import io.raftlog.examples.broker.proto.PublishRequest;
import io.raftlog.examples.broker.proto.PullRequest;
import io.raftlog.examples.broker.proto.ReadRequest;
import io.raftlog.examples.broker.proto.Receipt;
import io.raftlog.examples.broker.proto.SeekRequest;
import io.raftlog.examples.broker.proto.Subscription;
import io.raftlog.examples.broker.proto.SubscriptionName;
import io.raftlog.examples.broker.proto.Topic;
import io.raftlog.examples.broker.proto.TopicName;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Binds the methods of broker.proto to the broker, and runs each call on a thread. Thread-safe. */
final class Api implements AutoCloseable {
  static final int MAX_REQUEST_BYTES = 1 << 20;
  private static final int MAX_CALLS = 256;
  private static final int SMALL_BATCH_BYTES = 4 << 10;

  /**
   * Sends the responses of one call over a specific protocol. All methods except {@link #encode}
   * are called on the event loop.
   */
  interface Caller {
    /** Encodes a response on the call's thread. Returns the write for the event loop to run. */
    Supplier<Future<Void>> encode(Message response);

    void end(@Nullable Refusal failure);

    /** Aborts the call, and discards buffered data that the client has not read. */
    void drop();
  }

  interface Output {
    void send(Message response) throws InterruptedException;
  }

  interface Action<Q> {
    void run(Q request, Output out) throws InterruptedException;
  }

  record Rpc(MethodDescriptor method, Message prototype, Action<Message> action) {}

  final Map<String, Rpc> rpcs = new TreeMap<>();
  private final ThreadPoolExecutor calls = threads(MAX_CALLS);

  /**
   * Runs the calls that wait for messages. They have their own pool, so that waiting subscribers
   * cannot starve publishers of threads.
   */
  private final ThreadPoolExecutor subscribers;

  /**
   * Limits the encoding of large batches to half of the processors, so that publishing stays fast.
   */
  private final Semaphore encoders =
      new Semaphore(Math.max(1, Runtime.getRuntime().availableProcessors() / 2), true);

  private final MeterRegistry meters;
  private final int writeSeconds;

  Api(Broker broker, Settings settings, MeterRegistry meters) {
    this.meters = meters;
    writeSeconds = settings.writeSeconds;
    subscribers = threads(settings.maxSubscribers);
    meters.gauge("broker.subscribers", subscribers, ThreadPoolExecutor::getActiveCount);
    meters.gauge("broker.delivery.bytes", broker, Broker::deliveryBytes);
    Topics topics = broker.topics();
    Subscriptions groups = broker.subscriptions();
    unary("CreateTopic", Topic.getDefaultInstance(), topics::create);
    unary("DeleteTopic", TopicName.getDefaultInstance(), topics::delete);
    unary("Publish", PublishRequest.getDefaultInstance(), topics::publish);
    bind("Read", ReadRequest.getDefaultInstance(), (in, out) -> topics.read(in, out::send));
    bind("Follow", FollowRequest.getDefaultInstance(), (in, out) -> topics.follow(in, out::send));
    unary("Subscribe", Subscription.getDefaultInstance(), groups::subscribe);
    unary("Unsubscribe", SubscriptionName.getDefaultInstance(), groups::unsubscribe);
    unary("Seek", SeekRequest.getDefaultInstance(), groups::seek);
    bind("Pull", PullRequest.getDefaultInstance(), (in, out) -> groups.pull(in, out::send));
    bind(
        "Consume", ConsumeRequest.getDefaultInstance(), (in, out) -> groups.consume(in, out::send));
    unary("Ack", Receipt.getDefaultInstance(), groups::ack);
    unary("Nack", Receipt.getDefaultInstance(), groups::nack);
    unary("Status", Empty.getDefaultInstance(), in -> broker.status());
  }

  private static ThreadPoolExecutor threads(int max) {
    return new ThreadPoolExecutor(0, max, 1, TimeUnit.MINUTES, new SynchronousQueue<>());
  }

  private <Q extends Message> void unary(String name, Q prototype, Function<Q, Message> action) {
    bind(name, prototype, (in, out) -> out.send(action.apply(in)));
  }

  @SuppressWarnings("unchecked") // Each request is built from the prototype.
  private <Q extends Message> void bind(String name, Q prototype, Action<Q> action) {
    MethodDescriptor method =
        BrokerProto.getDescriptor().findServiceByName("Broker").findMethodByName(name);
    rpcs.put(name, new Rpc(method, prototype, (Action<Message>) action));
  }

  Rpc rpc(String name) {
    return Optional.ofNullable(rpcs.get(name))
        .orElseThrow(() -> new Refusal(NOT_FOUND, "the methods are " + rpcs.keySet()));
  }

  /**
   * Starts a call on a worker thread. Must be called on the event loop. Returns an action that
   * cancels the call, for use when the client disconnects.
   */
  Runnable call(Rpc rpc, Supplier<Message> request, Caller caller) {
    Context loop = Vertx.currentContext();
    Timer.Sample began = Timer.start(meters);
    Consumer<@Nullable Refusal> end =
        failure -> {
          String code = failure == null ? "OK" : failure.code().name();
          began.stop(meters.timer("broker.calls", "method", rpc.method().getName(), "code", code));
          loop.runOnContext(now -> caller.end(failure));
        };
    Runnable work =
        () -> {
          try {
            rpc.action().run(request.get(), response -> write(loop, caller, response));
            end.accept(null);
          } catch (InterruptedException | RuntimeException e) {
            end.accept(Refusal.of(e));
          }
        };
    try {
      boolean waitsForMessages = rpc.method().getOutputType().equals(Batch.getDescriptor());
      var running = (waitsForMessages ? subscribers : calls).submit(work);
      return () -> running.cancel(true);
    } catch (RejectedExecutionException e) {
      end.accept(new Refusal(RESOURCE_EXHAUSTED, "this node has too many calls or subscribers"));
      return () -> {};
    }
  }

  private void write(Context loop, Caller caller, Message response) throws InterruptedException {
    try {
      CompletableFuture.supplyAsync(
              encode(caller, response), task -> loop.runOnContext(now -> task.run()))
          .thenCompose(Future::toCompletionStage)
          .get(writeSeconds, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw new InterruptedException("the client has gone");
    } catch (TimeoutException e) {
      loop.runOnContext(now -> caller.drop());
      throw new InterruptedException("the client does not read");
    }
  }

  private Supplier<Future<Void>> encode(Caller caller, Message response)
      throws InterruptedException {
    if (!(response instanceof Batch) || response.getSerializedSize() <= SMALL_BATCH_BYTES) {
      return caller.encode(response);
    }
    encoders.acquire();
    try {
      return caller.encode(response);
    } finally {
      encoders.release();
    }
  }

  @Override
  public void close() {
    calls.shutdownNow();
    subscribers.shutdownNow();
  }
}
