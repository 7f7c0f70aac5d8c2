/**
 * Compares `seatrial plan` with a brute-force search on small random clusters. The brute-force search
 * simulates combinations of node counts, cheapest first, under each node or centre failure that the plan must
 * survive. `SEATRIAL_CASES=50` runs more cases, as `npm run nightly` does.
 */
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { withCounts } from "../../src/capacity/variant.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { runExperiment } from "../../src/experiments/runner/experiment.ts";
import { evaluateObjectives } from "../../src/experiments/runner/objectives.ts";
import { fileSource } from "../../src/kube/read/files.ts";
import type { NamedLoss, Survival } from "../../src/outages/survivals.ts";
import { PlanCluster } from "../../src/placement/pools/plan-cluster.ts";
import { compile } from "../../src/scenario/compile/compile.ts";
import { parseScenario, type ScenarioFile } from "../../src/scenario/scenario.ts";
import { Workspace } from "../app/cli/harness.ts";

const CASES = Number(process.env.SEATRIAL_CASES ?? 1);
const NODES_MAX = 3;
/** Pods that fit only just have a node in some runs and not in others, and a plan must not rest on such luck. */
const CONFIRMING_RUNS = 8;

const shop = new Workspace();
afterAll(() => shop.remove());

interface PlanCase {
  readonly text: string;
  readonly prices: readonly number[];
  readonly survive: readonly Survival[];
}

/**
 * Generates a random scenario. It has one to three centres with one node pool each, and one or two
 * Deployments. Its plan must survive the loss of any node, the loss of any centre, or no failure at all.
 */
function randomCase(seed: number): PlanCase {
  const random = new RandomStreams("plan against brute force").counted("estates");
  let counter = 0;
  const below = (count: number): number => Math.floor(random.uniform(seed, counter++) * count);
  const pick = <Item>(items: readonly Item[]): Item => items[below(items.length)] as Item;
  const survive = pick<readonly Survival[]>([[], ["anyNode"], ["anyCentre"]]);
  const machines = Array.from({ length: 1 + below(3) }, () => pick(["2", "3", "4"]));
  const prices = machines.map(() => pick([1, 1.5, 2]));
  const centres = machines.map(
    (cpu, index) =>
      `{ name: c${index}, nodePools: [{ name: p, count: 1, allocatable: { cpu: "${cpu}", memory: 16Gi } }] }`,
  );
  const deployments = Array.from({ length: 1 + below(2) }, (_, index) => {
    const spread = `topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: w${index} } } }], `;
    const containers = `containers: [{ name: c, image: i, resources: { requests: { cpu: ${pick(["500m", '"1"', "1500m"])} } } }]`;
    const template = `{ metadata: { labels: { app: w${index} } }, spec: { ${below(5) < 2 ? spread : ""}${containers} } }`;
    return `      - { apiVersion: apps/v1, kind: Deployment, metadata: { name: w${index} }, spec: { replicas: ${1 + below(4)}, selector: { matchLabels: { app: w${index} } }, template: ${template} } }`;
  });
  const pools = prices.map((price, index) => `c${index}/p: { min: 0, max: ${NODES_MAX}, price: ${price} }`);
  const text = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: small }
spec:
  horizon: 3m
  replications: 1
  topology: { sites: [{ name: s, centres: [${centres.join(", ")}] }] }
  workload:
    objects:
${deployments.join("\n")}
  plan: { survive: [${survive}], pools: { ${pools.join(", ")} } }
