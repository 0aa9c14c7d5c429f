package dev.ashlar.common.metrics;

import java.math.BigDecimal;

/** Writer of a page in Prometheus' text format. It escapes nothing: names and labels are never a client's text. */
public final class PrometheusText {
    private final StringBuilder text = new StringBuilder();
    private String family = "";

    /** Begins a metric. The samples that follow belong to it. */
    public PrometheusText family(String name, String type, String help) {
        family = name;
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        return this;
    }

    public void gauge(String name, String help, long value) {
        family(name, "gauge", help).sample("", "", value);
    }

    public void counter(String name, String help, long value) {
        family(name, "counter", help).sample("", "", value);
    }

    public void sample(String suffix, String labels, long value) {
        line(suffix, labels, Long.toString(value));
    }

    /** @param count observations up to the bound, those of the lower buckets included */
    public void bucket(String labels, double bound, long count) {
        bucket(labels, plain(bound), count);
    }

    /** Ends a histogram. */
    public void totals(String labels, long count, double sum) {
        bucket(labels, "+Inf", count);
        line("_sum", labels, plain(sum));
        sample("_count", labels, count);
    }

    private void bucket(String labels, String bound, long count) {
        sample("_bucket", (labels.isEmpty() ? "" : labels + ",") + "le=\"" + bound + "\"", count);
    }

    private void line(String suffix, String labels, String value) {
        text.append(family).append(suffix).append(labels.isEmpty() ? "" : "{" + labels + "}");
        text.append(' ').append(value).append('\n');
    }

    private static String plain(double number) {
        return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
