/** What the map shows at one time, apart from the single nodes. */

import { FAILURE_KINDS } from "../../base/failures/failure-kinds.ts";
import { amountText, percentText } from "../../base/metrics/metric-text.ts";
import type { ReasonCode, SchedulerReason } from "../../base/metrics/pending-reasons.ts";
import type { EtcdState, ProcessKind, ProcessState, RecordedFailure } from "../../base/playback/recording.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { listText, nameText } from "../../base/words.ts";
import {
  clusterIds,
  clusterName,
  clusterOfPod,
  controlPlaneOf,
  etcdSelection,
  podSelection,
  selectionIn,
  subjectIn,
  textIn,
} from "./clusters.ts";
import { usualLink } from "./lanes.ts";

import type { Playback } from "./playback.ts";
import { shownResources } from "./resources.ts";
import {
  failuresOf,
  linkNames,
  nodesByCentre,
  nodesIn,
  PROCESS_NAMES,
  type Selection,
  USERS,
} from "./selection.ts";
import { type ClusterState, isDuring, type PendingGroup } from "./state.ts";
import {
  countLooks,
  etcdStatus,
  FAILING_MIN,
  failingHealth,
  hasQuorum,
  linkStatus,
  NODE_LOOKS,
  processStatus,
  quorumSize,
  type Status,
  unavailableNodes,
} from "./status.ts";
import { stoppedStores, storeMembersIn } from "./stores.ts";

/** Something that is drawn with a status and can be selected. */
export interface MapItem extends Status {
  readonly selection: Selection;
}

export interface MapCentre {
  readonly id: number;
  readonly name: string;
  readonly site: string;
  /** Undefined unless there are several. */
  readonly cluster: number | undefined;
  readonly isStandby: boolean;
  /** A failure of the whole centre, such as `no power`. */
  readonly failure: Status | undefined;
  readonly nodes: readonly number[];
  /** The number of nodes, and the fill of their fullest resource. */
  readonly summary: string;
  /** The nodes that are not simply Ready, as in `23 down, still marked Ready`. */
  readonly problems: readonly Status[];
  readonly processes: readonly MapProcess[];
  readonly primaries: readonly MapItem[];
  readonly storeMembers: readonly MapItem[];
  /** Undefined if the scenario has no traffic. */
  readonly traffic: (Status & { readonly fraction: number }) | undefined;
}

export interface MapProcess extends MapItem {
  readonly kind: ProcessKind;
  readonly cluster: number;
  readonly state: ProcessState;
}

export interface MapLink extends MapItem {
  readonly a: number;
  readonly b: number;
}

/** Returns the centres site by site, and within a site cluster by cluster. */
export function mapCentres(state: ClusterState): MapCentre[] {
  const { playback } = state;
  const processes = mapProcesses(state);
  return playback.centres
    .map((centre, id) => ({ ...centre, id }))
    .sort((a, b) => a.site - b.site || (a.cluster ?? 0) - (b.cluster ?? 0) || a.id - b.id)
    .map(({ id, name, site, cluster, isStandby }) => {
      const nodes = nodesByCentre(playback)[id] ?? [];
      const looks = countLooks(state, nodes);
      return {
        id,
        name,
        site: playback.sites[site] ?? "",
        cluster,
        isStandby,
        failure: placeFailure(state, { kind: "centre", name }),
        nodes,
        summary: nodesSummary(state, nodes),
        problems: [...looks]
          .filter(([look]) => look !== "ready" && look !== "absent")
          .map(([look, count]) => ({
            ...NODE_LOOKS[look],
            text: `${amountText(count, "")} ${NODE_LOOKS[look].text}`,
          })),
        processes: processes.filter((_, index) => playback.processes[index]?.centre === id),
        primaries: primariesIn(state, id),
        storeMembers: storeMembersIn(state, id),
        traffic: trafficOf(state, [id]),
      };
    });
}

/** Returns the most severe failure that is in effect on a whole cluster, site, centre or rack. */
export function placeFailure(
  state: ClusterState,
  place: Selection,
): (Status & { readonly from: number }) | undefined {
  // Terminated instances can have been replaced although their failure has not ended.
  const isOvercome = ({ kind }: RecordedFailure): boolean =>
    (kind === "terminateInstance" || kind === "spotInterruption") &&
    unavailableNodes(state, nodesIn(state.playback, place)) === 0;
  // The centres of a failed cluster keep their power and their network.
  const isCluster = place.kind === "cluster";
  const isOwn = ({ targets }: RecordedFailure): boolean =>
    isCluster || targets.some(({ kind }) => kind !== "cluster");
  const active = failuresOf(state, place).filter(
    (one) => isDuring(one, state.seconds) && isOwn(one) && !isOvercome(one),
  );
  const isOutage = ({ kind }: RecordedFailure): boolean =>
    kind === "isolate" || FAILURE_KINDS[kind].traits.includes("stopsNodes");
  const failure = active.find(isOutage) ?? active[0];
  if (failure === undefined) return undefined;
  return {
    text: isCluster && failure.kind === "power" ? "down" : FAILURE_KINDS[failure.kind].label,
    from: failure.from,
    health: isOutage(failure) ? "down" : "degraded",
  };
}

