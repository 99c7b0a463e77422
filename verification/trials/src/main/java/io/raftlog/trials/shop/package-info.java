/** Runs the shop example in five processes: start with {@link io.raftlog.trials.shop.ShopTrial}. */
@NullMarked
package io.raftlog.trials.shop;

import org.jspecify.annotations.NullMarked;
