/**
 * Measures the CPU time of a scheduling decision as the cluster grows, while pods arrive and depart. The fast
 * scan and the reference scan, which runs the same plugins node by node, run in alternating rounds.
 */
import type { KubernetesVersion } from "../src/kube/api/version.ts";
import { defaultProfile } from "../src/policies/profiles.ts";
import { BigCluster } from "./big-cluster.ts";
import { collectGarbage, formatNumber } from "./measure.ts";
import { interleaved, measurements } from "./report.ts";
import { Turnover } from "./turnover.ts";

const SIZES = [100, 1_000, 5_000];
/**
 * The numbers of distinct pod specs to measure. The largest is measured first, because later measurements run
 * code that V8 has also optimised for the earlier clusters, which would not happen in a real run.
 */
const CLASSES = [1_000, 30];
/** The versions differ in how they break ties and score the balance of resources. */
const VERSIONS = ["1.34", "1.36"] as const;
const ROUNDS = 5;
/** The number of decisions of the fast scan in one round. */
const DECISIONS = 500;
/** The number of scheduling decisions for which the fast scan is checked against the reference scan. */
const COMPARED = 12;

console.log(
  "µs per decision of the default profile at 82 % CPU, scoring all nodes or kube-scheduler's sample: fast scan and reference scan",
);
for (const classes of CLASSES)
  for (const nodes of SIZES)
    for (const version of VERSIONS)
      for (const percentage of [100, 0]) await measure(nodes, classes, version, percentage);

async function measure(
  nodes: number,
  classes: number,
  version: KubernetesVersion,
  percentageOfNodesToScore: number,
): Promise<void> {
  const cluster = new BigCluster(nodes, classes);
  const profile = { ...defaultProfile(undefined, version), percentageOfNodesToScore };
  const fast = new Turnover(cluster, profile);
  const reference = new Turnover(cluster, profile, true);
  // The comparison comes first, while both schedulers start their scan at the same node.
  fast.compare(reference, COMPARED);
  collectGarbage();
  fast.timed(4 * DECISIONS);
  const medianUs = await interleaved(ROUNDS, {
    "default profile": () => timeAfterWarmUp(fast, DECISIONS),
    "its literal scan": () => timeAfterWarmUp(reference, Math.ceil(10_000 / nodes)),
  });
  const { counters } = fast;
  const agrees = counters.otherwise === 0;
  const of = { nodes, classes, version, percentageOfNodesToScore };
  measurements.push({ bench: "decisions", of, medianUs, rounds: ROUNDS, counters, agrees });
  const [fastUs = 0, referenceUs = 0] = Object.values(medianUs);
  const scored = percentageOfNodesToScore === 0 ? "a sample" : "all     ";
  console.log(
    `${formatNumber(nodes).padStart(7)} nodes, ${String(classes).padStart(4)} classes, ${version}, ${scored}: ` +
      `${formatNumber(fastUs)}, reference ${formatNumber(referenceUs)} (${formatNumber(referenceUs / fastUs)}x)` +
      (agrees ? "" : "; RESULTS DIFFER"),
  );
  if (!agrees) process.exitCode = 1;
}

/**
 * Returns the µs per decision. It first makes some untimed decisions, because the CPU caches are cold after
 * another implementation has run.
 */
function timeAfterWarmUp(contender: Turnover, decisions: number): number {
  contender.timed(Math.ceil(decisions / 4));
  return contender.timed(decisions);
}
