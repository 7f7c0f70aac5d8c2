/** SEATRIAL_CHECK_SEEDS sets the number of generated sets, and SEATRIAL_SEED the first seed. */
import { describe, expect, it } from "vitest";
import { isMapping } from "../../src/base/units/plain-data.ts";
import type { KnownShapes, PendingJob } from "../../src/check/jobs.ts";
import { runTrials } from "../../src/check/trials/run-trials.ts";
import type { TrialJob, TrialResults } from "../../src/check/trials/types.ts";
import { BadInput } from "../../src/experiments/input/bad-input.ts";
import { generateApplication, WEAKNESSES, type WeaknessName } from "../../tools/generators/applications.ts";
import { assessed, jobFor, jobsFor, seeds, sized } from "./harness.ts";

type Manifest = Record<string, unknown>;

const unshared = (job: TrialJob): TrialResults => runTrials(job, 0);
const resultsByShape = new Map<string, TrialResults>();

/** Simulates each shape once, as a check does. */
function shared({ key, job, restored }: PendingJob): TrialResults {
  const results = resultsByShape.get(key) ?? runTrials(job(), 0);
  resultsByShape.set(key, results);
  return restored(results);
}

/** The same application under each name. */
function named(name: string, weakness: WeaknessName = "oneReplica", namespace = "shop"): Manifest[] {
  const { manifests } = generateApplication("1", "NAME", weakness);
  return JSON.parse(
    JSON.stringify(manifests)
      .replaceAll("NAME", name)
      .replace(/team-\d/g, namespace),
  );
}

/** Yields a copy of the data for each leaf, with that leaf changed. */
function* leafEdits(data: unknown, path = ""): Generator<[path: string, edited: unknown]> {
  if (typeof data === "number") yield [path, data + 1];
  else if (typeof data === "string") yield [path, data.replace(/\d+|$/, (found) => `${found}0`)];
  else if (Array.isArray(data) || isMapping(data)) {
    for (const [key, member] of Object.entries(data)) {
      for (const [below, edited] of leafEdits(member, `${path}/${key}`))
        yield [below, Array.isArray(data) ? data.with(Number(key), edited) : { ...data, [key]: edited }];
    }
  }
}

