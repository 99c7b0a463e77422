/**
 * Programs that run {@link io.raftlog.hosts.Shop} in crowded JVMs. The script {@code run} starts
 * them, and each fails by throwing. No code depends on this package.
 */
@NullMarked
package io.raftlog.hosts;

import org.jspecify.annotations.NullMarked;
