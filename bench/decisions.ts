/**
 * What a scheduling decision costs as the cluster grows, while pods come and go: the search against one pass over all nodes in C++,
 * which knows nothing but resources, and against the literal scan of the same profile. CPU time; whatever a ratio is taken of takes turns.
 *
 *   npm run bench -- decisions             all sizes
 *   npm run bench -- decisions small       up to 10,000 nodes
 */
import { BigCluster } from "./big-cluster.js";
import { compiled } from "./compiled.js";
import { collectGarbage, figure } from "./measure.js";
import { interleaved, measurements } from "./report.js";
import { Turnover } from "./turnover.js";

const isSmall = process.argv.includes("small");
const LARGEST = isSmall ? 10_000 : 130_000;
const SIZES = [...new Set([100, 1_000, 10_000, LARGEST])];
/** Most first: later ones run code that was compiled for other clusters, too, as no run of a scenario does. */
const CLASSES = [1_000, 30, 1] as const;
/** Of the cpu, when the decisions begin. */
const PER_CENT_IN_USE = [70, 82, 95];
/** So many decisions warm up each contender: until then code is compiled, and amounts are met for the first time. */
const WARM_UP = 20_000;
/** Decisions of which both scans' results are compared. */
const COMPARED = 12;

type Growth = Record<"small" | "whole" | "resources" | "scan", number>;

const program = compiled("scan.cpp");
if (program === undefined) console.log("(no g++ here: without the scan in C++)");
console.log(
  `All nodes scored, 1,000 classes, µs: the default profile on 1,000 and ${figure(LARGEST)} nodes; there resources alone, and C++`,
);
const growths: Growth[] = [];
for (const perCent of PER_CENT_IN_USE) growths.push(await againstSize(perCent));
const mean = (of: keyof Growth): number =>
  growths.reduce((sum, growth) => sum + growth[of], 0) / growths.length;
console.log(
  `  their mean:  ${inWords({ small: mean("small"), whole: mean("whole"), resources: mean("resources"), scan: mean("scan") })}`,
);
program?.remove();
console.log(
  "The default profile at 82 %, µs: all nodes scored, and kube-scheduler's sample of them, each with its literal scan",
);
for (const classes of CLASSES) for (const nodes of SIZES) await againstLiteral(nodes, classes);

async function againstSize(perCentInUse: number): Promise<Growth> {
  const [classes] = CLASSES;
  const rounds = 15;
  const clusterOf = (nodes: number) => new BigCluster(nodes, classes, perCentInUse / 100);
  const large = clusterOf(LARGEST);
  const small = new Turnover(clusterOf(1_000), "default profile");
  const whole = new Turnover(large, "default profile");
  // By itself: nodes are told apart by what the profiles of a cluster ask for.
  const resources = new Turnover(clusterOf(LARGEST), "resources");
  for (const contender of [small, whole, resources]) contender.timed(WARM_UP);
  collectGarbage();
  const medianUs = await interleaved(rounds, {
    "default profile, 1,000 nodes": () => settled(small, 2_000),
    "default profile": () => settled(whole, 2_000),
    "resources alone": () => settled(resources, 2_000),
    "C++ scan of resources": () => (program === undefined ? Number.NaN : resources.followedBy(program, 100)),
  });
  whole.compare(new Turnover(large, "default profile", true), COMPARED);
  const [a = 0, b = 0, c = 0, d = 0] = Object.values(medianUs);
  const growth = { small: a, whole: b, resources: c, scan: d };
  const { refused, decisions } = whole.counters;
  const line = `  ${perCentInUse} % in use: ${inWords(growth)}; ${Math.round((100 * refused) / decisions)} % of the pods refused`;
  report({ nodes: LARGEST, classes, perCentInUse }, medianUs, rounds, [whole, resources], line);
  return growth;
}

function inWords({ small, whole, resources, scan }: Growth): string {
  const times = (ratio: number): string => `${ratio.toFixed(1)}x`;
  return (
    `${figure(small)} and ${figure(whole)} (${figure(whole / small)}x); resources alone ${figure(resources)}, ` +
    `C++ ${figure(scan)} (${times(scan / resources)}, whole profile ${times(scan / whole)})`
  );
}

async function againstLiteral(nodes: number, classes: number): Promise<void> {
  const rounds = 5;
  const cluster = new BigCluster(nodes, classes);
  const few = Math.max(2, Math.min(100, Math.round(60_000 / nodes)));
  const many = classes === 1 ? 100 : 500;
  for (const percentage of [100, 0]) {
    const search = new Turnover(cluster, "default profile", false, percentage);
    const literal = new Turnover(cluster, "default profile", true, percentage);
    collectGarbage();
    search.timed(6 * many);
    literal.timed(few);
    const medianUs = await interleaved(rounds, {
      "default profile": () => settled(search, many),
      "its literal scan": () => settled(literal, few),
    });
    // Two new ones start at the same place, and find all that the cluster has kept for the search.
    const late = new Turnover(cluster, "default profile", false, percentage);
    late.compare(new Turnover(cluster, "default profile", true, percentage), COMPARED);
    const [a = 0, b = 0] = Object.values(medianUs);
    const what = `${figure(nodes).padStart(9)} nodes, ${String(classes).padStart(4)} classes, ${percentage === 0 ? "a sample" : "all     "}`;
    report(
      { nodes, classes, percentageOfNodesToScore: percentage },
      medianUs,
      rounds,
      [search, late],
      `${what}: ${figure(a)}, literal ${figure(b)} (${figure(b / a)}x)`,
    );
  }
}

/** The first decisions after another contender's find nothing of their own in the processor's caches. */
function settled(contender: Turnover, decisions: number): number {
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
