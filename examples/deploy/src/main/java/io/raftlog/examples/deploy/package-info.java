/** A deployable service with an embedded raftlog node. Start with {@link OrdersService}. */
@NullMarked
package io.raftlog.examples.deploy;

import org.jspecify.annotations.NullMarked;
