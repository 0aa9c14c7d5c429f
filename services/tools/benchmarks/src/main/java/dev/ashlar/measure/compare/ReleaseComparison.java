package dev.ashlar.measure.compare;

import java.util.ArrayList;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.function.ToDoubleFunction;

import dev.ashlar.bench.report.Markdown;
import dev.ashlar.bench.report.Numbers;
import dev.ashlar.measure.process.Result;

/** The rounds of this checkout beside those of an earlier release. A figure differs if their ranges do not overlap. */
final class ReleaseComparison {
    private record Figure(String name, ToDoubleFunction<Result> value, int places, boolean isMoreBetter) {
        DoubleSummaryStatistics of(List<Result> rounds) {
            return rounds.stream().mapToDouble(value).summaryStatistics();
        }

        String text(DoubleSummaryStatistics range) {
            return text(range.getMin()) + "–" + text(range.getMax());
        }

        private String text(double number) {
            return places == 0 ? Numbers.whole(number) : Numbers.fixed(number, places);
        }
    }

    private static final List<Figure> FIGURES = List.of(
            new Figure("ops/s", Result::perSecond, 0, true),
            new Figure("p99, ms", Result::p99Millis, 1, false),
            new Figure("CPU, µs", Result::cpuMicros, 0, false),
            new Figure("KiB", Result::allocatedKib, 1, false));

    /** With so many rounds, chance alone makes a figure of equal builds worse in one of 252 runs. With two, in one of six. */
    private static final int ROUNDS_MIN = 5;

    private final String current;
    private final String earlier;
    private final List<List<String>> rows = new ArrayList<>();
    private final List<String> worse = new ArrayList<>();
    private boolean hasFewRounds;

    ReleaseComparison(String current, String earlier) {
        this.current = current;
        this.earlier = earlier;
    }

    void add(Load load, List<Result> currentRounds, List<Result> earlierRounds) {
        hasFewRounds |= currentRounds.size() < ROUNDS_MIN;
        for (Figure figure : FIGURES) {
            DoubleSummaryStatistics now = figure.of(currentRounds);
            DoubleSummaryStatistics before = figure.of(earlierRounds);
            if (Double.isNaN(now.getSum() + before.getSum())) {
                continue;
            }
            boolean isHigher = now.getMin() > before.getMax();
            boolean differs = isHigher || now.getMax() < before.getMin();
            boolean isWorse = differs && isHigher != figure.isMoreBetter();
            String verdict = isWorse ? "worse" : differs ? "better" : "";
            rows.add(List.of(load.label(), figure.name(), figure.text(now), figure.text(before), verdict));
            if (isWorse) {
                worse.add(load.label() + " (" + figure.name() + ")");
            }
        }
    }

    String text() {
        return "\nThe lowest and the highest round of each figure:\n\n"
                + Markdown.table(List.of("workload, clients", "figure", current, earlier, "in every round"), rows)
                + "\nWorse than " + earlier + " in every round: "
                + (worse.isEmpty() ? "nothing" : String.join("; ", worse)) + ".\n"
                + (hasFewRounds
                        ? "So few rounds often differ by chance. Repeat with --rounds " + ROUNDS_MIN + ".\n"
                        : "");
    }
}
