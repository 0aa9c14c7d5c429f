package dev.ashlar.measure.report;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import dev.ashlar.bench.report.Numbers;

/** An SVG picture of horizontal bars: panels side by side, each with a scale of its own and groups of one bar a series. */
public final class BarChart {
    /** Colours that people with a colour deficiency can tell apart, from the palette of Okabe and Ito. */
    private static final List<String> COLOURS = List.of("#0072b2", "#56b4e9", "#009e73", "#e69f00", "#cc79a7");

    private static final String PEER_COLOUR = "#999999";
    private static final int PANEL_WIDTH = 420;
    private static final int LABEL_WIDTH = 110;
    private static final int BAR_LENGTH_MAX = 260;
    private static final int BAR_HEIGHT = 15;
    private static final int TOP = 62;
    private static final int LEGEND_WIDTH = 150;

    private record Group(String label, List<Double> values) {}

    private record Panel(String title, List<Group> groups) {}

    private final List<String> series;
    private final List<Panel> panels = new ArrayList<>();
    private final StringBuilder shapes = new StringBuilder();

    /** @param series names for the legend; the last one, the peer, is grey */
    public BarChart(List<String> series) {
        this.series = List.copyOf(series);
    }

    /** Begins the next panel. */
    public void panel(String title) {
        panels.add(new Panel(title, new ArrayList<>()));
    }

    /** Adds a group to the last panel, with one value for each series. */
    public void group(String label, List<Double> values) {
        panels.getLast().groups().add(new Group(label, values));
    }

    /** The whole document. */
    public String svg() {
        shapes.setLength(0);
        for (int i = 0; i < series.size(); i++) {
            bar(10 + i * LEGEND_WIDTH, 10, BAR_HEIGHT, i, series.get(i));
        }
        int height = 0;
        for (int i = 0; i < panels.size(); i++) {
            height = Math.max(height, draw(panels.get(i), 10 + i * PANEL_WIDTH));
        }
        int width = Math.max(panels.size() * PANEL_WIDTH, series.size() * LEGEND_WIDTH) + 10;
        return String.format(Locale.ROOT, """
                <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %1$d %2$d" width="%1$d" font-family="sans-serif" font-size="12">
                <rect width="%1$d" height="%2$d" fill="#fff"/>
                %3$s</svg>
                """, width, height, shapes);
    }

    /** Returns the lower edge of the panel. */
    private int draw(Panel panel, int left) {
        double most = panel.groups().stream()
                .flatMap(group -> group.values().stream())
                .reduce(1.0, Math::max);
        text(left, TOP - 22, " font-weight=\"bold\"", panel.title());
        int top = TOP;
        for (Group group : panel.groups()) {
            text(left, top, "", group.label());
            for (int i = 0; i < series.size(); i++, top += BAR_HEIGHT) {
                double value = group.values().get(i);
                bar(left + LABEL_WIDTH, top, (int) Math.ceil(value / most * BAR_LENGTH_MAX), i, Numbers.whole(value));
            }
            top += BAR_HEIGHT;
        }
        return top;
    }

    private void bar(int left, int top, int length, int ofSeries, String label) {
        String colour = ofSeries == series.size() - 1 ? PEER_COLOUR : COLOURS.get(ofSeries % COLOURS.size());
        shapes.append(String.format(
                Locale.ROOT,
                "<rect x=\"%d\" y=\"%d\" width=\"%d\" height=\"%d\" fill=\"%s\"/>",
                left,
                top,
                length,
                BAR_HEIGHT - 2,
                colour));
        text(left + length + 5, top, "", label);
    }

    private void text(int left, int top, String attributes, String text) {
        shapes.append(String.format(
                Locale.ROOT,
                "<text x=\"%d\" y=\"%d\"%s>%s</text>%n",
                left,
                top + BAR_HEIGHT - 4,
                attributes,
                text.replace("&", "&amp;").replace("<", "&lt;")));
    }
}
