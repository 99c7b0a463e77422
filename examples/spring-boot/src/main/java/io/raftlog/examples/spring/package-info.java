/**
 * A Spring Boot service with an embedded replicated log. Start with {@link
 * io.raftlog.examples.spring.OrderService}. The same source is built with Spring Boot 3 and 4.
 */
@NullMarked
package io.raftlog.examples.spring;

import org.jspecify.annotations.NullMarked;
