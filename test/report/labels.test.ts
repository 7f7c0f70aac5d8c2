/** The failure labels above a chart must stay readable, however close together the failures are. */
import { describe, expect, it } from "vitest";
import { labelsOf } from "../../src/report/page/labels.js";

describe("failure labels", () => {
  it("are merged at the same position, and move up a row to avoid an overlap", () => {
    const markers = [
      { name: "rack", x: 100 },
      { name: "line", x: 100 },
      { name: "near", x: 130 },
      { name: "far", x: 300 },
    ];
    expect(labelsOf(markers, 50, 400)).toEqual([
      { text: "rack, line", x: 100, row: 0 },
      { text: "near", x: 130, row: 1 },
      { text: "far", x: 300, row: 0 },
    ]);
  });

  it("never overlap or leave the chart, even at phone width", () => {
    const markers = Array.from({ length: 60 }, (_, index) => ({
      name: `failure-${index % 7}`,
      x: 52 + 5 * (index % 55),
    }));
    const labels = labelsOf(markers, 52, 340);
    expect(labels.length).toBeGreaterThan(3);
    for (const { text, x, row } of labels) {
      expect(x).toBeGreaterThanOrEqual(52);
      expect(x + text.length * 7).toBeLessThanOrEqual(340);
      const others = labels.filter((one) => one.row === row && one.x > x);
      for (const other of others) expect(other.x).toBeGreaterThan(x + text.length * 7);
    }
  });

  it("fall back to a count if the names do not fit on one line", () => {
    const markers = Array.from({ length: 9 }, (_, index) => ({ name: `a-long-name-${index}`, x: 60 }));
    expect(labelsOf(markers, 50, 300)).toEqual([{ text: "a-long-name-0 and 8 more", x: 60, row: 0 }]);
    expect(labelsOf(markers, 50, 150).map(({ text }) => text)).toEqual(["9 failures"]);
  });
});
