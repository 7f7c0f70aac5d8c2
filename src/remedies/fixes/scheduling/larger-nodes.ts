/** Adds nodes that are large enough for a pod which no node can hold. People must choose their machine type. */
import { formatQuantity } from "../../../base/units/quantity.ts";
import { listText, nameText } from "../../../base/words.ts";
import { Placements } from "../../../cluster/results/placement.ts";
import { amountOf, podRequestsOf, roundedAmount } from "../../../policies/framework/pod-requests.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { centresOf } from "../nodes.ts";

export const FIXES = defineFixes({
  largerNodes: { rank: RANK.costly, alternatives: [[largerNodes]] },
});

/** Each centre of the pool gets one, so that the pod survives the loss of any of them. */
function largerNodes({ files, model, subject }: Situation): ReturnType<Proposal> {
  const { workload } = files.manifests().target(subject) ?? {};
  if (workload === undefined) return undefined;
  const { spec } = workload.template;
  const withoutRequests = { ...spec, containers: [], initContainers: [] };
  const pod = { ...workload.template, namespace: workload.metadata.namespace, spec: withoutRequests };
  const [like] = new Placements(model).eligibleNodes(pod);
  if (like === undefined) return undefined;
  const ratios = ["cpu", "memory"].map(
    (name) =>
      roundedAmount(podRequestsOf(spec).effective, name) / amountOf(name, like.allocatable[name] ?? 0n),
  );
  // Machine sizes double, and the node's DaemonSets need some capacity too.
  const factor = 2 ** Math.floor(Math.log2(Math.max(...ratios)) + 1);
  if (!(factor >= 2 && Number.isFinite(factor))) return undefined;
  const name = `${like.pool}-large`;
  const scaled = (resource: string): string =>
    formatQuantity((like.allocatable[resource] ?? 0n) * BigInt(factor));
  const centres = centresOf(files).flatMap(({ centre, path, pools }) => {
    const pool = pools.find((other) => other.name === like.pool);
    if (pool === undefined || pools.some((other) => other.name === name)) return [];
    const { labels, taints, price } = pool;
    const allocatable = { cpu: scaled("cpu"), memory: scaled("memory") };
    const added = { name, count: 1, allocatable, labels, taints, price: price && price * factor };
    return { centre, edits: files.set([...path, pools.length], added) };
  });
  const where = listText(centres.map(({ centre }) => centre));
  return {
    of: `new pool ${name}`,
    summary: `a node in ${where} that can hold a pod of ${nameText(subject)}`,
    edits: centres.flatMap(({ edits }) => edits),
    caveats: ["The loss of a larger node takes more pods."],
    manualSteps: [`Add a node pool with a larger machine type in ${where}.`],
    assumes: `its nodes have ${factor} times the CPU and memory of those of pool ${like.pool}`,
    isWorkByHand: true,
  };
}
