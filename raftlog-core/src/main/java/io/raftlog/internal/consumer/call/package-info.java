/**
 * What all parts of a consumer share: the arguments of {@code consume} ({@code ConsumeCall}), the
 * services of the node or client ({@code ConsumerPorts}) and the fixed durations ({@code Timings}).
 */
@NullMarked
package io.raftlog.internal.consumer.call;

import org.jspecify.annotations.NullMarked;
