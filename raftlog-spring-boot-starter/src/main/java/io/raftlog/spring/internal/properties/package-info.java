/** Binds and validates the properties under {@code raftlog}. Not for applications. */
@NullMarked
package io.raftlog.spring.internal.properties;

import org.jspecify.annotations.NullMarked;
