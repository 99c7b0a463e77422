package io.raftlog.examples.spring;

import io.raftlog.AppendResult;
import io.raftlog.Consistency;
import io.raftlog.Failure;
import io.raftlog.Message;
import io.raftlog.NodeId;
import io.raftlog.RaftLog;
import io.raftlog.RaftLogException;
import io.raftlog.ReadOptions;
import io.raftlog.ReadResult;
import io.raftlog.SequenceReusedException;
import io.raftlog.spring.RaftLogTemplate;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.http.HttpStatus;
import org.springframework.http.MediaType;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestHeader;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Appends and reads orders. Any process can serve any request, even if it is not the leader. */
@RestController
class OrderController {
  /**
   * Reads linearizably, so that a read sees every order that any process has already acknowledged.
   */
  private static final ReadOptions LATEST =
      ReadOptions.DEFAULT.withConsistency(Consistency.LINEARIZABLE).withMaxRecords(100);

  private final RaftLog orders;
  private final RaftLogTemplate template;

  OrderController(@Qualifier("orders") RaftLog orders, RaftLogTemplate template) {
    this.orders = orders;
    this.template = template;
  }

  /**
   * Appends an order, and responds with its offset. A shop that receives status 503 or no response
   * retries with the same {@code Idempotency-Key}, on any process. The record's key is the order
   * id. It includes the shop, so two shops may choose the same idempotency key.
   */
  @PostMapping(path = "/orders/{shop}", consumes = MediaType.TEXT_PLAIN_VALUE)
  CompletableFuture<ResponseEntity<Object>> place(
      @PathVariable String shop,
      @RequestHeader("Idempotency-Key") String requestId,
      @RequestBody String order) {
    Message message = Message.ofText(order).withTextHeader("shop", shop);
    return template
        .appendRequest("orders", requestId, shop + "/request/" + requestId, message)
        .thenApply(offset -> ResponseEntity.<Object>ok(new Placed(offset)))
        .exceptionally(
            thrown -> {
              Failure failure = Failure.of(thrown);
              return ResponseEntity.status(statusOf(failure)).body(failure.cause().getMessage());
            });
  }

  private static int statusOf(Failure failure) {
    if (failure.retry() != Failure.Retry.NEVER) {
      return 503;
    }
    if (failure.cause() instanceof SequenceReusedException) {
      return 422;
    }
    return failure.cause() instanceof IllegalArgumentException ? 400 : 500;
  }

  record Placed(long offset) {}

  /**
   * Appends an order of a shop that sends one order at a time, numbered from 0 without gaps. The
   * log deduplicates by that number. Other callers use {@link #place}.
   */
  @PostMapping(path = "/orders/{shop}/{number}", consumes = MediaType.TEXT_PLAIN_VALUE)
  CompletableFuture<AppendResult> append(
      @PathVariable String shop, @PathVariable long number, @RequestBody String order) {
    return orders.append(shop, number, Message.ofText(order).withTextKey(shop + "/" + number));
  }

  /** Reads the orders of all shops, in the order in which they were appended. */
  @GetMapping("/orders")
  CompletableFuture<List<String>> read(@RequestParam(defaultValue = "0") long from) {
    return orders.read(from, LATEST).thenApply(OrderController::texts);
  }

  /** Returns the node id of the orders log's leader, or an empty string during an election. */
  @GetMapping("/leader")
  String leader() {
    return orders.status().leader().map(NodeId::toString).orElse("");
  }

  /**
   * Responds with 409 to a permanent failure, and with 503 if the request may be retried unchanged.
   */
  @ExceptionHandler
  ResponseEntity<String> fail(RaftLogException e) {
    boolean isPermanent = Failure.of(e).retry() == Failure.Retry.NEVER;
    return ResponseEntity.status(isPermanent ? HttpStatus.CONFLICT : HttpStatus.SERVICE_UNAVAILABLE)
        .body(e.getMessage());
  }

  /** Responds with 400 to an empty or oversized idempotency key, or another invalid argument. */
  @ExceptionHandler
  ResponseEntity<String> reject(IllegalArgumentException e) {
    return ResponseEntity.badRequest().body(e.getMessage());
  }

  private static List<String> texts(ReadResult result) {
    return result.records().stream()
        .map(order -> new String(order.payloadBytes(), StandardCharsets.UTF_8))
        .toList();
  }
}
