package dev.ashlar.cli.bench;

import java.util.SplittableRandom;

/**
 * The distribution from which each operation's key is drawn. Implementations are immutable and shared by all threads.
 */
sealed interface KeyChoice {
    /** Draws a key index in {@code 0..keys-1}. */
    int next(SplittableRandom random);

    /** Uniform distribution: every key is equally likely. */
    record Uniform(int keys) implements KeyChoice {
        @Override
        public int next(SplittableRandom random) {
            return random.nextInt(keys);
        }
    }

    /**
     * Zipfian distribution: the r-th most popular key has a probability proportional to 1/r^0.99. The rank r is drawn
     * by the method of Gray et al. ("Quickly generating billion-record synthetic databases", 1994). A multiplicative
     * hash maps the rank to a key index, so that hot keys are not neighbours.
     */
    final class Zipf implements KeyChoice {
        private static final double THETA = 0.99;
        private final int keys;
        private final double zeta;
        private final double alpha = 1 / (1 - THETA);
        private final double eta;

        /** Precomputes the constants of the Zipfian distribution, in time linear in the number of keys. */
        Zipf(int keys) {
            this.keys = keys;
            double sum = 0;
            for (int i = 1; i <= keys; i++) {
                sum += 1 / Math.pow(i, THETA);
            }
            zeta = sum;
            double zetaOfTwo = 1 + Math.pow(0.5, THETA);
            eta = (1 - Math.pow(2.0 / keys, 1 - THETA)) / (1 - zetaOfTwo / zeta);
        }

        @Override
        public int next(SplittableRandom random) {
            return (int) (rank(random.nextDouble()) * 2_654_435_761L % keys);
        }

        /** Maps a uniform random number in [0, 1) to a key's popularity rank, where 0 is the most frequent. */
        long rank(double u) {
            double uz = u * zeta;
            if (uz < 1) {
                return 0;
            }
            if (uz < 1 + Math.pow(0.5, THETA)) {
                return Math.min(1, keys - 1);
            }
            return Math.min(keys - 1, (long) (keys * Math.pow(eta * u - eta + 1, alpha)));
        }
    }
}