/** Returns the failure of a whole cluster, which includes the loss of all its nodes. */
export function clusterFailure(state: ClusterState, cluster: number): Status | undefined {
  const name = clusterName(state.playback, cluster);
  if (name === undefined) return undefined;
  const place = { kind: "cluster", name } as const;
  const isDown = nodesIn(state.playback, place).every((node) => state.nodes.of(node).machine === "down");
  return placeFailure(state, place) ?? (isDown ? { text: "down", health: "down" } : undefined);
}

/** Returns the clusters whose faults are worth listing. One that is down as a whole has them all. */
export function runningClusters(state: ClusterState): number[] {
  return clusterIds(state.playback).filter((cluster) => clusterFailure(state, cluster)?.health !== "down");
}

export function elapsedText({ seconds }: ClusterState, from: number): string {
  return durationText(Math.floor(seconds - from) * SECOND);
}

function nodesSummary(state: ClusterState, nodes: readonly number[]): string {
  const present = nodes.filter((node) => state.nodes.of(node).ready !== "absent");
  const fills = shownResources(state.playback).flatMap(({ index, label }) => {
    const fill = state.placement.fill(present, index);
    return fill === undefined ? [] : [{ label, fill }];
  });
  const fullest = fills.sort((a, b) => b.fill - a.fill).slice(0, 1);
  return [
    nodesText(present.length),
    ...fullest.map(({ label, fill }) => `${label} ${wholePercent(fill)}`),
  ].join(" · ");
}

export function nodesText(count: number): string {
  return count === 1 ? "1 node" : `${amountText(count, "")} nodes`;
}

export function mapProcesses({ playback, processes }: ClusterState): MapProcess[] {
  return playback.processes.map(({ kind, name, cluster = 0 }, id) => ({
    ...processStatus(kind, processes.of(id)),
    selection: { kind, name },
    kind,
    cluster,
    state: processes.of(id),
  }));
}

