/** SEATRIAL_CHECK_SEEDS sets the number of random clusters, and SEATRIAL_SEED the first seed. */
import { describe, expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { generateApplication, WEAKNESSES, type WeaknessName } from "../../tools/generators/applications.ts";
import { generateNodes, generateSnapshot } from "../../tools/generators/clusters.ts";
import { assessed, seeds, sized, verdicts } from "./harness.ts";

/** The others name zones and hosts that a random cluster does not have. */
const KINDS = (Object.keys(WEAKNESSES) as WeaknessName[]).filter(
  (kind) => kind !== "oneNode" && kind !== "oneZone",
);

function randomCluster(seed: string): Record<string, unknown>[] {
  const random = new RandomStreams(seed).stream("cluster");
  const shape = { zones: 1 + random.below(3), nodesPerZone: 2 + random.below(2), cores: 16 };
  // One cluster in four has no pods yet, and one in four no nodes either.
  const form = Number(seed) % 4;
  const applications = Array.from({ length: form < 2 ? sized(3, 5) : 2 }, (_, index) => {
    const kind = random.below(3) === 0 ? undefined : KINDS[random.below(KINDS.length)];
    // The running pods would break their own anti-affinity. One drain then blocks the next, which single drains miss.
    const isImpossible = form < 2 && kind === "noZoneForSurge" && shape.zones < 3;
    return generateApplication(seed, `app-${index}`, isImpossible ? undefined : kind, 4);
  });
  if (form < 2) return generateSnapshot(seed, shape, applications);
  return [...(form === 2 ? generateNodes(shape) : []), ...applications.flatMap(({ manifests }) => manifests)];
}

describe("the pruned set of trials", () => {
  it.each(seeds(2))("finds what the exhaustive set finds, in fewer runs (seed %s)", async (seed) => {
    const manifests = randomCluster(seed);
    const pruned = await assessed(manifests);
    const exhaustive = await assessed(manifests, { exhaustive: true });
    expect(verdicts(pruned)).toEqual(verdicts(exhaustive));
    expect(pruned.runs).toBeLessThan(exhaustive.runs);
  });

  it("finds a weakness in the first random snapshot, so that the comparison can fail", async () => {
    expect(verdicts(await assessed(randomCluster("1")))).not.toEqual([]);
  });

  it("calls an outage a warning if it needs an earlier drain whose replacement is still starting", async () => {
    const result = await assessed(randomCluster("1798700015"));
    expect(verdicts(result)).toEqual(["warning drain-outage:deployment/team-1/app-1"]);
  });
});
