/** Where the pods of a group run, and where they could run. Manifests do not say, so the scheduler is probed. */
import { present } from "../../base/assert.ts";
import type { PodRow } from "../../base/metrics/replication.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import { apartProbe, emptyNodesProbe, type Probe, sampleProbe } from "./probes.ts";
import { type TrialSetup, zoneOf } from "./setup.ts";
import type { Simulator } from "./simulator.ts";

export const SAMPLES = 100;

export interface Location {
  readonly node: string;
  readonly zone: string;
}

export interface StartingPlacement {
  /** The location of each running pod in order of creation, by workload. */
  readonly pods: ReadonlyMap<string, readonly Location[]>;
  /** The fields of a scenario that start the pods there. */
  readonly fields: ScenarioFields;
}

export type Level = keyof Location;

type LocatedPod = Pick<PodRow, "workload" | "outcome" | Level>;

/**
 * The placement that spreads the pods best within their hard constraints, or the real one of a snapshot. What goes
 * wrong on it needs no unlucky placement.
 */
export function bestPlacement(setup: TrialSetup, simulator: Simulator): StartingPlacement {
  const started = { pods: locationsOf(setup.start.result.pods, isReady), fields: {} };
  if (setup.job.scope !== "sampled") return started;
  const on = (probe: Probe) => placementOf(setup, simulator, started, probe);
  // Pods that share a volume start only on one node. It is the last one, so that their replacements leave it.
  const isLast = (node: TopologyNode): boolean => node === setup.nodes.at(-1);
  return on(apartProbe(setup, false)) ?? on(emptyNodesProbe(setup, isLast)) ?? started;
}

/** The placements that the scheduler chooses if only one zone or one node is empty. */
export function concentratedPlacements(
  setup: TrialSetup,
  simulator: Simulator,
  best: StartingPlacement,
): StartingPlacement[] {
  const movable = [...best.pods].flatMap(([workload, pods]) => (isMovable(workload) ? pods : []));
  if (movable.length < 2) return [];
  const hasZones = setup.zones.length > 1;
  const nodes = new Set((hasZones ? movable.slice(0, 1) : movable).map(({ node }) => node));
  const isEmpty = [
    ...(hasZones ? setup.zones : []).map(
      (zone) => (node: TopologyNode) => zoneOf(setup.model, node) === zone,
    ),
    ...[...nodes].map((name) => (node: TopologyNode) => node.name === name),
  ];
  return isEmpty.flatMap((test) => placementOf(setup, simulator, best, emptyNodesProbe(setup, test)) ?? []);
}

/** The placements on randomly filled nodes. They depend only on the group, never on other workloads. */
export function sampledPlacements(
  setup: TrialSetup,
  simulator: Simulator,
  best: StartingPlacement,
): StartingPlacement[] {
  const operated = new Set(
    setup.model.applications?.flatMap((one) => (one.operators.length > 0 ? one.name : [])),
  );
  return Array.from({ length: SAMPLES }, (_, sample) => {
    const { pods } = placementOf(setup, simulator, best, sampleProbe(setup, sample)) ?? best;
    // After some failovers, any member can be the primary, so they take turns in being the first.
    const rotated = [...pods].map(([workload, all]) => {
      const first = operated.has(workload) ? sample % all.length : 0;
      return [workload, [...all.slice(first), ...all.slice(0, first)]] as const;
    });
    return pinned(setup, new Map(rotated));
  });
}

/** The placement that separates the pods unless they prefer each other. Unlike in the others, they need not start. */
export function separatedPlacement(setup: TrialSetup, simulator: Simulator): StartingPlacement {
  const pods = probed(setup, simulator, apartProbe(setup, true));
  return pinned(
    setup,
    locationsOf(pods, ({ node }) => node !== ""),
  );
}

/**
 * Describes what each zone or node holds of these workloads. Two of them with the same description are equivalent
 * in a trial. The first member of an application counts apart, because it usually starts as the primary.
 */
export function holdings(
  { members }: TrialSetup,
  { pods }: StartingPlacement,
  workloads: readonly string[],
  level: Level,
): Map<string, string> {
  const held = new Map<string, string>();
  for (const [index, workload] of workloads.entries()) {
    const isMember = members.has(workload);
    for (const [ordinal, location] of (pods.get(workload) ?? []).entries()) {
      const label = isMember && ordinal === 0 ? `${index}*` : `${index}`;
      held.set(location[level], `${held.get(location[level]) ?? ""}${label} `);
    }
  }
  return held;
}

/** Two placements with the same signature are equivalent for these workloads. */
export function signatureOf(
  setup: TrialSetup,
  placement: StartingPlacement,
  workloads: readonly string[],
  levels: readonly Level[],
): string {
  return levels
    .map((level) => [...holdings(setup, placement, workloads, level).values()].sort().join("|"))
    .join("/");
}

/** Returns undefined if other pods become Ready than in `usual`. A probe must move pods, and not keep them out. */
function placementOf(
  setup: TrialSetup,
  simulator: Simulator,
  usual: StartingPlacement,
  probe: Probe,
): StartingPlacement | undefined {
  const found = locationsOf(probed(setup, simulator, probe), isReady);
  const pods = new Map([...usual.pods.keys()].map((workload) => [workload, found.get(workload) ?? []]));
  const isComplete = [...pods].every(([workload, { length }]) => length === usual.pods.get(workload)?.length);
  return isComplete ? pinned(setup, pods) : undefined;
}

function probed(
  { model, nodes, warmUpUs }: TrialSetup,
  simulator: Simulator,
  probe: Probe,
): readonly LocatedPod[] {
  const layout = simulator.layoutUnder(probe);
  if (layout === undefined)
    return simulator.run({ ...model, traffic: [], horizonUs: warmUpUs }, probe).result.pods;
  return layout.map(({ workload, node }) => {
    const found = nodes.find(({ name }) => name === node);
    return { workload, outcome: "Ready", node, zone: zoneOf(model, present(found, "a pod's node is up")) };
  });
}

function pinned({ model }: TrialSetup, pods: StartingPlacement["pods"]): StartingPlacement {
  const placement = [...pods]
    .filter(([workload, { length }]) => isMovable(workload) && length > 0)
    .map(([of, locations]) => ({ of, nodes: locations.map(({ node }) => node) }));
  // Otherwise the member that happens to start first is the primary, and it matters whether that is near its operator.
  const rules = (model.applications ?? []).flatMap(({ name, operators, primaryIn }) => {
    const zone = pods.get(name)?.[0]?.zone;
    if (operators.length === 0 || primaryIn.length > 0 || zone === undefined) return [];
    return [{ of: name, primaryIn: [zone] }];
  });
  const fields = {
    ...(placement.length > 0 && { workload: { placement } }),
    ...(rules.length > 0 && { applications: { rules } }),
  };
  return { pods, fields };
}

function locationsOf(
  pods: readonly LocatedPod[],
  counts: (pod: LocatedPod) => boolean,
): Map<string, Location[]> {
  return new Map(
    [...Map.groupBy(pods, ({ workload }) => workload)].map(([workload, rows]) => [
      workload,
      rows.filter(counts).map(({ node, zone }) => ({ node, zone })),
    ]),
  );
}

function isReady({ outcome }: LocatedPod): boolean {
  return outcome === "Ready";
}

function isMovable(workload: string): boolean {
  return workloadKindOfSubject(workload)?.size !== "nodes";
}
