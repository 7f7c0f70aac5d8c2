/** SEATRIAL_CHECK_SEEDS sets the number of generated sets, and SEATRIAL_SEED the first seed. */
import { sum } from "d3-array";
import { beforeAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { type Finding, SEVERITIES } from "../../src/base/check/result.ts";
import type { CheckAssessment } from "../../src/check/types.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { rankCauses } from "../../src/report/causes.ts";
import { loadScenario } from "../../src/scenario/compile/compile.ts";
import {
  generateApplication,
  manifestText,
  WEAKNESSES,
  type WeaknessName,
} from "../../tools/generators/applications.ts";
import { withDecoys } from "../../tools/generators/decoys.ts";
import { assessed, seeds, sized } from "./harness.ts";

const WELL_BUILT = sized(4, 12);
const REPLICAS_MAX = sized(3, 6);
const KINDS = Object.keys(WEAKNESSES) as WeaknessName[];

describe.each(seeds(1))("check, on generated applications with decoy fields (seed %s)", (seed) => {
  const weak = KINDS.map((kind) => generateApplication(seed, kind.toLowerCase(), kind, REPLICAS_MAX));
  const sound = Array.from({ length: WELL_BUILT }, (_, index) =>
    generateApplication(seed, `sound-${index}`, undefined, REPLICAS_MAX),
  );
  const text = manifestText([...weak, ...sound].flatMap((one) => withDecoys(seed, one).manifests));
  let result: CheckAssessment;
  beforeAll(async () => {
    result = await assessed(text);
  });
  const findingsOf = (name: string) => result.findings.filter(({ subject }) => subject.endsWith(`/${name}`));
  const outages = () => result.findings.filter(({ figures }) => figures.downSeconds >= 1.5);

  it("finds each planted weakness, and nothing in well-built applications", () => {
    const missed = KINDS.filter((kind) => {
      const { rule, severity } = WEAKNESSES[kind];
      return !findingsOf(kind.toLowerCase()).some(
        (one) => one.rule === rule && SEVERITIES.indexOf(one.severity) <= SEVERITIES.indexOf(severity),
      );
    });
    expect(missed).toEqual([]);
    expect(sound.flatMap(({ name }) => findingsOf(name).map(({ id }) => id))).toEqual([]);
    expect(result.unchecked).toEqual([]);
    expect(result.services).toHaveLength(weak.length + sound.length);
  });

  it("blames the planted field in every finding, at its line", () => {
    const lines = text.split("\n");
    const keyAt = (line: number) => /^\s*"?([^":]+)/.exec(lines[line - 1] ?? "")?.[1];
    for (const kind of KINDS) {
      // Some weaknesses are planted without a budget, which is a weakness of its own if the pods start slowly.
      const planted = findingsOf(kind.toLowerCase()).filter(
        ({ rule, condition }) => rule !== "drain-outage" || !condition,
      );
      for (const { id, setting, line, why } of planted)
        expect.soft([setting, keyAt(line)], `${id}: ${why}`).toEqual(WEAKNESSES[kind].planted);
    }
  });

  it("gives every outage stages that add up to it", () => {
    expect(outages().length).toBeGreaterThan(10);
    for (const { id, stages = [], figures } of outages())
      expect
        .soft(
          sum(stages, ({ seconds }) => seconds),
          id,
        )
        .toBeCloseTo(figures.downSeconds, 6);
  });

  it("names the cause and the setting that `run` names for the replay", () => {
    const files = withTexts(NO_FILES, "", result.replayFiles());
    const causesInReplay = ({ scenario = "", subject }: Finding) => {
      const { model, policies } = present(loadScenario(scenario, files).compiled, "the replay is valid");
      const run = simulate(model, present(policies[0], "a scenario has a policy"), 0);
      return rankCauses([run], subject).map(({ kind, objects, roots, setting }) => ({
        kind,
        object: objects[0],
        roots,
        setting,
      }));
    };
    for (const finding of outages()) {
      const { id, cause, setting = "" } = finding;
      expect.soft(causesInReplay(finding), id).toContainEqual({ ...cause, setting });
    }
  });
});
