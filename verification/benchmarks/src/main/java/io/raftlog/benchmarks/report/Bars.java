package io.raftlog.benchmarks.report;

import java.awt.Color;
import java.awt.Font;
import java.awt.Graphics2D;
import java.awt.RenderingHints;
import java.awt.image.BufferedImage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import javax.imageio.ImageIO;

/**
 * Draws panels of horizontal bars, one below the other, each on its own linear scale from zero. A
 * bar is a median, and the line across it runs from the lowest value to the highest.
 */
final class Bars {
  /** Positions and sizes, in pixels. */
  private static final int WIDTH = 900;

  private static final int MARGIN = 10;
  private static final int ZERO_X = 230;
  private static final int LONGEST = 410;
  private static final int ROW = 20;
  private static final int THICKNESS = 14;
  private static final int FONT_SIZE = 13;

  /** Renders the image at twice its nominal resolution, so that the text stays sharp. */
  private static final int ZOOM = 2;

  private static final int OURS = 0xd6604d;
  private static final int SYNCS = 0x6699cc;
  private static final int NO_SYNC = 0xcccccc;

  record Bar(String label, boolean syncs, Spread spread) {
    /** Whether the bar shows raftlog, on a member or through a client. */
    boolean isOurs() {
      return label.startsWith("raftlog");
    }
  }

  record Panel(String title, List<Bar> bars) {}

  private Bars() {}

  static void draw(Path file, List<Panel> panels) throws IOException {
    int height = ROW * panels.stream().mapToInt(panel -> panel.bars().size() + 2).sum();
    BufferedImage image =
        new BufferedImage(ZOOM * WIDTH, ZOOM * height, BufferedImage.TYPE_INT_RGB);
    Graphics2D canvas = image.createGraphics();
    canvas.scale(ZOOM, ZOOM);
    canvas.setRenderingHint(
        RenderingHints.KEY_TEXT_ANTIALIASING, RenderingHints.VALUE_TEXT_ANTIALIAS_ON);
    canvas.setColor(Color.WHITE);
    canvas.fillRect(0, 0, WIDTH, height);
    for (Panel panel : panels) {
      canvas.translate(0, ROW);
      canvas.setColor(Color.BLACK);
      canvas.setFont(new Font(Font.SANS_SERIF, Font.BOLD, FONT_SIZE));
      canvas.drawString(panel.title(), MARGIN, 0);
      canvas.setFont(new Font(Font.SANS_SERIF, Font.PLAIN, FONT_SIZE));
      double most =
          panel.bars().stream().mapToDouble(bar -> bar.spread().max()).max().orElseThrow();
      for (Bar bar : panel.bars()) {
        canvas.translate(0, ROW);
        draw(canvas, bar, LONGEST / most);
      }
      canvas.translate(0, ROW);
    }
    canvas.dispose();
    ImageIO.write(image, "png", file.toFile());
  }

  /** Draws one bar, with the baseline of its labels at y = 0. */
  private static void draw(Graphics2D canvas, Bar bar, double scale) {
    Spread spread = bar.spread();
    int top = 2 - THICKNESS;
    canvas.setColor(new Color(bar.isOurs() ? OURS : bar.syncs() ? SYNCS : NO_SYNC));
    canvas.fillRect(ZERO_X, top, (int) Math.ceil(spread.median() * scale), THICKNESS);
    canvas.setColor(Color.BLACK);
    int from = ZERO_X + (int) (spread.min() * scale);
    int to = ZERO_X + (int) (spread.max() * scale);
    canvas.fillRect(from, top + THICKNESS / 2, to - from, 1);
    String label = bar.label();
    canvas.drawString(label, ZERO_X - MARGIN - canvas.getFontMetrics().stringWidth(label), 0);
    canvas.drawString(spread.text(Figures::number), to + MARGIN, 0);
  }
}
