/** Shared by the packages of the starter. Applications must not use these classes. */
@NullMarked
package io.raftlog.spring.internal;

import org.jspecify.annotations.NullMarked;
