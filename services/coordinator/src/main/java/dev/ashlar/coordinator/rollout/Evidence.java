package dev.ashlar.coordinator.rollout;

import java.util.Map;
import java.util.Optional;

import dev.ashlar.coordinator.rollout.verdict.Baseline;
import dev.ashlar.coordinator.rollout.verdict.Verdict;

/**
 * The results of this coordinator's samples.
 *
 * @param verdicts the verdict of the soak in progress, if any
 * @param baseline the baseline for the next soak; empty until it is measured
 */
record Evidence(Map<Trial, Verdict> verdicts, Optional<Baseline> baseline) {}
