/** Checks that the comparison with Karpenter can fail. CI runs `npm run conformance` on all recordings. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { packageFile } from "../../../src/base/package-files.ts";
import { autoscalingReplayOf } from "../../../tools/validation/autoscaling/replay.ts";

const FOLDER = "tools/recordings/karpenter";
const textOf = (name: string): string => readFileSync(packageFile(`${FOLDER}/${name}`), "utf8");
const differencesOf = (text: string) =>
  autoscalingReplayOf(JSON.parse(text))
    ?.run()
    .all.map(({ what }) => what);

describe("the Karpenter recordings", () => {
  it.each([
    ["disrupt-spot-01.json", /("spotToSpotConsolidation": ?)false/, "$1true", "stays"],
    ["disrupt-pdb-01.json", /("disruptionsAllowed": ?)0/, "$1 1", "command"],
    ["provision-affinity-08.json", /Respect/, "Ignore", "newNodeClaims"],
  ])("differ if the input of %s is changed", (name, pattern, replacement, field) => {
    expect(differencesOf(textOf(name))).toEqual([]);
    expect(differencesOf(textOf(name).replace(pattern, replacement))).toContain(field);
  });

  it("are rejected without outcomes", () => {
    const data = { ...JSON.parse(textOf("disrupt-pdb-01.json")), outcomes: [] };
    expect(() => autoscalingReplayOf(data)).toThrow("outcomes: expected at least one outcome");
  });
});
