import { describe, expect, it } from "vitest";
import { durationIn } from "../../../src/scenario/init/table/durations.ts";

describe("The duration in a cell", () => {
  it.each<[number | string, string[]]>([
    [0, ["0", "≈0", "零", "0 (no data loss)"]],
    [0, ["No data loss", "kein Datenverlust", "aucune perte", "不允许丢失", "障害直前"]],
    [900, ["15 мин", "Tier 1 (15 min)", "P1: 15 Minuten", "十五分钟", "15분", "15 นาที", "15-minute"]],
    [1800, ["30 mins.", "半小时", "RTO≤30min", "30分钟以内", ".5h", "三十分钟"]],
    [5400, ["1,5 h", "1 hour and 30 minutes", "一个半小时", "1時間半", "1時間30分", "1 ч. 30 мин."]],
    [7200, ["2 ч", "2時間", "两小时", "2 godz.", "2 timer", "2 Std.", "Gold - 2h", "2级（2小时）"]],
    [604_800, ["1 week", "一周"]],
    ["none", ["Gold", "Tier 1", "Tier 1 critical", "P1", "Stufe 2", "金牌", "一级", "2级"]],
    ["none", ["Class A", "B", "High", "Mission-critical", "A级"]],
    ["unclear", ["Sync", "Daily", "geen verlies", "Sync 1", "Gold (sync)"]],
    ["unclear", ["15 mionaid", "30", "2-4h", "约1-2小时", "一两天", "1,000s", "-5m", "1/2 h", "1h30"]],
    [
      "unclear",
      ["4h or 15m", "4h\n15m", "1个工作日", "two hours", "near zero", "分钟级", "Gold (15 mionaid)"],
    ],
  ])("is %s in %j", (expected, cells) =>
    expect(cells.map((cell) => [cell, durationIn(cell, {})])).toEqual(cells.map((cell) => [cell, expected])),
  );

  it("takes the header's unit only for a bare number", () =>
    expect(["max 4", "Tier 4", "4 - Low"].map((cell) => durationIn(cell, { unit: 60 }))).toEqual([
      240,
      "none",
      "unclear",
    ]));
});
