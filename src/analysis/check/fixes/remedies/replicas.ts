/** Remedies that add pods. */
import { valueAt } from "../../../../base/units/plain-data.js";
import type { HorizontalPodAutoscaler } from "../../../../kube/api/autoscaling.js";
import { isScalable, workloadSize } from "../../../../kube/rules/workload-kinds.js";
import { listsMembers, votersOf, whyNotScalable } from "../replication.js";
import type { Target } from "../targets.js";
import { type Remedy, setMembers } from "./remedy.js";

/** Beyond this size, one more replica is not what a workload lacks. */
const REPLICAS_MAX = 7;

export const secondReplica: Remedy = (target) => scaleTo(target, 2);

/** A replicated application that cannot run two members goes straight to three. */
export const thirdReplica: Remedy = (target) => scaleTo(target, 3);

export const oneMoreReplica: Remedy = (target) => scaleTo(target, (workloadSize(target.workload) ?? 0) + 1);

export const oddMembers: Remedy = (target) => {
  const size = workloadSize(target.workload) ?? 0;
  return scaleTo(target, size + ((votersOf(target) ?? size) % 2 === 0 ? 1 : 2));
};

function scaleTo(target: Target, replicas: number): ReturnType<Remedy> {
  const { workload, source, paths, manager } = target;
  if (!isScalable(workload) || source === undefined || paths.replicas === undefined) return undefined;
  const autoscaler = target.neighbours
    .filter((object) => object.kind === "HorizontalPodAutoscaler")
    .find(
      ({ spec: { scaleTargetRef: ref } }) =>
        ref.kind === workload.kind && ref.name === workload.metadata.name,
    );
  const current = autoscaler?.spec.minReplicas ?? workload.replicas;
  if (replicas <= current || replicas > REPLICAS_MAX) return undefined;
  const obstacle = whyNotScalable(target);
  if (obstacle !== undefined)
    return { obstacle: `More replicas in the manifest would not help. ${obstacle}` };
  const isMember = manager === undefined && votersOf(target) !== undefined;
  if (isMember && listsMembers(target, replicas)) {
    return {
      obstacle: `The configuration of ${target.name} lists its members by name, so replicas cannot change alone. Grow it to ${replicas} members with the application's own procedure.`,
    };
  }
  const caveat = caveatOf(target, isMember, current);
  if (autoscaler !== undefined) return raiseMinimum(target, autoscaler, replicas, caveat);
  const field = String(paths.replicas.at(-1));
  const edits = setMembers(source, paths.replicas.slice(0, -1), { [field]: replicas });
  return { summary: `${field} ${current} -> ${replicas}`, edits, caveat };
}

function caveatOf(
  { workload, manager, paths, name }: Target,
  isMember: boolean,
  current: number,
): string | undefined {
  if (isMember)
    return "A new member must also join the application: check any setting that holds the number of members.";
  if (manager?.startsWith("RabbitmqCluster ") === true)
    return "Existing quorum queues get a replica on a new node only when they are grown.";
  if (current > 1 || (manager !== undefined && paths.pod === undefined)) return undefined;
  if (workload.kind === "Deployment" && workload.strategy.type === "Recreate")
    return `The strategy Recreate suggests that two pods of ${name} must not run at once. Make sure that they can.`;
  return "Two pods must be able to run at once: no sessions or data in one pod only, and leader election for work that must happen once.";
}

/** An autoscaler owns the number of replicas, and would undo a change to the workload. */
function raiseMinimum(
  { manifests, workload }: Target,
  autoscaler: HorizontalPodAutoscaler,
  replicas: number,
  caveat: string | undefined,
): ReturnType<Remedy> {
  const { namespace, name } = autoscaler.metadata;
  const own = manifests.editable("autoscaling", autoscaler);
  const isInSnapshot = autoscaler.metadata.uid !== "";
  const source =
    own ??
    manifests.written
      .all()
      .filter(({ key }) => !isInSnapshot && key.startsWith(`ScaledObject.keda.sh/${namespace}/`))
      .find(
        ({ manifest }) => valueAt(manifest, ["spec", "scaleTargetRef", "name"]) === workload.metadata.name,
      );
  if (source === undefined)
    return {
      obstacle: `A controller manages the HorizontalPodAutoscaler ${name}. Raise its minimum to ${replicas} there.`,
    };
  const [min, max] =
    own === undefined ? ["minReplicaCount", "maxReplicaCount"] : ["minReplicas", "maxReplicas"];
  const { minReplicas, maxReplicas } = autoscaler.spec;
  const members = { [min]: replicas, ...(maxReplicas < replicas && { [max]: replicas }) };
  const summary = `${min} ${valueAt(source.manifest, ["spec", min]) ?? minReplicas} -> ${replicas} in the ${source.manifest.kind}`;
  return { summary, edits: setMembers(source, ["spec"], members), caveat };
}