describe("the shape of a group", () => {
  it.each(seeds(1))("gives the results of the group itself (seed %s)", (seed) => {
    // Five consecutive seeds cover every weakness.
    const kinds = [...(Object.keys(WEAKNESSES) as WeaknessName[]), undefined].filter(
      (_, at) => (at + Number(seed)) % sized(5, 1) === 0,
    );
    const jobs = jobsFor(
      kinds.flatMap((kind, index) => generateApplication(seed, `app-${index}`, kind, 3).manifests),
    );
    const renamed = jobs.filter(({ job, original }) => job() !== original);
    expect(renamed.length).toBeGreaterThan(jobs.length / 2);
    for (const job of renamed) expect.soft(shared(job), job.original.name).toEqual(unshared(job.original));
  });

  it("puts awkward names back, and leaves the other words alone", () => {
    for (const [name, namespace] of [
      ["a", "a"],
      ["pod", "node"],
      ["web-1", "web"],
      ["replica", "zone-a"],
      ["zq000001qz", "zq000001qz"],
      ["x-metrics", "x-metrics"],
      ["operator", "operator"],
    ] as const) {
      const job = jobFor(named(name, "sharedClaim", namespace));
      expect.soft(shared(job), name).toEqual(unshared(job.original));
    }
  });

  it("keeps a targetPort of 0, which means the Service's own port", () => {
    const text = JSON.stringify(named("web-operator"))
      .replace("registry.example/web-operator:1", "kube-rbac-proxy:1")
      .replace('"ports":[{"port":8080}]', '"ports":[{"port":8080,"targetPort":0}]');
    const job = jobFor(JSON.parse(text));
    expect(job.key).toContain('"targetPort":0');
    // Only a monitoring system calls the port of kube-rbac-proxy.
    expect(shared(job).checked).toEqual([]);
  });

  it("is the same for groups that differ in names, images, ports and requests", () => {
    const other = JSON.stringify(named("cart", "oneReplica", "other"))
      .replaceAll("8080", "3000")
      .replace(/"cpu":"\w+"/, '"cpu":"7"');
    expect(jobFor(JSON.parse(other)).key).toBe(jobFor(named("web")).key);
  });

  it.each([
    ["a data store", "registry.example/web:1", "postgres:17"],
    ["the port of a data store", "8080", "5432"],
    ["the namespace of Kubernetes", "shop", "kube-system"],
    ["a Service for metrics", "web", "web-metrics"],
  ])("differs for %s", (_, usual, recognised) => {
    const edited = JSON.parse(JSON.stringify(named("web")).replaceAll(usual, recognised));
    expect(jobFor(edited).key).not.toBe(jobFor(named("web")).key);
  });

  it("keeps the names that a pattern, a random time or an election reads", () => {
    const withTimings = (entry: object) => ({
      cluster: { workload: { timings: [{ of: "*/*/*", ...entry }] } },
    });
    const jobs = [
      jobFor(named("web"), withTimings({ of: "deployment/shop/w*", listen: "40s" })),
      jobFor(named("web"), withTimings({ listen: { uniform: { min: "5s", max: "60s" } } })),
      jobFor(named("web"), {
        cluster: { controlPlane: { controllerManager: { deletionTieBreak: "random" } } },
      }),
      jobFor(named("web", "evenMembers")),
      jobFor(named("web", "noFailover")),
    ];
    for (const { job, original } of jobs) expect(job()).toBe(original);
  });

  it.each(sized<WeaknessName[]>(["sharedClaim"], ["sharedClaim", "recreate"]))(
    "changes with every field of %s that the trials read",
    (weakness) => {
      const timings = [{ of: "deployment/shop/web", listen: "4s" }];
      const input = { manifests: named("web", weakness), cluster: { workload: { timings } } };
      const before = jobFor(input.manifests, { cluster: input.cluster });
      const results = runTrials(before.job(), 0);
      const counts = { changed: 0, unchanged: 0 };
      const shapes: KnownShapes = new Map();
      for (const [path, edited] of leafEdits(input)) {
        const { manifests, cluster } = edited as typeof input;
        try {
          const [after] = jobsFor(manifests, { cluster });
          const [remembered] = jobsFor(manifests, { cluster }, shapes);
          expect.soft(remembered?.key, path).toBe(after?.key);
          expect.soft(remembered?.restored(results), path).toEqual(after?.restored(results));
          counts[after?.key === before.key ? "unchanged" : "changed"]++;
          if (after?.key === before.key)
            expect.soft(after.restored(results), path).toEqual(unshared(after.original));
        } catch (error) {
          if (!(error instanceof BadInput)) throw error;
        }
      }
      expect(counts.changed).toBeGreaterThan(5);
      expect(counts.unchanged).toBeGreaterThan(3);
    },
  );

  it("gives each of several equal groups the findings and replays that it has alone", async () => {
    const names = ["web", "web-1", "cart"];
    const manifests = names.flatMap((name) => named(name));
    expect(new Set(jobsFor(manifests).map(({ key }) => key)).size).toBe(1);
    const together = await assessed(manifests);
    for (const name of names) {
      const alone = await assessed(named(name));
      expect(alone.findings).not.toEqual([]);
      for (const { id, why, figures } of alone.findings)
        expect(together.findings.find((one) => one.id === id)).toMatchObject({ why, figures });
      expect(together.replayFiles()).toEqual(expect.arrayContaining(alone.replayFiles()));
    }
    expect(JSON.stringify(together.replayFiles())).not.toContain("zq0");
  });
});
