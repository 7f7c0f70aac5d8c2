/**
 * The scheduler settings with which a check finds out where the pods of a group can run.
 *
 * kube-scheduler spreads replicas by default, but a node with much more free capacity outweighs that preference. A
 * probe imitates such a cluster with a score plugin in the place of NodeResourcesFit's score. Neither the requests of
 * the pods nor the size of the nodes can therefore change its result. All filters still apply.
 */
import type { PolicyModel } from "../../cluster/model/model.ts";
import { RandomStreams } from "../../engine/random.ts";
import { compileMatchLabels } from "../../kube/api/selectors.ts";
import { isWorkload } from "../../kube/rules/workload-kinds.ts";
import { keepOnlyBest } from "../../policies/framework/normalize.ts";
import { MAX_NODE_SCORE, type PluginFactory } from "../../policies/framework/plugin.ts";
import type { PodInfo } from "../../policies/framework/pod-info.ts";
import type { SchedulerView } from "../../policies/framework/view.ts";
import { definePolicy, type PolicyRules } from "../../policies/policy.ts";
import type { TopologyNode } from "../../topology/topology.ts";
import { type TrialSetup, zoneOf } from "./setup.ts";

/** In a sample, a node is new and empty with this probability, as after a scale-up or an upgrade. */
const EMPTY_NODE_PROBABILITY = 0.25;
/** The fraction of every other node that other pods request is uniform in this range. */
const FILL = { min: 0.5, max: 0.85 } as const;
/** Even a new node runs DaemonSets. Their random fraction also keeps new nodes from tying. */
const EMPTY_FILL = { min: 0, max: 0.03 } as const;
/** The fraction of a node that a pod of the group takes in a sample. */
const POD_FILL = 0.03;
/** In this many samples, all nodes of one zone are new, because an autoscaler has grown that zone's node group. */
const NEW_ZONE_SAMPLES = 10;

/**
 * The fill of the other nodes next to empty ones. Pods leave a zone for the emptiest node outside it, which is rarely
 * fuller than 60 %. That outweighs the default spreading of three replicas, but not a constraint with maxSkew 1. In
 * a single zone, the default spreading of three replicas over nodes holds up to about 70 %.
 */
const CONCENTRATING_FILL = { zones: 0.6, oneZone: 0.75 } as const;

const PLUGIN = "Probe";

export interface Probe {
  /** False switches off every other score, so that only the hard constraints remain. */
  readonly keepsPreferences: boolean;
  readonly rules: PolicyRules;
}

/** Puts the pods of each workload, and then those of the group, as far apart as possible. */
export function apartProbe(setup: TrialSetup, keepsPreferences: boolean): Probe {
  const { topology, applications = [] } = setup.model;
  const workloadOf = workloadFinder(setup);
  const operators = new Set(applications.flatMap((one) => one.operators));
  const radix = setup.start.result.pods.length + 1;
  let byZone = new Map<number | undefined, readonly number[]>();
  const countsOn = (view: SchedulerView, pod: PodInfo, nodes: readonly number[]): number[] => {
    const pods = nodes.flatMap((node) => view.podsOn(node));
    return [pods.filter((other) => workloadOf(other) === workloadOf(pod)).length, pods.length];
  };
  const zoneIdOf = (node: number) => topology.nodes[node]?.centre;
  const rules: PolicyRules = {
    preScore(view, pod) {
      const zones = [...Map.groupBy(view.nodeOrder, zoneIdOf)];
      byZone = new Map(zones.map(([zone, nodes]) => [zone, countsOn(view, pod, nodes)]));
    },
    score(view, pod, node) {
      const [ownInZone = 0, inZone = 0] = byZone.get(zoneIdOf(node)) ?? [];
      const [ownOnNode = 0, onNode = 0] = countsOn(view, pod, [node]);
      const crowding = [ownInZone, ownOnNode, inZone, onNode].reduce((sum, count) => sum * radix + count);
      // The trials put new pods on the first nodes. Starting from the last ones makes a replacement change its node
      // without joining the other pods. An operator starts from the opposite end, away from the first primary.
      const [position, { length }] = [view.nodePosition(node), view.nodeOrder];
      return -(crowding * length + (operators.has(workloadOf(pod)) ? position : length - 1 - position));
    },
    normalizeScore: (_view, _pod, _nodes, scores) => keepOnlyBest(scores),
  };
  return { keepsPreferences, rules };
}

/** These nodes are empty, and the others are so full that they outweigh a weak preference. */
export function emptyNodesProbe(
  { model, zones }: TrialSetup,
  isEmpty: (node: TopologyNode) => boolean,
): Probe {
  const fill = zones.length > 1 ? CONCENTRATING_FILL.zones : CONCENTRATING_FILL.oneZone;
  const fills = model.topology.nodes.map((node) => (isEmpty(node) ? 0 : fill));
  return { keepsPreferences: true, rules: { score: (_view, _pod, node) => freeScore(fills[node] ?? 0) } };
}

/** The nodes are filled at random. The random numbers depend only on `sample` and the nodes. */
export function sampleProbe({ zones, model }: TrialSetup, sample: number): Probe {
  const random = new RandomStreams("check").counted("node-fill");
  const newZone = sample < NEW_ZONE_SAMPLES && zones.length > 1 ? zones[sample % zones.length] : undefined;
  const fills = model.topology.nodes.map((node) => {
    const isEmpty =
      newZone === undefined
        ? random.uniform(sample, 2 * node.id) < EMPTY_NODE_PROBABILITY
        : zoneOf(model, node) === newZone;
    const { min, max } = isEmpty ? EMPTY_FILL : FILL;
    return min + (max - min) * random.uniform(sample, 2 * node.id + 1);
  });
  const score: PolicyRules["score"] = (view, _pod, node) =>
    freeScore((fills[node] ?? 0) + POD_FILL * view.podCount(node));
  return { keepsPreferences: true, rules: { score } };
}

/** Adds the probe's plugin to each profile of a policy. */
export function withProbe(
  policy: PolicyModel,
  { keepsPreferences, rules }: Probe,
): { policy: PolicyModel; plugin: PluginFactory } {
  const profiles = policy.profiles.map((profile) => ({
    ...profile,
    percentageOfNodesToScore: 100,
    plugins: [
      ...profile.plugins.map((plugin) => (keepsPreferences ? plugin : { ...plugin, scoreWeight: 0 })),
      { name: PLUGIN, scoreWeight: 1, filter: false, postFilter: false },
    ],
  }));
  return {
    policy: { ...policy, profiles },
    plugin: definePolicy({ name: PLUGIN, dependsOn: "cluster", ...rules }),
  };
}

/** The score that NodeResourcesFit's strategy LeastAllocated gives to a node. */
function freeScore(fill: number): number {
  return Math.max(0, Math.floor(MAX_NODE_SCORE * (1 - fill)));
}

/** A plugin sees no owners, so a pod belongs to the workload whose template has the most of its labels. */
function workloadFinder({ workloads }: TrialSetup): (pod: PodInfo) => string {
  const templates = [...workloads]
    .map(([name, object]) => {
      const { labels } = isWorkload(object) ? object.template : object.metadata;
      const { namespace } = object.metadata;
      return { name, namespace, size: Object.keys(labels).length, matches: compileMatchLabels(labels) };
    })
    .sort((a, b) => b.size - a.size);
  const known = new Map<PodInfo["shape"], string>();
  return ({ shape }) => {
    const name =
      known.get(shape) ??
      templates.find(({ namespace, matches }) => namespace === shape.namespace && matches(shape.labels))
        ?.name ??
      "";
    known.set(shape, name);
    return name;
  };
}
