/**
 * What the Spring Boot starter needs from raftlog-jdbc beyond its public API. The package is
 * exported only to the starter, and can change in any release.
 */
@NullMarked
package io.raftlog.jdbc.internal;

import org.jspecify.annotations.NullMarked;
