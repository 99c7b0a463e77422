package io.raftlog.examples.spring;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

/** Takes orders over HTTP. Three processes of it keep the orders; any others are clients. */
@SpringBootApplication
public class OrderService {
  /** Starts one of the processes; application.yaml names its settings. */
  public static void main(String[] args) {
    SpringApplication.run(OrderService.class, args);
  }
}
