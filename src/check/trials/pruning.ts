/**
 * Chooses the zones and nodes to fail. A trial is skipped if it cannot affect a target, or if it is equivalent to
 * one that runs. A node is also skipped if the loss of its whole zone did no harm.
 */
import { holdings, type StartingPlacement } from "./placement.ts";
import type { PlannedTrial } from "./plans.ts";
import { type TrialSetup, type TrialTarget, zoneOf } from "./setup.ts";

export function zonesToFail(setup: TrialSetup, placement: StartingPlacement): readonly string[] {
  const { job, zones, workloads } = setup;
  if (zones.length < 2) return [];
  if (job.exhaustive || job.scope !== "sampled") return zones;
  const held = holdings(setup, placement, [...workloads.keys()], "zone");
  const used = zones.filter((zone) => held.has(zone));
  // Real zones differ in their nodes and in the control plane that they host, and any member can be the primary.
  if (job.knowsNodes || setup.members.size > 0) return used;
  return [...Map.groupBy(used, (zone) => held.get(zone)).values()].flatMap((same) => same.slice(0, 1));
}

/**
 * Returns the node failures, grouped into runs. `isAtRisk` tells whether the loss of a zone harmed a target. Within
 * a run, no trial touches a target that a later one observes, so each meets the original placement.
 */
export function nodeFailureRuns(
  setup: TrialSetup,
  placement: StartingPlacement,
  zones: readonly string[],
  isAtRisk: (target: TrialTarget, zone: string) => boolean,
): PlannedTrial[][] {
  const { job, model, targets } = setup;
  const zoneByNode = new Map(setup.nodes.map((node) => [node.name, zoneOf(model, node)]));
  const planned = (node: string, observed: readonly TrialTarget[]): PlannedTrial => ({
    trial: { kind: "nodeFailure", target: node },
    targets: observed,
  });
  const candidates = [...zoneByNode].filter(([, zone]) => zones.includes(zone)).map(([node]) => node);
  if (job.exhaustive) return candidates.map((node) => [planned(node, targets)]);
  const chosen = new Map<string, TrialTarget[]>();
  const touchedBy = new Map<string, TrialTarget[]>(candidates.map((node) => [node, []]));
  for (const target of targets.filter(({ service, isWorker }) => service !== undefined || isWorker)) {
    const held = [...holdings(setup, placement, target.involved, "node")].filter(([node]) =>
      touchedBy.has(node),
    );
    for (const [node] of held) touchedBy.get(node)?.push(target);
    const risky = held.filter(([node]) => isAtRisk(target, zoneByNode.get(node) ?? ""));
    for (const same of Map.groupBy(risky, ([node, holding]) =>
      target.backends.some((one) => setup.members.has(one)) ? node : holding,
    ).values()) {
      const [node = ""] = same.find(([name]) => chosen.has(name)) ?? same[0] ?? [];
      chosen.getOrInsert(node, []).push(target);
    }
  }
  const trials = [...chosen].map(([node, observed]) => planned(node, observed));
  return inRuns(trials, ({ trial }) => touchedBy.get(trial.target) ?? []);
}

/** Groups trials into runs in which no trial touches a target that a later one observes. */
export function inRuns(
  trials: readonly PlannedTrial[],
  touchedBy: (trial: PlannedTrial) => readonly TrialTarget[],
): PlannedTrial[][] {
  const runs: { trials: PlannedTrial[]; touched: Set<TrialTarget> }[] = [];
  for (const planned of trials) {
    let run = runs.find(({ touched }) => planned.targets.every((target) => !touched.has(target)));
    if (run === undefined) {
      run = { trials: [], touched: new Set() };
      runs.push(run);
    }
    run.trials.push(planned);
    for (const target of touchedBy(planned)) run.touched.add(target);
  }
  return runs.map((run) => run.trials);
}

/** In a cluster with one zone, the nodes that decide whether its capacity and its control plane suffice. */
export function busiestNodes({ nodes, start, model }: TrialSetup): string[] {
  const pods = Map.groupBy(start.result.pods, ({ node }) => node);
  const busiest = (same: readonly { readonly name: string }[], resource: "cpuCores" | "memoryBytes") =>
    same
      .map(({ name }) => ({
        name,
        requested: (pods.get(name) ?? []).reduce((sum, { demand }) => sum + demand[resource], 0),
      }))
      .reduce((best, one) => (one.requested > best.requested ? one : best)).name;
  const pools = [...Map.groupBy(nodes, ({ pool, allocatable }) => `${pool} ${allocatable.cpu}`).values()];
  const hosts = (model.controlPlane.hosts ?? []).flatMap(
    ({ node }) => model.topology.nodes[node]?.name ?? [],
  );
  return [
    ...new Set([
      ...pools.flatMap((same) => [busiest(same, "cpuCores"), busiest(same, "memoryBytes")]),
      ...hosts,
    ]),
  ];
}

/** The nodes that an upgrade drains. Those without a pod cannot matter, and the control plane is upgraded apart. */
export function nodesToDrain(
  { job, nodes, model, broken }: TrialSetup,
  { pods }: StartingPlacement,
): string[] {
  const used = new Set([...pods.values()].flat().map(({ node }) => node));
  for (const { spec } of [...broken.values()].flat()) used.add(spec.nodeName ?? "");
  const hosts = new Set(model.controlPlane.hosts?.map(({ node }) => node));
  return nodes
    .filter(
      ({ id, name, unschedulable }) =>
        (used.has(name) || (job.exhaustive && !unschedulable)) && !hosts.has(id),
    )
    .map(({ name }) => name);
}
