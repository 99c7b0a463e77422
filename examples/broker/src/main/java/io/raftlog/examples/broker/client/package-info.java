/**
 * A sample publisher and subscriber that you can run or copy. They use no raftlog library class.
 */
@NullMarked
package io.raftlog.examples.broker.client;

import org.jspecify.annotations.NullMarked;
