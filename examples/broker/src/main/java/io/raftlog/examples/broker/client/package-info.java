/** A publisher and a subscriber, to run and to copy. They need no class of raftlog. */
@NullMarked
package io.raftlog.examples.broker.client;

import org.jspecify.annotations.NullMarked;
