/**
 * Reduces the pod placement of a run to a size that the report can embed. Time is divided into frames, and
 * pods are counted by workload and place. A place is a node, or a rack or centre if there are too many nodes.
 */
import type { PodRow } from "../base/metrics/replication.js";
import { type Micros, SECOND } from "../base/units/time.js";
import type { Incident } from "./incidents.js";
import type { NodePlace } from "./node-place.js";
import { nameText } from "./words.js";

export interface PlacementChart {
  /** The time of each frame, in seconds. */
  readonly times: readonly number[];
  readonly places: readonly ChartPlace[];
  /** The workload names by index. The last entry stands for all remaining workloads. */
  readonly workloads: readonly string[];
  /**
   * Groups of pods that were in the same place for the same frames. Each entry is [index in `places` (-1 for
   * Pending pods), index in `workloads`, first frame, end frame (exclusive), number of pods].
   */
  readonly stays: readonly (readonly [number, number, number, number, number])[];
}

export interface ChartPlace {
  readonly name: string;
  readonly centre: string;
  readonly rack: string;
  /** The frame ranges [first, end) in which a failure affects the place. */
  readonly affectedFrames: readonly (readonly [number, number])[];
}

const FRAMES = 120;
const STAYS_MAX = 20_000;
const PLACES_MAX = 600;
const WORKLOADS_MAX = 9;

/**
 * Builds the data of the placement chart. Pods are grouped by node. If that exceeds the size limits, they are
 * grouped by rack, and failing that by centre. Returns null if there are no nodes.
 */
export function placementOf(
  pods: readonly PodRow[],
  nodes: readonly NodePlace[],
  incidents: readonly Incident[],
  horizonUs: Micros,
): PlacementChart | null {
  if (nodes.length === 0 || horizonUs === 0) return null;
  const frameUs = horizonUs / FRAMES;
  const workloads = largestWorkloads(pods);
  const levels: ((node: NodePlace) => string)[] = [
    ({ name }) => name,
    ({ centre, rack }) => rack || centre,
    ({ centre }) => centre,
  ];
  for (const [level, nameOf] of levels.entries()) {
    const places = new Map<string, { node: NodePlace; index: number }>();
    const placeOfNode = new Map<string, number>();
    for (const node of nodes) {
      const name = nameOf(node);
      let place = places.get(name);
      if (place === undefined) {
        place = { node, index: places.size };
        places.set(name, place);
      }
      placeOfNode.set(node.name, place.index);
    }
    const isLast = level === levels.length - 1;
    if (places.size > PLACES_MAX && !isLast) continue;
    const stays = staysOf(pods, placeOfNode, workloads, frameUs);
    if (stays.length > STAYS_MAX && !isLast) continue;
    return {
      times: Array.from({ length: FRAMES + 1 }, (_, frame) => Math.round((frame * frameUs) / SECOND)),
      places: Array.from(places, ([name, { node }]) => ({
        name,
        centre: node.centre,
        rack: level === levels.length - 1 ? "" : node.rack,
        affectedFrames: incidents
          .filter((incident) => coversPlace(incident.scope, node, level))
          .map(({ atUs, endedUs }): [number, number] => [
            Math.ceil(atUs / frameUs),
            endedUs === null ? FRAMES + 1 : Math.ceil(endedUs / frameUs),
          ]),
      })),
      workloads: [...workloads.keys()].map(nameText).concat("other pods"),
      stays,
    };
  }
  return null;
}

/** Maps the workloads with the most pods to their indexes. */
function largestWorkloads(pods: readonly PodRow[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { workload } of pods) counts.set(workload, (counts.get(workload) ?? 0) + 1);
  const largest = [...counts].sort((a, b) => b[1] - a[1]).slice(0, WORKLOADS_MAX);
  return new Map(largest.map(([workload], index) => [workload, index]));
}

function staysOf(
  pods: readonly PodRow[],
  placeOfNode: ReadonlyMap<string, number>,
  workloads: ReadonlyMap<string, number>,
  frameUs: Micros,
): PlacementChart["stays"] {
  const stays = new Map<string, [place: number, workload: number, from: number, to: number, pods: number]>();
  const count = (place: number, workload: number, fromUs: Micros, toUs: Micros | null): void => {
    const from = Math.ceil(fromUs / frameUs);
    const to = toUs === null ? FRAMES + 1 : Math.ceil(toUs / frameUs);
    if (to <= from) return; // The period starts and ends between two frames, so no frame shows it.
    const key = `${place} ${workload} ${from} ${to}`;
    const pods = stays.get(key)?.[4] ?? 0;
    stays.set(key, [place, workload, from, to, pods + 1]);
  };
  for (const pod of pods) {
    const workload = workloads.get(pod.workload) ?? workloads.size;
    count(-1, workload, pod.createdUs, pod.scheduledUs ?? pod.endedUs);
    if (pod.scheduledUs === null) continue;
    count(placeOfNode.get(pod.node) ?? -1, workload, pod.scheduledUs, pod.endedUs);
  }
  return [...stays.values()];
}

/**
 * Whether the failure affects the whole of the chart's box that contains `node`. `level` says what a box
 * stands for: 0 for a node, 1 for a rack, 2 for a centre.
 */
function coversPlace(scope: string, node: NodePlace, level: number): boolean {
  return scope.split(" ").some((target) => {
    if (target === `site/${node.site}` || target === `centre/${node.centre}`) return true;
    if (level < 2 && target === `rack/${node.rack}`) return true;
    return level === 0 && target === `node/${node.name}`;
  });
}
