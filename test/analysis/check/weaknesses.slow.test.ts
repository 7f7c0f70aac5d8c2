/** SEATRIAL_CHECK_SEEDS sets the number of generated sets, and SEATRIAL_SEED the first seed. */
import { describe, expect, it } from "vitest";
import { SEVERITIES } from "../../../src/base/check/result.js";
import {
  generateApplication,
  WEAKNESSES,
  type WeaknessName,
} from "../../../tools/generators/applications.js";
import { assessed, seeds } from "./harness.js";

const WELL_BUILT = 12;

describe("check, on generated applications", () => {
  it.each(
    seeds(1),
  )("finds each planted weakness, and nothing in well-built applications (seed %s)", async (seed) => {
    const kinds = Object.keys(WEAKNESSES) as WeaknessName[];
    const weak = kinds.map((kind) => generateApplication(seed, kind.toLowerCase(), kind));
    const sound = Array.from({ length: WELL_BUILT }, (_, index) =>
      generateApplication(seed, `sound-${index}`),
    );
    const result = await assessed([...weak, ...sound].flatMap(({ manifests }) => manifests));
    const findingsOf = (name: string) =>
      result.findings.filter(({ subject }) => subject.endsWith(`/${name}`));

    const missed = kinds.filter((kind) => {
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
});
