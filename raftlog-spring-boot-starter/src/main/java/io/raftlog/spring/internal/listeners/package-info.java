/** Finds and runs the listener methods. Start with {@code ListenerLoop}. Not for applications. */
@NullMarked
package io.raftlog.spring.internal.listeners;

import org.jspecify.annotations.NullMarked;
