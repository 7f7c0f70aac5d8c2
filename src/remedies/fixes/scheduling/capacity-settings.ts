/** Fixes for settings that limit how many pods can run, or for how long. */
import { valueAt } from "../../../base/units/plain-data.ts";
import { wholeValue } from "../../../base/units/quantity.ts";
import { nameText } from "../../../base/words.ts";
import { scaleTargetOf } from "../../../kube/rules/workload-kinds.ts";
import { bytesOf } from "../../../scenario/scalars.ts";
import { itemsAt, orNothing, setMembers } from "../../workloads/remedy.ts";
import { defineFixes, type Proposal, RANK, type Situation } from "../fix.ts";
import { missingReplicas, oneMorePod } from "../replicas.ts";
import { OWN_MANIFESTS } from "../workloads.ts";

const GIB = 2 ** 30;

export const FIXES = defineFixes({
  fullStandby: { rank: RANK.costly, alternatives: [[fullStandby]] },
  /** The subject of the need is the Service whose name was looked up. */
  dnsReplicas: {
    rank: RANK.setting,
    alternatives: [[oneMorePod]],
    units: (situation) =>
      dnsServersOf(situation).flatMap((subject) => missingReplicas({ ...situation, subject })),
  },
  oneAutoscaler: { rank: RANK.setting, alternatives: [[oneAutoscaler]] },
  largerDisks: { rank: RANK.costly, alternatives: [[largerDisks]] },
});

function fullStandby({ files, root }: Situation): ReturnType<Proposal> {
  const { clusters = [] } = files.opened.parsed.scenario.spec;
  const index = clusters.findIndex(({ name }) => root?.kind === "reducedCluster" && name === root.cluster);
  const cluster = clusters[index];
  if (cluster === undefined) return undefined;
  return {
    of: `cluster ${cluster.name}`,
    summary: "all replicas of its manifests",
    edits: files.set(["clusters", index], { replicas: undefined }),
    caveats: [`Cluster ${cluster.name} then always needs the nodes for them.`],
    manualSteps: [
      `Scale the workloads of cluster ${cluster.name} to the replicas of their manifests, and keep them there.`,
    ],
    isWorkByHand: true,
  };
}

/** No edit deletes an object, so the simulator is shown further autoscalers that scale nothing. People delete them. */
function oneAutoscaler({ files, subject }: Situation): ReturnType<Proposal> {
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const manifests = files.manifests();
  const [kept, ...others] = (manifests.target(subject)?.neighbours ?? [])
    .filter((object) => scaleTargetOf(object) === subject)
    .flatMap((autoscaler) => manifests.editable("autoscaling", autoscaler) ?? []);
  if (kept === undefined || others.length === 0) return undefined;
  const metrics = [kept, ...others].flatMap(({ manifest }) => itemsAt(manifest, ["spec", "metrics"]));
  const name = valueAt(kept.manifest, ["metadata", "name"]);
  return {
    of: nameText(subject),
    summary: `only the HorizontalPodAutoscaler ${name}, with all metrics`,
    edits: [
      ...setMembers(kept, ["spec"], { metrics: orNothing(metrics) }),
      ...others.flatMap((other) => setMembers(other, ["spec", "scaleTargetRef"], { name: "deleted" })),
    ],
    caveats: [`Only the limits and the behavior of ${name} then apply.`],
    manualSteps: [
      `Move all metrics for ${nameText(subject)} into the HorizontalPodAutoscaler ${name}, and delete the others.`,
    ],
    isWorkByHand: true,
  };
}

/** Data that keeps growing fills any disk, so this helps only for as long as the simulation shows. */
function largerDisks({ files, model }: Situation): ReturnType<Proposal> {
  const disks = itemsAt(files.original.field(["topology"]), ["disks"]);
  const stated = disks.flatMap(({ size }) => (size === undefined ? [] : bytesOf(String(size))));
  const ofNodes = model.topology.nodes.map(({ allocatable }) =>
    wholeValue(allocatable["ephemeral-storage"] ?? 0n),
  );
  const largest = (stated.length > 0 ? stated : ofNodes).reduce((a, b) => Math.max(a, b), 0);
  if (largest === 0) return undefined;
  const size = `${Math.ceil((2 * largest) / GIB)}Gi`;
  return {
    summary: `disks of ${size} on every node`,
    edits: files.set(["topology", "disks", disks.length], { size }),
    caveats: ["Data that keeps growing fills the larger disks too."],
    manualSteps: [`Give the nodes disks of ${size}.`],
    isWorkByHand: true,
  };
}

function dnsServersOf({ files, model }: Situation): string[] {
  const { server } = model.discovery?.dns ?? {};
  return server ? files.manifests().backendsOf([`service/${server.namespace}/${server.service}`]) : [];
}
