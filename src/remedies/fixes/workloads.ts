/** Makes proposals of the changes to manifests that `seatrial check` has (remedies/workloads). */

import { parseSubject } from "../../base/metrics/subject.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { nameText } from "../../base/words.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import { isLatest, pullsAlways } from "../../kube/api/containers.ts";
import { manifestKey } from "../manifests/edits.ts";
import { secondPodQuestion } from "../manifests/evidence.ts";
import { hasClaimTemplate, votersOf } from "../manifests/replication.ts";
import { autoscalerOf } from "../manifests/targets.ts";
import { candidatesOf, questionsOf, type RemedyCombination, stepsOf } from "../workloads/candidates.ts";
import {
  oneAtATime,
  replaceOne,
  replaceOneWithoutSurge,
  stopFirst,
  surgeFirst,
} from "../workloads/disruptions.ts";
import { constraintsOf } from "../workloads/keep-apart.ts";
import {
  dropMinDomains,
  honorTaints,
  relaxAntiAffinity,
  requireSpread,
  unpin,
  unpinned,
} from "../workloads/placement.ts";
import { ifChanged, itemsAt, type Remedy, setMembers } from "../workloads/remedy.ts";
import { minimumOf, scaleTo, writtenAutoscaler } from "../workloads/scaling.ts";
import {
  type Alternative,
  type Change,
  defineFixes,
  type Proposal,
  RANK,
  type Situation,
  type WorkloadSituation,
} from "./fix.ts";
import { relaxesIsolation } from "./isolation.ts";
import { updateSteps } from "./manual-steps.ts";

export const OWN_MANIFESTS = {
  obstacle: "Changes to manifests are not tried if a cluster has manifests of its own.",
};

/** `seatrial check` does not offer it, because it knows no other region. */
export const unpinRegion: Remedy = (target) => unpinned(target, true);

/** Lets a pod start from the image on its node. `seatrial check` does not offer it, because it loses no registry. */
export const pullIfNotPresent: Remedy = ({ source, paths: { pod }, workload, name }) => {
  if (source === undefined || pod === undefined) return undefined;
  const edits = (["initContainers", "containers"] as const).flatMap((list) =>
    workload.template.spec[list].flatMap((container, index) =>
      pullsAlways(container)
        ? setMembers(source, [...pod, list, index], { imagePullPolicy: "IfNotPresent" })
        : [],
    ),
  );
  const { initContainers, containers } = workload.template.spec;
  const hasMovingTag = [...initContainers, ...containers].some(
    (container) => pullsAlways(container) && isLatest(container.image),
  );
  return ifChanged({
    summary: "imagePullPolicy Always -> IfNotPresent",
    edits,
    caveat: "A node then keeps its image when the tag moves, so give each release its own tag or digest.",
    question: {
      text: `Does each release of ${name} have its own tag or digest?`,
      objection: hasMovingTag
        ? "Its image has the tag latest, or none, so nodes would keep an old release."
        : undefined,
    },
  });
};

/** These remedies let pods run where a rule has kept them from. */
const RELAXING = [unpin, unpinRegion, honorTaints, dropMinDomains, relaxAntiAffinity];

const COSTS = new Map<Remedy, string>([
  [oneAtATime, "A drain evicts one pod at a time."],
  [surgeFirst, "A rollout needs capacity for an additional pod."],
  [replaceOne, "A rollout runs with one pod less."],
  [replaceOneWithoutSurge, "A rollout runs with one pod less."],
  [stopFirst, "Each rollout interrupts the service."],
  [requireSpread, "A pod stays Pending if its zone is full."],
  [unpin, "Requests may cross zones."],
  [unpinRegion, "Pods and their data are then in another site too, so requests and writes can be slower."],
  [honorTaints, "After an outage, the pods stay uneven until the next rollout."],
  [dropMinDomains, "After an outage, the pods stay uneven until the next rollout."],
  [relaxAntiAffinity, "Two pods can then fail together."],
  ...candidatesOf("preStop").map(
    ([remedy]) => [remedy, "Pods take longer to stop, so rollouts and drains do too."] as const,
  ),
]);

/** Each candidate of `seatrial check` is an alternative. */
export function ofManifests(...candidates: readonly RemedyCombination[]): Alternative[] {
  return candidates.map(([first, ...others]) => [ofWorkload(first), ...others.map(ofWorkload)]);
}

export function ofWorkload(remedy: Remedy): (situation: WorkloadSituation) => ReturnType<Proposal> {
  return (situation) => {
    const { files, model, subject } = situation;
    if (!files.canEditManifests) return OWN_MANIFESTS;
    // The clusters share the manifests, and the one with the most centres has the most to gain from them.
    const [widest] = clustersOf(model).toSorted((a, b) => b.centres.length - a.centres.length);
    const zones = model.topology.centres.flatMap(({ id, name }) =>
      widest?.centres.includes(id) ? name : [],
    );
    const target = files.manifests().target(subject);
    const steps = target === undefined ? [] : stepsOf([remedy], target, { zones, knowsNodes: true });
    if ("obstacle" in steps) return steps;
    const [step] = steps;
    if (step === undefined || step.isAdvice) return undefined;
    const { workload, summary, topic, edits, caveat, replicas } = step;
    if (RELAXING.includes(remedy) && relaxesIsolation(situation, edits)) return undefined;
    if (remedy === honorTaints && hasChosenIgnore(situation)) return undefined;
    return {
      of: nameText(workload),
      summary,
      topic,
      edits,
      manualSteps: [...updateSteps(files, edits), ...(topic === "spread" ? volumeSteps(situation) : [])],
      caveats: [COSTS.get(remedy) ?? [], caveat ?? []].flat(),
      questions: questionsOf(steps),
      ...(replicas !== undefined && scaling(situation, replicas)),
    };
  };
}

