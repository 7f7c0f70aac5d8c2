/**
 * Measures the CPU time of a scheduling decision as the cluster grows, while pods arrive and depart. The
 * optimised search for a node (the fast scan) is compared with two baselines. One is the reference scan,
 * which runs the same plugins node by node. The other is a C++ loop over all nodes that only considers
 * resources. The implementations run in alternating rounds.
 *
 *   npm run bench -- decisions             all sizes
 *   npm run bench -- decisions small       up to 10,000 nodes
 */
import { BigCluster } from "./big-cluster.js";
import { compiled } from "./compiled.js";
import { collectGarbage, formatNumber } from "./measure.js";
import { interleaved, measurements } from "./report.js";
import { Turnover } from "./turnover.js";

const isSmall = process.argv.includes("small");
const LARGEST = isSmall ? 10_000 : 130_000;
const SIZES = [...new Set([100, 1_000, 10_000, LARGEST])];
/**
 * The numbers of distinct pod specs to measure. The largest is measured first, because later measurements run
 * code that V8 has also optimised for the earlier clusters, which would not happen in a real run.
 */
const CLASSES = [1_000, 30, 1] as const;
/** Percentage of the CPU that is requested when the measurement starts. */
const PER_CENT_IN_USE = [70, 82, 95];
/**
 * The number of scheduling decisions made before measuring, so that V8 has compiled the code and the
 * scheduler's caches are warm.
 */
const WARM_UP = 20_000;
/** The number of scheduling decisions for which the fast scan is checked against the reference scan. */
const COMPARED = 12;

type Growth = Record<"small" | "whole" | "resources" | "scan", number>;

const program = compiled("scan.cpp");
if (program === undefined) console.log("(g++ is not installed: the C++ baseline is skipped)");
console.log(
  `µs per decision, all nodes scored, 1,000 pod classes: the default profile on 1,000 and ${formatNumber(LARGEST)} nodes, then resource plugins only and C++ on the larger cluster`,
);
const growths: Growth[] = [];
for (const perCent of PER_CENT_IN_USE) growths.push(await againstSize(perCent));
const mean = (of: keyof Growth): number =>
  growths.reduce((sum, growth) => sum + growth[of], 0) / growths.length;
console.log(
  `  mean:        ${describeGrowth({ small: mean("small"), whole: mean("whole"), resources: mean("resources"), scan: mean("scan") })}`,
);
program?.remove();
console.log(
  "µs per decision of the default profile at 82 % CPU, scoring all nodes or kube-scheduler's sample: fast scan and reference scan",
);
for (const classes of CLASSES) for (const nodes of SIZES) await againstReferenceScan(nodes, classes);

async function againstSize(perCentInUse: number): Promise<Growth> {
  const [classes] = CLASSES;
  const rounds = 15;
  const clusterOf = (nodes: number) => new BigCluster(nodes, classes, perCentInUse / 100);
  const large = clusterOf(LARGEST);
  const small = new Turnover(clusterOf(1_000), "default profile");
  const whole = new Turnover(large, "default profile");
  // The resources-only profile gets its own cluster. The fast scan groups nodes by the properties that any
  // profile of the cluster uses, so a shared cluster would have more groups than this profile needs.
  const resources = new Turnover(clusterOf(LARGEST), "resources");
  for (const contender of [small, whole, resources]) contender.timed(WARM_UP);
  collectGarbage();
  const medianUs = await interleaved(rounds, {
    "default profile, 1,000 nodes": () => timeAfterWarmUp(small, 2_000),
    "default profile": () => timeAfterWarmUp(whole, 2_000),
    "resources alone": () => timeAfterWarmUp(resources, 2_000),
    "C++ scan of resources": () =>
      program === undefined ? Number.NaN : resources.timeBaseline(program, 100),
  });
  whole.compare(new Turnover(large, "default profile", true), COMPARED);
  const [a = 0, b = 0, c = 0, d = 0] = Object.values(medianUs);
  const growth = { small: a, whole: b, resources: c, scan: d };
  const { refused, decisions } = whole.counters;
  const line = `  ${perCentInUse} % in use: ${describeGrowth(growth)}; ${Math.round((100 * refused) / decisions)} % of the pods unschedulable`;
  report({ nodes: LARGEST, classes, perCentInUse }, medianUs, rounds, [whole, resources], line);
  return growth;
}

function describeGrowth({ small, whole, resources, scan }: Growth): string {
  const times = (ratio: number): string => `${ratio.toFixed(1)}x`;
  return (
    `${formatNumber(small)} and ${formatNumber(whole)} (${formatNumber(whole / small)}x); resources alone ${formatNumber(resources)}, ` +
    `C++ ${formatNumber(scan)} (${times(scan / resources)}, whole profile ${times(scan / whole)})`
  );
}

async function againstReferenceScan(nodes: number, classes: number): Promise<void> {
  const rounds = 5;
  const cluster = new BigCluster(nodes, classes);
  const few = Math.max(2, Math.min(100, Math.round(60_000 / nodes)));
  const many = classes === 1 ? 100 : 500;
  for (const percentage of [100, 0]) {
    const search = new Turnover(cluster, "default profile", false, percentage);
    const reference = new Turnover(cluster, "default profile", true, percentage);
    collectGarbage();
    search.timed(6 * many);
    reference.timed(few);
    const medianUs = await interleaved(rounds, {
      "default profile": () => timeAfterWarmUp(search, many),
      "its literal scan": () => timeAfterWarmUp(reference, few),
    });
    // Compare the two scans on new schedulers, so that both start their search at the same node index. The
    // fast scan still uses the data that the cluster cached during the measurement.
    const late = new Turnover(cluster, "default profile", false, percentage);
    late.compare(new Turnover(cluster, "default profile", true, percentage), COMPARED);
    const [a = 0, b = 0] = Object.values(medianUs);
    const what = `${formatNumber(nodes).padStart(9)} nodes, ${String(classes).padStart(4)} classes, ${percentage === 0 ? "a sample" : "all     "}`;
    report(
      { nodes, classes, percentageOfNodesToScore: percentage },
      medianUs,
      rounds,
      [search, late],
      `${what}: ${formatNumber(a)}, reference ${formatNumber(b)} (${formatNumber(b / a)}x)`,
    );
  }
}

/**
 * Returns the µs per decision. It first makes some untimed decisions, because the CPU caches are cold after
 * another implementation has run.
 */
function timeAfterWarmUp(contender: Turnover, decisions: number): number {
  contender.timed(Math.ceil(decisions / 4));
  return contender.timed(decisions);
}

function report(
  of: Record<string, number>,
  medianUs: Record<string, number>,
  rounds: number,
  compared: readonly Turnover[],
  line: string,
): void {
  const sum = (name: keyof Turnover["counters"]) =>
    compared.reduce((all, { counters }) => all + counters[name], 0);
  const counters = { decisions: sum("decisions"), refused: sum("refused"), otherwise: sum("otherwise") };
  const agrees = counters.otherwise === 0;
  measurements.push({ bench: "decisions", of, medianUs, rounds, counters, agrees });
  console.log(agrees ? line : `${line}; RESULTS DIFFER`);
  if (!agrees) process.exitCode = 1;
}
