/**
 * Gives a tenant (tenants.ts) a node pool of its own.
 *
 * The scheduler spreads a tenant's pods over all nodes, and each pod closes its node to the tenant's rivals. A pool bounds
 * that. It follows "Dedicated Nodes" in the Kubernetes documentation on taints and tolerations: a taint keeps the others out,
 * and a label with a nodeSelector keeps the tenant in. The rule that separates the tenants stays as it is.
 *
 * For example, `pay` may use the pool `apps`. Each zone gets a pool `apps-pay` with the label and the taint `dedicated=pay`.
 * The workloads of `pay` select the label and tolerate the taint, and the DaemonSets of `apps` only tolerate it.
 */

import { formatSubject, parseSubject } from "../../base/metrics/subject.ts";
import { mappingAt } from "../../base/units/plain-data.ts";
import { listText, nameText } from "../../base/words.ts";
import { type Workload, workloadsOf } from "../../cluster/isolation/rules/workloads.ts";
import type { Model } from "../../cluster/model/model.ts";
import { Placements } from "../../cluster/results/placement.ts";
import { isTolerated, type Taint } from "../../kube/api/tolerations.ts";
import { isControlPlaneRole } from "../../kube/api/well-known.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { NodePoolInput } from "../../scenario/schema/topology.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import type { Edit } from "../manifests/edits.ts";
import { tieToNode } from "../manifests/node-ties.ts";
import { holdsData } from "../manifests/replication.ts";
import type { FixTarget } from "../manifests/targets.ts";
import { distinctQuestions, type Question, questionFor } from "../safety.ts";
import { itemsAt, type Remedy, setMembers } from "../workloads/remedy.ts";
import type { EditedFiles } from "./files.ts";
import {
  type Change,
  defineFixes,
  type Proposal,
  RANK,
  type Situation,
  type WorkloadSituation,
} from "./fix.ts";
import { BEFORE } from "./manual-steps.ts";
import { centresOf } from "./nodes.ts";
import { type DedicatedPool, dedicatedLabels, type PoolDivision, splitPool } from "./split-pool.ts";
import { isDaemonSet, requestedFraction, type TenantWorkloads, tenantsOf } from "./tenants.ts";
import { ofWorkload } from "./workloads.ts";

const TAINT_KEYS = ["dedicated", "tenant", "tenant-pool"];
/** A pool's name becomes a part of its nodes' names, which have at most 63 characters. */
const NAME_PART_MAX = 20;

/** A pool of the scenario that the tenant may use, in one centre. */
interface SharedPool {
  readonly centre: string;
  /** The path of the centre's list of pools. */
  readonly path: YamlPath;
  readonly pool: NodePoolInput;
  /** It stands for all nodes of the pool. */
  readonly node: TopologyNode;
  readonly dedicated: DedicatedPool;
}

export const FIXES = defineFixes({
  tenantPool: { rank: RANK.setting, alternatives: [[tenantPool]] },
});

function tenantPool(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject, ownedPools = [] } = situation;
  const members = tenantsOf(model).find((tenant) => tenant.some(({ key }) => key === subject));
  if (members === undefined) return undefined;
  if (model.clusters !== undefined)
    return { obstacle: "A pool for a tenant is tried only in a single cluster." };

  const workloads = workloadsOf(model.objects);
  const of = nameOfTenant(members, workloads);
  const value = parseSubject(of)
    .name.slice(0, NAME_PART_MAX)
    .replace(/[^a-z0-9]+$/, "")
    .replaceAll(".", "-");
  const placements = new Placements(model);
  const open = members.flatMap((member) => placements.eligibleNodes(member));
  const key = freeKey(value, open, model.topology.nodes);
  if (key === undefined) return undefined;
  const taint: Taint = { key, value, effect: "NoSchedule" };
  const pools = sharedPools(situation, taint).filter(({ node }) => open.includes(node));
  const runsOn = (workload: Workload) => pools.filter(({ node }) => placements.nodeTest(workload)(node));
  const daemonSets = workloads.filter((workload) => isDaemonSet(workload) && runsOn(workload).length > 0);
  if (pools.length === 0) return undefined;

  const changes: Change[] = [];
  for (const workload of [...members, ...daemonSets]) {
    const name = nameText(workload.key);
    const accepts = placements.nodeTest(workload);
    if (!runsOn(workload).every((pool) => accepts(relabelled(pool))))
      return { obstacle: `${name} selects its node pool by name, so it would not run in a new one.` };
    if (isDaemonSet(workload) && isTolerated(workload.spec.tolerations, taint)) continue;
    const change = ofWorkload(admittedTo(taint, !isDaemonSet(workload)))({
      ...situation,
      subject: workload.key,
    });
    if (change === undefined) return { obstacle: `The tolerations of ${name} cannot be edited.` };
    if ("obstacle" in change) return change;
    changes.push(change);
  }

  const divisionOf = (pool: SharedPool): PoolDivision => {
    const users = workloads.filter((workload) => !isDaemonSet(workload) && runsOn(workload).includes(pool));
    const isMember = (workload: Workload): boolean => members.some((member) => member.key === workload.key);
    const [moving, staying] = [users.filter(isMember), users.filter((workload) => !isMember(workload))];
    return {
      fraction: requestedFraction(moving, users),
      movedMin: nodeFractionFor(moving, model),
      keptMin: nodeFractionFor(staying, model),
      isOwned: ownedPools.includes(`${pool.centre}/${pool.pool.name}`),
    };
  };
  const names = [...new Set(pools.map(({ dedicated }) => dedicated.name))];
  const poolText = `${names.length === 1 ? "the pool" : "the pools"} ${listText(names)}`;
  const sharers = of === members[0].key ? members.slice(1).map((member) => nameText(member.key)) : [];
  return {
    of,
    summary: `${poolText} with the taint ${key}=${value}, a toleration and a nodeSelector${sharers.length > 0 ? `, also for ${listText(sharers)}` : ""}`,
    edits: [...poolEdits(files, pools, divisionOf), ...changes.flatMap(({ edits }) => edits)],
    caveats: [
      "Its pods then cannot use other pools.",
      ...(changes.length > members.length ? ["The DaemonSets get the toleration too."] : []),
    ],
    questions: distinctQuestions(changes.flatMap(({ questions = [] }) => questions)),
    manualSteps: [
      `${BEFORE} create ${names.length === 1 ? "that pool" : "those pools"} with the taint and label, and drain each moved node.`,
      ...changes.flatMap(({ manualSteps = [] }) => manualSteps),
    ],
  };
}