function primariesIn({ playback, applications }: ClusterState, centre: number): MapItem[] {
  const { pods, nodes } = playback;
  return playback.applications.flatMap(({ name }, id): MapItem[] => {
    const pod = applications.of(id);
    if (nodes.centre[pods.node[pod] ?? -1] !== centre) return [];
    return [{ selection: podSelection(playback, pod), text: name.replace(/^.*\//, ""), health: "ok" }];
  });
}

export function trafficOf(
  { playback, traffic }: ClusterState,
  centres: readonly number[],
): MapCentre["traffic"] {
  if (playback.services.length === 0) return undefined;
  const sumOf = (fractions: readonly number[]): number =>
    centres.reduce((sum, centre) => sum + (fractions[centre] ?? 0), 0);
  const fraction = sumOf(traffic.of(0).entering);
  if (fraction === 0) return { fraction, text: "no traffic", health: "unknown" };
  const failing = Math.min(1, sumOf(traffic.of(0).failing) / fraction);
  const failures =
    failing < FAILING_MIN ? "" : ` enter, ${failing === 1 ? "all" : wholePercent(failing)} fail`;
  return {
    fraction,
    text: `${wholePercent(Math.min(1, fraction))}${failures || " of traffic"}`,
    health: failingHealth(failing),
  };
}

/** Rounds to a whole percentage, but never to none or all. */
export function wholePercent(fraction: number): string {
  const whole = Math.round(100 * fraction) / 100;
  return percentText(whole === 0 || whole === 1 ? Math.round(1_000 * fraction) / 1_000 : whole);
}

export function mapUsers({ playback, traffic }: ClusterState): MapItem | undefined {
  if (playback.services.length === 0) return undefined;
  const { requestsPerSecond, failed } = traffic.of(0);
  const total = playback.services.length > 1 ? " in total" : "";
  const failures = failed < FAILING_MIN ? "" : ` · ${wholePercent(failed)} failing`;
  return {
    selection: USERS,
    text: `${amountText(requestsPerSecond, "")} req/s${total}${failures}`,
    health: failingHealth(failed),
  };
}

export function mapLinks({ playback, links, centres }: ClusterState): MapLink[] {
  return playback.links.map(({ a, b }, id) => {
    const status = linkStatus(links.of(id), usualLink(playback, id));
    const isIdle = status.health === "ok" && !(centres.of(a).isPowered && centres.of(b).isPowered);
    const selection = { kind: "link", name: linkNames(playback)[id] ?? "" } as const;
    return { selection, a, b, text: status.text, health: isIdle ? "unknown" : status.health };
  });
}

/** The state of a cluster's control plane as a whole. `brief` fits beside the name of a cluster. */
export function mapControlPlane(state: ClusterState, cluster: number): MapItem & { readonly brief: string } {
  const { playback, etcd } = state;
  const texts = {
    managed: { text: "Managed control plane", brief: "Managed" },
    externalEtcd: { text: "External etcd", brief: "External etcd" },
    ideal: { text: "Ideal control plane", brief: "Ideal" },
  } as const;
  const [selection, kind] = [etcdSelection(playback, cluster), controlPlaneOf(playback, cluster)];
  if (kind !== "own") return { selection, ...texts[kind], health: "unknown" };
  const now = etcd.of(cluster);
  const lost = lastLostQuorum(state, cluster);
  // Without a quorum, only an operator can remove members, by forcing a new cluster or restoring a snapshot.
  const isRestored = lost !== undefined && now.voters < lost.voters;
  const quorum = lost === undefined ? "quorum held" : isRestored ? "restored by hand" : "quorum regained";
  const what = !hasQuorum(now) ? "quorum lost" : now.leader < 0 ? "has no leader" : quorum;
  const { health } = etcdStatus(playback, now);
  const text = `etcd ${what} · ${now.connected} of ${now.voters}`;
  return {
    selection,
    text,
    brief: `etcd ${now.connected} of ${now.voters}`,
    health: isRestored && health === "ok" ? "degraded" : health,
  };
}

/** Returns the first state of the latest period without a quorum, if the cluster has had one since the warm-up. */
function lastLostQuorum({ playback, etcd }: ClusterState, cluster: number): EtcdState | undefined {
  const states = etcd.history(cluster, playback.startSeconds);
  return states.findLast((one, index) => {
    const before = states[index - 1];
    return !hasQuorum(one) && (before === undefined || hasQuorum(before));
  });
}

/** Returns a sentence about the loss of etcd's quorum, or undefined while it has one. */
export function quorumAlarm({ playback, etcd }: ClusterState, cluster: number): string | undefined {
  const now = etcd.of(cluster);
  if (controlPlaneOf(playback, cluster) !== "own" || hasQuorum(now)) return undefined;
  const members = `${now.connected} of ${now.voters} members connected, ${quorumSize(now)} needed`;
  return `${members}. The API accepts no writes, so no pod is scheduled or replaced.`;
}

export function withoutQuorum(state: ClusterState): number[] {
  return runningClusters(state).filter((cluster) => quorumAlarm(state, cluster) !== undefined);
}

/** The components and applications that need a leader or primary and have none. */
export function missingLeaders(state: ClusterState): MapItem[] {
  const { playback } = state;
  // Several clusters would fill the map with what follows from the loss of a quorum.
  const clusters = runningClusters(state).filter(
    (cluster) => playback.clusters === undefined || quorumAlarm(state, cluster) === undefined,
  );
  const components = clusters.flatMap((cluster) =>
    (["controllerManager", "scheduler"] as const).flatMap((kind): MapItem[] => {
      const own = mapProcesses(state).filter((one) => one.kind === kind && one.cluster === cluster);
      const [first] = own;
      if (first === undefined || own.some((one) => one.state === "leader")) return [];
      const name = textIn(PROCESS_NAMES[kind], clusterName(playback, cluster));
      return [{ selection: first.selection, text: `${name}: no leader`, health: "down" }];
    }),
  );
  const applications = playback.applications.flatMap(({ name, cluster }, id): MapItem[] => {
    if (state.applications.of(id) >= 0) return [];
    // An instance that is scaled to zero needs no primary.
    const isIdle =
      cluster !== undefined &&
      state.workloads.of(subjectIn(playback, playback.workloads.indexOf(name), cluster)) === 0;
    if (isIdle || (cluster !== undefined && !runningClusters(state).includes(cluster))) return [];
    const selection = selectionIn({ kind: "workload", name }, clusterName(playback, cluster));
    return [{ selection, text: `${textIn(nameText(name), selection.cluster)}: no primary`, health: "down" }];
  });
  return [...components, ...applications, ...stoppedStores(state)];
}

const SHORT_REASONS: Partial<Record<ReasonCode, string>> = {
  nodeSelector: "node affinity",
  taint: "untolerated taint",
  nodeDown: "nodes down",
  cordon: "nodes cordoned",
  spread: "topology spread",
  affinity: "pod affinity",
  antiAffinity: "anti-affinity",
  existingAntiAffinity: "anti-affinity",
  volumeZone: "volume's zone",
  ports: "host port",
};

/** For example `in dr: Insufficient cpu`. */
export function pendingText(playback: Playback, { reason, reasons, pods }: PendingGroup): string {
  const clusters = new Set(pods.flatMap((pod) => clusterOfPod(playback, pod) ?? []));
  return `${clusters.size === 0 ? "" : `in ${listText([...clusters])}: `}${shortReason(reasons) || reason}`;
}

/** Shortens the reasons of a group of Pending pods. The inspector has the scheduler's own words. */
export function shortReason(reasons: readonly SchedulerReason[]): string {
  const lacking = reasons.flatMap((one) =>
    one.code === "resource" ? one.resource.split("/").slice(-1) : [],
  );
  const others = reasons.flatMap(({ code, reason }) =>
    code === "resource" ? [] : (SHORT_REASONS[code] ?? reason),
  );
  const resources = lacking.length === 0 ? [] : [`Insufficient ${lacking.sort().join(", ")}`];
  return [...resources, ...new Set(others.sort())].join("; ");
}
