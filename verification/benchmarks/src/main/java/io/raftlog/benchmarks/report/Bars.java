package io.raftlog.benchmarks.report;

import io.raftlog.benchmarks.load.Measurement;
import java.awt.Color;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.knowm.xchart.BitmapEncoder;
import org.knowm.xchart.CategoryChart;
import org.knowm.xchart.CategoryChartBuilder;
import org.knowm.xchart.style.CategoryStyler;
import org.knowm.xchart.style.Styler;

/** Draws one figure of a cell as bars: the median of each contender, in descending order. */
final class Bars {
  private static final int WIDTH = 1_400;
  private static final int HEIGHT = 440;

  private enum Kind {
    OURS("raftlog: syncs before it answers", 0xb2182b),
    SYNCS("syncs before it answers", 0x4477aa),
    NO_SYNC("does not sync", 0xbbbbbb);

    private final String title;
    private final int color;

    Kind(String title, int color) {
      this.title = title;
      this.color = color;
    }
  }

  private record Bar(String contender, Kind kind, double value) {}

  private Bars() {}

  static void draw(
      Path file, String title, Cell cell, Function<Measurement, @Nullable Double> figure)
      throws IOException {
    List<Bar> bars =
        cell.contenders().stream()
            .map(
                who ->
                    new Bar(who, kind(cell, who), cell.spread(who, figure).orElseThrow().median()))
            .sorted(Comparator.comparingDouble(Bar::value).reversed())
            .toList();
    CategoryChart chart =
        new CategoryChartBuilder().width(WIDTH).height(HEIGHT).title(title).build();
    CategoryStyler styler = chart.getStyler();
    styler.setChartBackgroundColor(Color.WHITE);
    styler.setLegendPosition(Styler.LegendPosition.InsideNE);
    styler.setPlotGridVerticalLinesVisible(false);
    styler.setOverlapped(true);
    styler.setYAxisMin(0.0);
    styler.setYAxisDecimalPattern("#,##0.#");
    // A series has one colour, so each kind is a series with gaps.
    for (Kind kind : bars.stream().map(Bar::kind).distinct().sorted().toList()) {
      List<@Nullable Double> values = new ArrayList<>();
      bars.forEach(bar -> values.add(bar.kind() == kind ? bar.value() : null));
      chart
          .addSeries(kind.title, bars.stream().map(Bar::contender).toList(), values)
          .setFillColor(new Color(kind.color));
    }
    BitmapEncoder.saveBitmap(chart, file.toString(), BitmapEncoder.BitmapFormat.PNG);
  }

  private static Kind kind(Cell cell, String contender) {
    if (Cell.isOurs(contender)) {
      return Kind.OURS;
    }
    return cell.syncs(contender) ? Kind.SYNCS : Kind.NO_SYNC;
  }
}
