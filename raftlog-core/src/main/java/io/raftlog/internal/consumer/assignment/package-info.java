/**
 * Decides which consumer owns which slice. Each node reports its consumers in a {@code
 * ConsumerHeartbeat}, and {@code Leases} assigns the slices on the logs that the node leads. A
 * consumer keeps the result in its {@code Assignment}.
 */
@NullMarked
package io.raftlog.internal.consumer.assignment;

import org.jspecify.annotations.NullMarked;
