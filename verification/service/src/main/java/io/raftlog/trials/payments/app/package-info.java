/**
 * The payment service under test, written as the manual advises. A payment passes through {@code
 * Checkout}, {@code Ledger} and {@code Books}. This package knows nothing of the test.
 */
@NullMarked
package io.raftlog.trials.payments.app;

import org.jspecify.annotations.NullMarked;
