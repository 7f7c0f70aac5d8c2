/** SEATRIAL_CHECK_SEEDS sets the number of edited sets of applications, and SEATRIAL_SEED the first seed. */
import { describe, expect, it } from "vitest";
import { formatCheck } from "../../src/app/experiments/check-folder.ts";
import type { CheckResult } from "../../src/base/check/result.ts";
import { readCheckInput } from "../../src/check/input.ts";
import { openBaseline } from "../../src/check/open-check.ts";
import { reviewCheck } from "../../src/check/review.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import {
  type Application,
  generateApplication,
  pick,
  WEAKNESSES,
  type WeaknessName,
} from "../../tools/generators/applications.ts";
import {
  type Edit,
  type Files,
  HARMFUL_EDITS,
  HARMLESS_EDITS,
  unedited,
} from "../../tools/generators/edits.ts";
import { assess, seeds, sized } from "./harness.ts";

const REPLICAS_MAX = sized(2, 6);

function sourceOf(files: Files) {
  return withTexts(
    NO_FILES,
    "",
    Object.entries(files).map(([path, text]) => ({ path: `k8s/${path}`, text })),
  );
}

/** Passes a result through the JSON output, as a user does. */
function baselineOf(result: CheckResult) {
  const json = formatCheck({ review: reviewCheck(result), folder: "out", files: [] }, "json");
  return openBaseline("k8s/before.json", sourceOf({ "before.json": json }), new Problems());
}

function wellBuiltDeployment(seed: string): Application {
  const application = generateApplication(seed, "sound", undefined, REPLICAS_MAX);
  return application.manifests[0]?.kind === "Deployment" ? application : wellBuiltDeployment(`${seed}+`);
}

describe("a check against a baseline", () => {
  it.each(seeds(1))("passes every harmless edit, and fails every harmful one (seed %s)", async (seed) => {
    const random = new RandomStreams(seed).stream("edits");
    const weakness = pick(random, Object.keys(WEAKNESSES) as WeaknessName[]);
    const weak = generateApplication(seed, "weak", weakness, REPLICAS_MAX);
    const sound = wellBuiltDeployment(seed);
    const options = { name: "test", settings: { cluster: {}, objectives: [] }, warn: () => {} };
    const checked = (target: Application, edit: Edit) => {
      const files = { ...unedited(target === weak ? sound : weak), ...edit(target, random) };
      return assess(readCheckInput(["k8s"], sourceOf(files), options));
    };
    const baseline = baselineOf(await checked(weak, unedited));

    const wrong: string[] = [];
    for (const [name, edit] of Object.entries(HARMLESS_EDITS)) {
      const target = pick(random, [weak, weak, sound]);
      const review = reviewCheck(await checked(target, edit), { baseline, failOn: "warning" });
      const reasons = review.findings.filter(({ fails }) => fails).map(({ id, baseline }) => [id, baseline]);
      if (!review.passed)
        wrong.push(
          `${name} of ${target.weakness ?? "sound"} fails: ${JSON.stringify([reasons, review.baseline?.lost])}`,
        );
    }
    for (const [name, { edit, failOn, harmsAny }] of Object.entries(HARMFUL_EDITS)) {
      const target = harmsAny ? pick(random, [weak, sound]) : sound;
      const review = reviewCheck(await checked(target, edit), { baseline, failOn });
      if (review.passed) wrong.push(`${name} of ${target.weakness ?? "sound"} passes`);
      for (const { id } of review.baseline?.fixed ?? []) wrong.push(`${name} fixes ${id}`);
    }
    expect(wrong).toEqual([]);
  });
});
