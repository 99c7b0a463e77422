package io.raftlog.simulation.cluster;

import java.util.List;
import java.util.UUID;
import java.util.random.RandomGenerator;

/**
 * The SplitMix64 generator. It has its own bounded methods: those of the JDK may change between
 * releases, and a seed must give the same run on every JDK.
 */
public final class SeededRandom implements RandomGenerator {
  private static final long GOLDEN_GAMMA = 0x9e3779b97f4a7c15L;

  private long state;

  public SeededRandom(long seed) {
    state = mix(seed + GOLDEN_GAMMA);
  }

  /**
   * Creates an independent generator for a part of the run. More draws in one part do not change
   * the others.
   */
  public SeededRandom fork() {
    return new SeededRandom(nextLong());
  }

  /** Derives another generator without advancing this generator, whose sequence is unaffected. */
  public SeededRandom aside(long salt) {
    return new SeededRandom(mix(state + salt));
  }

  /** Hashes a number. */
  static long mix(long number) {
    long z = number;
    z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
    z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
    return z ^ (z >>> 31);
  }

  @Override
  public long nextLong() {
    state += GOLDEN_GAMMA;
    return mix(state);
  }

  @Override
  public long nextLong(long bound) {
    if (bound <= 0) {
      throw new IllegalArgumentException("bound must be positive, is " + bound);
    }
    return (nextLong() >>> 1) % bound;
  }

  @Override
  public int nextInt(int bound) {
    return (int) nextLong(bound);
  }

  @Override
  public double nextDouble() {
    return (nextLong() >>> 11) * 0x1.0p-53;
  }

  /** Returns true with this probability. */
  public boolean chance(double probability) {
    return nextDouble() < probability;
  }

  /** Returns a uniformly distributed number from {@code from} to {@code to}, inclusive. */
  public long between(long from, long to) {
    return from + nextLong(to - from + 1);
  }

  /**
   * Draws a number from {@code from} to {@code to}, inclusive, with each order of magnitude equally
   * likely.
   */
  public long logUniform(long from, long to) {
    double low = StrictMath.log((double) from);
    double high = StrictMath.log(to + 1.0);
    long drawn = (long) StrictMath.exp(low + (high - low) * nextDouble());
    return Math.max(from, Math.min(to, drawn));
  }

  /** Draws an element of a list. */
  public <T> T pick(List<T> from) {
    return from.get(nextInt(from.size()));
  }

  /** Draws from an exponential distribution with this mean. */
  public long exponential(long mean) {
    return (long) (-StrictMath.log(1.0 - nextDouble()) * mean);
  }

  public UUID uuid() {
    return new UUID(nextLong(), nextLong());
  }
}
