/**
 * The thread tests that use only public classes. A test that needs package access is in the package
 * of the class that it tests.
 */
@NullMarked
package io.raftlog.threads.tests;

import org.jspecify.annotations.NullMarked;
