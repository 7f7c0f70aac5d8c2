/** Where pods stood over time, small enough to draw: frames, places, and how many pods of each workload stood there. */
import type { PodRow } from "../base/metrics/replication.js";
import { type Micros, SECOND } from "../base/units/time.js";
import type { Incident } from "./incidents.js";
import type { NodePlace } from "./node-place.js";
import { nameText } from "./words.js";

export interface PlacementPicture {
  /** Moments that can be looked at, in s. */
  readonly times: readonly number[];
  readonly places: readonly PicturePlace[];
  /** Names by index; what is left is the last one. */
  readonly workloads: readonly string[];
  /** [place (-1: no node), workload, first frame, frame after the last, pods]. */
  readonly stays: readonly (readonly [number, number, number, number, number])[];
}

export interface PicturePlace {
  readonly name: string;
  readonly centre: string;
  readonly rack: string;
  /** Frames in which a failure has it, as [first, after the last]. */
  readonly struck: readonly (readonly [number, number])[];
}

const FRAMES = 120;
const STAYS_MAX = 20_000;
const PLACES_MAX = 600;
const WORKLOADS_MAX = 9;

/** By node, by rack or by centre: the finest that is small enough. Null where there are no nodes. */
export function placementOf(
  pods: readonly PodRow[],
  nodes: readonly NodePlace[],
  incidents: readonly Incident[],
  horizonUs: Micros,
): PlacementPicture | null {
  if (nodes.length === 0 || horizonUs === 0) return null;
  const frameUs = horizonUs / FRAMES;
  const workloads = mostPods(pods);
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
        struck: incidents
          .filter((incident) => isIn(incident.scope, node, level))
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

/** Workloads with most pods, each with its index. */
function mostPods(pods: readonly PodRow[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const { workload } of pods) counts.set(workload, (counts.get(workload) ?? 0) + 1);
  const most = [...counts].sort((a, b) => b[1] - a[1]).slice(0, WORKLOADS_MAX);
  return new Map(most.map(([workload], index) => [workload, index]));
}

function staysOf(
  pods: readonly PodRow[],
  placeOfNode: ReadonlyMap<string, number>,
  workloads: ReadonlyMap<string, number>,
  frameUs: Micros,
): PlacementPicture["stays"] {
  const stays = new Map<string, [place: number, workload: number, from: number, to: number, pods: number]>();
  const count = (place: number, workload: number, fromUs: Micros, toUs: Micros | null): void => {
    const from = Math.ceil(fromUs / frameUs);
    const to = toUs === null ? FRAMES + 1 : Math.ceil(toUs / frameUs);
    if (to <= from) return; // between two frames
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

/** Whether the failure's scope takes in the whole place. */
function isIn(scope: string, node: NodePlace, level: number): boolean {
  return scope.split(" ").some((target) => {
    if (target === `site/${node.site}` || target === `centre/${node.centre}`) return true;
    if (level < 2 && target === `rack/${node.rack}`) return true;
    return level === 0 && target === `node/${node.name}`;
  });
}
