/** Tests that `validate:failovers` fails on recordings that the model does not match. CI runs it on the real ones. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { checkSeries, passes } from "../../../tools/validation/failovers/compare.ts";
import { unmodelledSettings } from "../../../tools/validation/failovers/programs.ts";
import { readSeries } from "../../../tools/validation/failovers/recording.ts";

const FOLDER = "tools/recordings/failovers";

/** Reads Galera's recorded losses of a follower, with changes to the settings and to each trial. */
function galera(settings: object, changes: object) {
  const file = JSON.parse(readFileSync(`${FOLDER}/galera.json`, "utf8")) as {
    series: { settings: object; trials: { event: string }[] }[];
  };
  const series = file.series.map((one) => ({
    settings: { ...one.settings, ...settings },
    trials: one.trials
      .filter(({ event }) => event === "follower-power")
      .map((trial) => ({ ...trial, ...changes })),
  }));
  return readSeries(JSON.stringify({ ...file, series }));
}

describe("validate:failovers", () => {
  it.each([
    ["passes the recording", {}, {}, true],
    ["follows a timer", { "evs.suspect_timeout": "PT14S" }, { outageMs: 15_000 }, true],
    ["fails a time that does not follow its timer", { "evs.suspect_timeout": "PT14S" }, {}, false],
    ["fails a longer outage", {}, { outageMs: 15_000 }, false],
    ["fails an outage until the repair", {}, { untilReturn: true }, false],
    ["fails the loss of one write", {}, { acknowledgedLost: 1 }, false],
  ])("%s", (_, settings, changes, expected) => {
    expect(passes(checkSeries(galera(settings, changes), 3))).toBe(expected);
  });

  it("counts MongoDB's time until the new primary, even if the old one accepts writes", () => {
    const trials = [{ event: "leader-cut", outageMs: 12_000, acknowledgedLost: 50 }];
    const series = [{ settings: { writeConcern: "w: 1", catchUpTimeoutMillis: 0 }, trials }];
    const checks = checkSeries(
      readSeries(JSON.stringify({ application: "mongodb", version: "8.0", series })),
      3,
    );
    expect(checks.map(({ agrees }) => agrees)).toEqual([true, true]);
  });

  it("names the settings that no profile reads", () => {
    const found = galera({ "evs.install_timeout": "PT1S" }, {}).flatMap(({ program, settings }) =>
      unmodelledSettings(program, settings),
    );
    expect(found).toEqual(["evs.install_timeout"]);
  });

  it("rejects an unknown event", () => {
    expect(() => galera({}, { event: "meteor" })).toThrow(/trials\[0\]\.event: expected one of.*meteor/);
  });
});
