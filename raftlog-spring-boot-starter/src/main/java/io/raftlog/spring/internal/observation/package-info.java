/** Traces appends and listener calls with Micrometer, if it is present. Not for applications. */
@NullMarked
package io.raftlog.spring.internal.observation;

import org.jspecify.annotations.NullMarked;