/**
 * The simulation starts with new volumes, but those of a running store keep its members where they are. Only a replicated
 * store can do without one of them.
 */
function volumeSteps({ files, subject }: WorkloadSituation): string[] {
  const original = files.original.manifests().target(subject);
  if (original === undefined || !hasClaimTemplate(original) || (votersOf(original) ?? 0) < 2) return [];
  return [
    `If the volumes of ${nameText(subject)} are not spread yet, take a backup and move one member at a time. First check that it is not the primary, and that other members have all its data. Only then delete its claim and its pod, and wait until it has copied the data again.`,
  ];
}

/** Whether an earlier change has required a spread without Honor, because the pods gathered with it. */
function hasChosenIgnore({ files, subject }: WorkloadSituation): boolean {
  const original = files.original.manifests().target(subject);
  const edited = files.edits.flatMap((edit) =>
    edit.op === "set" &&
    edit.object === original?.source?.key &&
    edit.path.at(-1) === "topologySpreadConstraints"
      ? [itemsAt(edit.value, [])]
      : [],
  );
  const counts = [original ? constraintsOf(original) : [], ...edited].map(
    (list) =>
      list.filter((one) => one.whenUnsatisfiable === "DoNotSchedule" && one.nodeTaintsPolicy !== "Honor")
        .length,
  );
  return counts.some((count, index) => count > (counts[index - 1] ?? count));
}

/**
 * Several changes of the replicas are shown as one, which starts from the user's own number. The manifests cannot always show
 * a singleton, such as one whose licence allows a single instance, so a step from one pod always has a question.
 */
export function scaling(
  { files, subject }: WorkloadSituation,
  replicas: number,
  maximum = maximumOf({ files, subject }),
): Partial<Change> {
  const original = files.original.manifests().target(subject);
  const whole =
    original &&
    scaleTo(original, replicas, Number.POSITIVE_INFINITY, Math.max(replicas, maximum ?? replicas));
  if (original === undefined || whole === undefined || "obstacle" in whole) return { topic: "replicas" };
  const { summary, question } = whole;
  const wasSingle = (minimumOf(original) ?? 0) <= 1 && replicas > 1;
  // The question about such an autoscaler is whether it may stop scaling to zero.
  const autoscaler = autoscalerOf(original);
  const scalesToZero = autoscaler && writtenAutoscaler(original, autoscaler)?.scalesToZero;
  const secondPod =
    wasSingle && (question === undefined || scalesToZero) ? [secondPodQuestion(original)] : [];
  return { summary, topic: "replicas", questions: [...(question ? [question] : []), ...secondPod] };
}

export function maximumOf({
  files,
  subject,
}: Pick<WorkloadSituation, "files" | "subject">): number | undefined {
  const target = files.manifests().target(subject);
  return target && autoscalerOf(target)?.spec.maxReplicas;
}

export const FIXES = defineFixes({
  localTraffic: { rank: RANK.setting, alternatives: [[localTraffic]] },
  clusterTraffic: { rank: RANK.setting, alternatives: [[clusterTraffic]] },
});

function localTraffic({ files, subject }: Situation): ReturnType<Proposal> {
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const { namespace = "", name } = parseSubject(subject);
  const source = files.manifests().written.get(manifestKey("", "Service", namespace, name));
  if (source === undefined || valueAt(source.manifest, ["spec", "trafficDistribution"])) return undefined;
  return {
    of: nameText(subject),
    summary: "trafficDistribution: PreferClose",
    edits: setMembers(source, ["spec"], { trafficDistribution: "PreferClose" }),
    caveats: [
      "The pods of each zone must then carry all its requests, also at peaks that the scenario does not have.",
    ],
  };
}

function clusterTraffic({ files, subject }: Situation): ReturnType<Proposal> {
  if (!files.canEditManifests) return OWN_MANIFESTS;
  const { namespace = "", name } = parseSubject(subject);
  const source = files.manifests().written.get(manifestKey("", "Service", namespace, name));
  const field = ["externalTrafficPolicy", "internalTrafficPolicy"].find(
    (one) => valueAt(source?.manifest, ["spec", one]) === "Local",
  );
  if (source === undefined || field === undefined) return undefined;
  return {
    of: nameText(subject),
    summary: `${field} Local -> Cluster`,
    edits: setMembers(source, ["spec"], {
      [field]: "Cluster",
      // The API server allows this port only with the policy Local.
      ...(field === "externalTrafficPolicy" && { healthCheckNodePort: undefined }),
    }),
    caveats: ["Requests can take one more hop, and the pods may no longer see the clients' addresses."],
  };
}
