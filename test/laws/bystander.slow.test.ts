/**
 * Law 1: a failure or a runbook that changes no request changes no Service's RTO, nor the blame for its outages.
 *
 * Each combination gets a node that can hold no pod. The bystander stops or drains it near the start of the longest
 * outage. It can still change requests in the real system too, for example by using up the rate limit on evictions, so
 * the law decides only those Services whose outages stay as they were. Like a time, the blame is compared within
 * its spread between seeds: a race can decide whether a second failure matters. The bystander itself is never to blame.
 *
 * One more NotReady node can also take a zone over `unhealthyZoneThreshold`, which stops the evictions of a small cluster.
 * A later failure then meets other pods, and can give an equally long outage for another reason (seed 20280307). The
 * answers are therefore not compared if the failures take other pods than before, and take the same without that threshold.
 * The threshold can also be reached only in the run without an earlier failure, which then is not needed for the outage
 * (seed 1799440009). Such answers must be the same without the threshold.
 */

import { present } from "../../src/base/assert.ts";
import { recoveryIn } from "../../src/base/metrics/outage-ends.ts";
import type { OutageRow } from "../../src/base/metrics/outages.ts";
import { everyPair } from "../../src/base/units/lists.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { recoveryTimeOf, rowsOf } from "../../src/outages/recovery-time.ts";
import { trialFactsOf } from "../../src/outages/trial-facts.ts";
import type { Mapping } from "../cluster/fuzz/combinations/draft.ts";
import { combinationOf } from "../cluster/fuzz/combinations/features.ts";
import { compiledOf } from "../cluster/scenarios.ts";
import { type Finding, testLaw } from "./law.ts";

/** The spread of an outage's start and end between seeds: the period of a readiness probe. */
const SPREAD_US = 10 * SECOND;
const SPREAD_SEEDS = 6;
const SPARE_POOL = {
  name: "bystander",
  count: 1,
  labels: { "node.kubernetes.io/exclude-from-external-load-balancers": "" },
  allocatable: { cpu: "1m", memory: "1Mi" },
};
const SPARE_NODE = { node: "east-bystander-0" };

testLaw("a bystander changes no RTO and no blame", {
  seeds: [3, 9, 10, 12, 14, 17, 24, 25, 20270157, 20270230, 20280307],
  decidedFractionMin: 0.3,
  check,
});

function check(seed: number): Finding {
  const before = outcomeOf(seed);
  const [longest] = before
    .flatMap(({ outages }) => outages)
    .sort((a, b) => b.untilUs - b.fromUs - (a.untilUs - a.fromUs));
  if (longest === undefined) return { isDecided: false, violations: [] };
  const at = (offset: number): string =>
    `${Math.max(100, Math.min(850, Math.round(longest.fromUs / SECOND) + offset))}s`;
  // These entry points send requests to the NodePort of every node, so the loss of an empty one does fail some.
  const hasNodePort = /"kind": "(nodePort|nginx|loadBalancer)"/.test(
    combinationOf(seed).files["scenario.yaml"] ?? "",
  );
  const bystander: Record<string, Mapping> =
    seed % 3 === 2 || hasNodePort
      ? { actors: { at: at(5), do: [{ drain: SPARE_NODE }] } }
      : { failures: { kind: "power", scope: SPARE_NODE, at: at(seed % 3 === 0 ? -28 : 5) } };
  const after = outcomeOf(seed, bystander);
  const decided = before
    .map((was, index) => ({ was, is: present(after[index], "both runs have the same Services") }))
    .filter(({ was, is }) => was.outages.length > 0 && everyPair(was.outages, is.outages, isSameOutage));
  let differing = decided.filter(({ was, is }) => !isSameAnswer(was, is));
  const named = differing.filter(({ is }) => is.blame.includes("bystander"));
  const takeOtherPods = differing.some(({ was, is }) => was.lostPods !== is.lostPods);
  if (takeOtherPods && takeSamePodsWithoutThreshold(seed, bystander)) differing = [];
  for (let other = 1; other <= SPREAD_SEEDS && differing.length > 0; other++) {
    const again = outcomeOf(seed, {}, { reseededUs: [95 * SECOND + other] });
    differing = differing.filter(({ was }) =>
      again.some((one) => one.of === was.of && isSameAnswer(was, one)),
    );
  }
  if (differing.length > 0) differing = differing.filter(differsWithoutThreshold(seed, bystander));
  const violations = [...named, ...differing].map((pair) =>
    Object.values(pair).map(({ of, rtoUs, blame }) => `${of}: ${rtoUs / SECOND}s, ${blame}`),
  );
  return { isDecided: decided.some(({ was, is }) => isSameAnswer(was, is)), violations };
}