/** Returns its namespace if it has all the workloads there, and otherwise its first workload. */
function nameOfTenant([first, ...others]: TenantWorkloads, all: readonly Workload[]): string {
  const inNamespace = all.filter(
    (workload) => workload.namespace === first.namespace && !isDaemonSet(workload),
  );
  const isWhole =
    inNamespace.length === others.length + 1 &&
    others.every(({ namespace }) => namespace === first.namespace);
  return isWhole ? formatSubject({ kind: "namespace", name: first.namespace }) : first.key;
}

/** The nodes that are `open` to the tenant keep their labels and taints, and no other node may match its selector. */
function freeKey(
  value: string,
  open: readonly TopologyNode[],
  all: readonly TopologyNode[],
): string | undefined {
  return TAINT_KEYS.find(
    (key) =>
      !open.some(({ labels, taints }) => key in labels || taints.some((taint) => taint.key === key)) &&
      !all.some(({ labels }) => labels[key] === value),
  );
}

/** Returns the pools of workers that the scenario lists. A pool is left out if its centre has the new name already. */
function sharedPools({ files, model }: WorkloadSituation, taint: Taint): SharedPool[] {
  const { nodes, centres } = model.topology;
  return centresOf(files).flatMap(({ centre, path, pools }) =>
    pools.flatMap((pool) => {
      const node = nodes.find((each) => each.pool === pool.name && centres[each.centre]?.name === centre);
      const name = `${pool.name.slice(0, NAME_PART_MAX)}-${taint.value}`;
      if (node === undefined || Object.keys(node.labels).some(isControlPlaneRole)) return [];
      if (pools.some((other) => other.name === name)) return [];
      return { centre, path, pool, node, dedicated: { name, taint } };
    }),
  );
}

/** Returns the fraction of their nodes that the workloads need if a rule keeps their pods on different ones. */
function nodeFractionFor(workloads: readonly Workload[], model: Model): number {
  const placements = new Placements(model);
  const apart = (model.isolation?.rules ?? [])
    .filter(({ demand }) => demand.kind === "apart" || demand.kind === "survivors")
    .filter(({ dimension }) => dimension === "node" || dimension === "rack")
    .flatMap(({ of }) => workloads.filter(({ key }) => of.includes(key)));
  return Math.max(
    0,
    ...apart.map((workload) => (workload.replicas ?? 0) / placements.eligibleNodes(workload).length),
  );
}

function relabelled({ node, dedicated }: SharedPool): TopologyNode {
  return { ...node, labels: dedicatedLabels(node.labels, dedicated) };
}

/** A new pool is sized if the shared one is, within the same maximum. */
function poolEdits(
  files: EditedFiles,
  pools: readonly SharedPool[],
  divisionOf: (pool: SharedPool) => PoolDivision,
): Edit[] {
  const edited = pools.reduce((version, shared) => {
    const { centre, path, pool, dedicated } = shared;
    const [rest, added] = splitPool(pool, dedicated, divisionOf(shared));
    const nodePools = itemsAt(version.field(path), []).map((each) => (each.name === pool.name ? rest : each));
    const limits = version.field(["plan", "pools", `${centre}/${pool.name}`]);
    const { min: _, ...sameLimits } = mappingAt(limits);
    return version.with([
      ...version.set(path.slice(0, -1), { nodePools: [...nodePools, added] }),
      ...(limits ? version.set(["plan", "pools"], { [`${centre}/${added.name}`]: sameLimits }) : []),
    ]);
  }, files);
  return edited.edits.slice(files.edits.length);
}

/** With `isConfined`, the pods also leave all other nodes. */
function admittedTo({ key, value, effect }: Taint, isConfined: boolean): Remedy {
  return (target) => {
    const { source, paths } = target;
    if (source === undefined || paths.pod === undefined) return undefined;
    const written = itemsAt(source.manifest, [...paths.pod, "tolerations"]);
    const tolerations = [...written, { key, operator: "Equal", value, effect }];
    return {
      summary: `a toleration for ${key}=${value}`,
      edits: [
        ...setMembers(source, paths.pod, { tolerations }),
        ...(isConfined ? setMembers(source, [...paths.pod, "nodeSelector"], { [key]: value }) : []),
      ],
      question: isConfined ? questionAboutMove(target) : undefined,
    };
  };
}

function questionAboutMove(target: FixTarget): Question | undefined {
  const text = `Can ${target.name} move to other nodes?`;
  const tie = tieToNode(target);
  if (tie !== undefined) return questionFor(text, tie, true);
  return holdsData(target) ? questionFor(text, "A local volume would not follow it.", false) : undefined;
}
