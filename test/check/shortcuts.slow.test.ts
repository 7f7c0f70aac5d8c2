/** SEATRIAL_CHECK_SEEDS sets the number of generated sets, and SEATRIAL_SEED the first seed. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { bestPlacement } from "../../src/check/trials/placement.ts";
import { apartProbe, sampleProbe } from "../../src/check/trials/probes.ts";
import { runTrials } from "../../src/check/trials/run-trials.ts";
import { setupOf } from "../../src/check/trials/setup.ts";
import { SHORTCUTS, type Shortcut, Simulator } from "../../src/check/trials/simulator.ts";
import type { TrialJob } from "../../src/check/trials/types.ts";
import { generateApplication, WEAKNESSES, type WeaknessName } from "../../tools/generators/applications.ts";
import { generateNodes } from "../../tools/generators/clusters.ts";
import { jobFor, jobsFor, seeds, sized } from "./harness.ts";

const resultsWith = (job: TrialJob, shortcuts: readonly Shortcut[]) =>
  runTrials(job, 0, new Simulator(job, shortcuts));

describe("the shortcuts of the trials", () => {
  it.each(seeds(1))("together change no result (seed %s)", (seed) => {
    // Eight consecutive seeds cover every weakness.
    const kinds = (Object.keys(WEAKNESSES) as WeaknessName[]).filter(
      (_, at) => (at + Number(seed)) % sized(8, 4) === 0,
    );
    const manifests = kinds.flatMap(
      (kind, index) => generateApplication(seed, `app-${index}`, kind, 3).manifests,
    );
    for (const { original } of jobsFor(manifests))
      expect.soft(resultsWith(original, SHORTCUTS), original.name).toEqual(resultsWith(original, []));
  });

  it("each change no result by themselves", () => {
    const job = jobFor(generateApplication("1", "web", "oneReplica", 3).manifests).original;
    const expected = resultsWith(job, []);
    for (const shortcut of SHORTCUTS) expect(resultsWith(job, [shortcut]), shortcut).toEqual(expected);
  });

  it("put each pod on its node of a whole run, whatever its controller", () => {
    const labels = { app: "web" };
    const spec = { containers: [{ name: "web", image: "web:1" }] };
    // The selectors overlap, so it matters which pods the default constraints count.
    const workload = (kind: string, name: string, fields = {}) => ({
      apiVersion: "apps/v1",
      kind,
      metadata: { name },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels: { ...labels, name } }, spec },
        ...fields,
      },
    });
    const job = jobFor([
      workload("Deployment", "stateless", { replicas: 2 }),
      workload("DaemonSet", "daemon"),
      workload("StatefulSet", "stateful", { replicas: 3, serviceName: "web" }),
      { apiVersion: "v1", kind: "Pod", metadata: { name: "bare", labels }, spec },
      {
        apiVersion: "v1",
        kind: "Service",
        metadata: { name: "web" },
        spec: { selector: labels, ports: [{ port: 80 }] },
      },
    ]).original;
    const simulator = new Simulator(job);
    const setup = setupOf(job, simulator);
    expect(setup.start.pods.size).toBe(4);
    for (let sample = 5; sample < 15; sample++) {
      const probe = sampleProbe(setup, sample);
      const { pods } = simulator.run({ ...setup.model, horizonUs: setup.warmUpUs }, probe).result;
      expect(simulator.layoutUnder(probe), `sample ${sample}`).toMatchObject(
        pods.map(({ workload, node }) => ({ workload, node })),
      );
    }
  });

  it("start no pod on a node whose taint it tolerates only for a limited time", () => {
    const taint = { key: "maintenance", effect: "NoExecute" };
    const tolerations = JSON.stringify([{ ...taint, operator: "Exists", tolerationSeconds: 30 }]);
    const text = JSON.stringify(generateApplication("1", "web", "oneReplica", 3).manifests);
    const nodes = generateNodes({ zones: 3, nodesPerZone: 2, cores: 4 });
    const jobs = jobsFor([
      ...nodes.map((node) => (node === nodes.at(-1) ? { ...node, spec: { taints: [taint] } } : node)),
      ...JSON.parse(text.replace('"containers":', `"tolerations":${tolerations},"containers":`)),
    ]);
    const { original } = present(jobs.at(-1), "the workload's job follows that of the whole cluster");
    const placementWith = (shortcuts: readonly Shortcut[]) => {
      const simulator = new Simulator(original, shortcuts);
      return bestPlacement(setupOf(original, simulator), simulator);
    };
    expect(placementWith(["schedulerAlone"])).toEqual(placementWith([]));
  });

  it.each([
    [1, true],
    [2, false],
  ])("ask the scheduler alone only if pods start on any node (%i with one claim)", (replicas, isAlone) => {
    const text = JSON.stringify(generateApplication("1", "web", "sharedClaim", 3).manifests);
    const job = jobFor(JSON.parse(text.replace('"replicas":1', `"replicas":${replicas}`))).original;
    const simulator = new Simulator(job);
    const layout = simulator.layoutUnder(apartProbe(setupOf(job, simulator), false));
    expect(layout !== undefined).toBe(isAlone);
  });
});