/** A threshold of 1 is reached only if the whole zone is NotReady, which does not stop the evictions. */
function takeSamePodsWithoutThreshold(seed: number, bystander: Record<string, Mapping>): boolean {
  const lostPodsWith = (added: Record<string, Mapping>) =>
    outcomeOf(seed, added, { unhealthyZoneThreshold: 1 })[0]?.lostPods;
  return lostPodsWith({}) === lostPodsWith(bystander);
}

function differsWithoutThreshold(seed: number, bystander: Record<string, Mapping>) {
  const [before = [], after = []] = [{}, bystander].map((added) =>
    outcomeOf(seed, added, { unhealthyZoneThreshold: 1 }),
  );
  return ({ was: { of } }: { was: Outcome }): boolean =>
    !before.some((was) => was.of === of && after.some((is) => is.of === of && isSameAnswer(was, is)));
}

interface Variation {
  readonly reseededUs?: readonly number[];
  readonly unhealthyZoneThreshold?: number;
}

type Outcome = ReturnType<typeof outcomeOf>[number];

function isSameAnswer(a: Outcome, b: Outcome): boolean {
  return Math.abs(a.rtoUs - b.rtoUs) <= 2 * SPREAD_US && a.blame === b.blame;
}

function isSameOutage(a: OutageRow, b: OutageRow): boolean {
  return (
    Math.abs(a.fromUs - b.fromUs) <= SPREAD_US &&
    Math.abs(a.untilUs - b.untilUs) <= SPREAD_US &&
    Math.abs(a.minShare - b.minShare) < 0.01
  );
}

function outcomeOf(
  seed: number,
  added: Record<string, Mapping> = {},
  { reseededUs = [], unhealthyZoneThreshold }: Variation = {},
) {
  const { files } = combinationOf(seed);
  const scenario = JSON.parse(present(files["scenario.yaml"], "a combination has a scenario"));
  const { spec } = scenario;
  spec.topology.sites[0].centres[0].nodePools.push(SPARE_POOL);
  if (unhealthyZoneThreshold !== undefined) {
    const controllerManager = { ...spec.controlPlane?.controllerManager, unhealthyZoneThreshold };
    spec.controlPlane = { ...spec.controlPlane, controllerManager };
  }
  for (const [list, bystander] of Object.entries(added))
    spec[list] = [...(spec[list] ?? []), { name: "bystander", ...bystander }];
  const { model, policies } = compiledOf(JSON.stringify(scenario), files);
  const run = simulate({ ...model, reseededUs }, present(policies[0], "a scenario has a policy"), 0);
  const lostPods = run.failures
    .flatMap(({ failure, workload, capacity }) =>
      capacity?.lostPods && failure !== "bystander" ? `${failure} ${workload} ${capacity.lostPods}` : [],
    )
    .sort()
    .join();
  return Object.keys(run.backends ?? {}).map((of) => {
    const outages = (run.outages ?? []).filter((row) => row.of === of);
    const owners = outages.map(({ attribution, failures }) =>
      [attribution, ...failures.toSorted()].join(" "),
    );
    return {
      of,
      outages,
      lostPods,
      rtoUs: Math.max(0, ...rowsOf(run, of).map((row) => recoveryIn(row, of).rtoUs)),
      blame: `${owners.join("; ")}; ended by ${recoveryTimeOf(run, of, trialFactsOf({ model, evidence: {} })).end}`,
    };
  });
}
