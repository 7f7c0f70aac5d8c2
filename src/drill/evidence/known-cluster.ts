/** Relates the names in a cluster's events to the objects of a scenario. */
import { qualifiedName } from "../../base/metrics/subject.ts";
import { type Micros, SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { topControllers, topLevelObjects } from "../../kube/rules/snapshot/workloads.ts";
import { podSpecOf, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { type PodHistory, type PodTransition, TIMESTAMP_US } from "../pod-histories.ts";
import type { Evidence } from "./read.ts";

/** How far apart the cluster's timers can report changes that happened at the same instant. */
export interface ReportingGaps {
  /** Between one lost node and the next. */
  readonly notReadyUs: Micros;
  readonly cordonUs: Micros;
}

export interface KnownCluster {
  readonly gaps: ReportingGaps;
  readonly nodes: ReadonlySet<string>;
  /** The pods of the scenario's snapshot, if it has one. */
  readonly pods: readonly PodTransition[];
  readonly workloads: ReadonlySet<string>;
  readonly withClaims: ReadonlySet<string>;
  /** A pod of no known workload is its own workload. */
  ownersOf(pod: string): Pick<PodHistory, "workload" | "owner">;
}

/** What each controller appends to its workload's name. */
const SUFFIXES = [
  ["statefulset", /-\d+$/],
  ["deployment", /-[a-z0-9]{1,10}-[a-z0-9]{5}$/],
  // The API server shortens a generated name to 63 characters, which can cut off the second hyphen.
  ["deployment", /-[a-z0-9]{5,15}$(?<=\/.{63})/],
  ["daemonset", /-[a-z0-9]{5}$/],
  ["replicaset", /-[a-z0-9]{5}$/],
  ["job", /(?:-\d+)?-[a-z0-9]{5}$/],
] as const;
const RANDOM_SUFFIX_LENGTH = 5;

export function knownCluster(model: Model): KnownCluster {
  const objects = clustersOf(model).flatMap((cluster) => cluster.model.objects);
  const controllerAbove = topControllers(objects);
  const owners = topLevelObjects(objects).filter((object) => podSpecOf(object) !== undefined);
  const workloads = new Set(owners.map(subjectOf));
  const ownerOf = (pod: string, workload: string): string =>
    /^(?:statefulset|pod)\//.test(workload) ? pod : pod.slice(0, -RANDOM_SUFFIX_LENGTH);
  const byOwner = new Map<string, string>();
  const pods = objects.flatMap((object): PodTransition | [] => {
    if (object.kind !== "Pod" || !object.spec.nodeName) return [];
    const [pod, workload] = [qualifiedName(subjectOf(object)), subjectOf(controllerAbove(object) ?? object)];
    byOwner.set(ownerOf(pod, workload), workload);
    return {
      pod,
      uid: object.metadata.uid || undefined,
      node: object.spec.nodeName,
      change: "listedBefore",
      atUs: 0,
      source: "",
    };
  });
  const withClaims = owners.filter((one) =>
    podSpecOf(one)?.volumes.some((volume) => volume.claimName ?? volume.volumeClaimTemplate),
  );
  return {
    nodes: new Set(model.topology.nodes.map(({ name }) => name)),
    gaps: reportingGaps(model),
    pods,
    workloads,
    withClaims: new Set(withClaims.map(subjectOf)),
    ownersOf(pod) {
      const workload =
        byOwner.get(pod) ??
        byOwner.get(pod.slice(0, -RANDOM_SUFFIX_LENGTH)) ??
        SUFFIXES.map(([kind, suffix]) => `${kind}/${pod.replace(suffix, "")}`).find((one) =>
          workloads.has(one),
        ) ??
        `pod/${pod}`;
      return { workload, owner: ownerOf(pod, workload) };
    },
  };
}

/** The kubelet's default `maxPods`. */
const PODS_PER_NODE = 110;

export function reportingGaps({ kubelet, controlPlane }: Model): ReportingGaps {
  const { nodeMonitorPeriodUs, clientQps } = controlPlane.controllerManager;
  const renewalUs = kubelet.leaseRenewUs * (1 + kubelet.leaseJitter);
  return {
    // One pass of the node controller sees the last renewal, and one the deadline. It also updates each lost pod.
    notReadyUs: renewalUs + 2 * nodeMonitorPeriodUs + (PODS_PER_NODE / clientQps) * SECOND + TIMESTAMP_US,
    // A cordon can just miss one status update.
    cordonUs: 2 * kubelet.statusPeriodUs + TIMESTAMP_US,
  };
}

/** A scenario without a snapshot invents the names of its nodes, so only its workloads can identify the cluster. */
export function checkSameCluster(
  { file, nodes, pods }: Evidence,
  known: KnownCluster,
  problems: Problems,
): void {
  const nodeNames = [...new Set([...nodes, ...pods].flatMap(({ node }) => node ?? []))];
  // Any two clusters have add-ons in common.
  const podNames = [...new Set(pods.map(({ pod }) => pod))].filter(
    (pod) => !pod.startsWith("kube-system/") && !known.ownersOf(pod).workload.startsWith("daemonset/"),
  );
  const refuse = (what: string, names: readonly string[]): void =>
    problems.addFileError(
      file,
      `expected the scenario's cluster, but this file is from another cluster: the scenario has none of its ${what} (${listText(names, 2)}); check kubectl's context`,
    );
  if (known.pods.length > 0 && nodeNames.length > 0 && !nodeNames.some((name) => known.nodes.has(name)))
    refuse("nodes", nodeNames);
  else if (podNames.length > 0 && !podNames.some((pod) => known.workloads.has(known.ownersOf(pod).workload)))
    refuse("workloads", podNames);
}
