/**
 * A replicated shop over HTTP. Start with {@code Shop}, the domain, and {@link
 * io.raftlog.examples.shop.ShopMachine}, which connects it to the log.
 */
@NullMarked
package io.raftlog.examples.shop;

import org.jspecify.annotations.NullMarked;
