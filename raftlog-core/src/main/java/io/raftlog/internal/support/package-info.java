/** General utilities, such as helpers for futures and callbacks. */
@NullMarked
package io.raftlog.internal.support;

import org.jspecify.annotations.NullMarked;