`;
  return { text, prices, survive };
}

/**
 * Finds by brute force the lowest cost of any combination of node counts that is sufficient, or returns null
 * if none is. A combination is sufficient if all pods run and the control plane has leaders, both without a
 * failure and after each node or centre loss that the plan must survive.
 */
async function leastCost(parsed: ScenarioFile, { prices, survive }: PlanCase): Promise<number | null> {
  const costOf = (counts: readonly number[]): number =>
    counts.reduce((sum, count, index) => sum + count * (prices[index] ?? 0), 0);
  const named = (counts: readonly number[]) =>
    Object.fromEntries(counts.map((count, index) => [`c${index}/p`, count]));
  let all: number[][] = [[]];
  for (const _ of prices)
    all = all.flatMap((counts) => Array.from({ length: NODES_MAX + 1 }, (_, count) => [...counts, count]));
  all.sort((a, b) => costOf(a) - costOf(b));
  const base = compiledOf(parsed).compiled;
  const profiles = base.policies[0]?.profiles ?? [];
  const planCluster = new PlanCluster(base.model, { profiles, survive });
  for (const counts of all) {
    if (costOf(counts) === 0) continue;
    const scenario = withCounts(parsed.scenario, named(counts));
    const losses = [undefined, ...planCluster.losses(named(counts))];
    const survives = (runs: number) => survivesAll({ ...parsed, scenario }, losses, runs);
    if ((await survives(1)) && (await survives(CONFIRMING_RUNS))) return costOf(counts);
  }
  return null;
}

async function survivesAll(
  parsed: ScenarioFile,
  losses: readonly (NamedLoss | undefined)[],
  runs: number,
): Promise<boolean> {
  for (const loss of losses) {
    const failures = loss ? [{ kind: "power" as const, scope: { [loss.scope]: loss.of }, at: "3m" }] : [];
    const noPending = [{ metric: "podsPendingAtEnd", atMost: 0 }];
    const scenario = {
      ...parsed.scenario,
      spec: { ...parsed.scenario.spec, horizon: "20m", replications: runs, failures, objectives: noPending },
    };
    const { compiled, objectives } = compiledOf({ ...parsed, scenario });
    const { replications, summary } = await runExperiment(compiled, { workers: 0 });
    const isSound = replications.every(
      (run) =>
        run.failures.every(({ capacity }) => (capacity?.missingPods ?? 0) === 0) &&
        !run.conditions?.some(({ condition, untilUs }) => condition === "noLeader" && untilUs === null),
    );
    const verdicts = evaluateObjectives(objectives, [compiled.policies[0]?.name ?? ""], summary);
    if (!isSound || verdicts.some(({ met }) => !met)) return false;
  }
  return true;
}

function compiledOf(parsed: ScenarioFile) {
  const { compiled, objectives } = compile(parsed, fileSource());
  if (compiled === undefined) throw new Error("the case compiles");
  return { compiled, objectives };
}

interface Printed {
  readonly plan: { readonly search: { readonly counts: object | null; readonly cost: number } };
  readonly proofs: readonly { readonly met: boolean; readonly replay?: string }[];
}

describe("a plan verified by simulation", () => {
  it.each([...Array(CASES).keys()])("has the same cost as a brute-force search: cluster %i", async (seed) => {
    const planCase = randomCase(seed);
    const file = shop.write(`case-${seed}.yaml`, planCase.text);
    const out = `plan-${seed}`;
    const { stdout } = await shop.inProcess("plan", file, "--json", "--workers", "0", "--out", out);
    const { plan, proofs } = JSON.parse(stdout) as Printed;
    const { scenario } = parseScenario(join(shop.folder, file), fileSource());
    if (scenario === undefined) throw new Error("the case is a scenario");
    const found = plan.search.counts === null ? null : plan.search.cost;
    expect(found, planCase.text).toBe(await leastCost(scenario, planCase));
    // For node counts that failed in simulation, `plan` prints a command that repeats the simulation. That
    // command must also miss an objective (exit code 1).
    const replay = proofs
      .find(({ met }) => !met)
      ?.replay?.split(" ")
      .slice(1);
    if (replay === undefined) return;
    const again = await shop.inProcess(...replay, "--workers", "0", "--out", `again-${seed}`);
    expect(again.code, again.stdout).toBe(1);
  });
});
