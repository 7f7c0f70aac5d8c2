import { isAtLeast } from "../../kube/api/version.ts";
import { argsOr, DEFAULT_INTER_POD_AFFINITY_ARGS, type InterPodAffinityArgs } from "../args.ts";
import { GroupedAffinityRule } from "../fast/plugins/affinity-rule.ts";
import type { QueueEvent } from "../framework/cluster-events.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import type { AffinityTerm, PodInfo, PodShape } from "../framework/pod-info.ts";
import { SKIP } from "../framework/skip.ts";
import {
  type AffinityState,
  cloneAffinity,
  countAffinity,
  filterAffinity,
  updateAffinity,
} from "./affinity-filter.ts";
import { PodRecords } from "./affinity-records.ts";
import {
  type AffinityScoreState,
  normalizeAffinity,
  scoreAffinity,
  sumAffinityWeights,
} from "./affinity-score.ts";
import { TopologyDomains } from "./topology-domains.ts";

/**
 * InterPodAffinity applies the incoming pod's required and preferred terms to the
 * pods in each topology domain, and those pods' terms to the incoming pod.
 */
export const interPodAffinity: PluginFactory = {
  name: "InterPodAffinity",
  description:
    "Applies required and preferred pod affinity and anti-affinity, including that of existing pods.",
  origin: "kubernetes",
  create: (args, { kubernetesVersion }) =>
    create(argsOr(args, DEFAULT_INTER_POD_AFFINITY_ARGS), isAtLeast(kubernetesVersion, "1.36")),
};

function create(
  args: InterPodAffinityArgs,
  wakesRepelledPods: boolean,
): Plugin<AffinityState, AffinityScoreState> {
  const columns = new TopologyDomains();
  const records = new PodRecords(columns, args.hardPodAffinityWeight);
  return {
    name: "InterPodAffinity",
    dependsOn: "domain",
    grouped: new GroupedAffinityRule(args, columns),
    preFilter(view, pod) {
      const state = countAffinity(view, pod, columns);
      return state === undefined ? SKIP : { kind: "state", state };
    },
    addPod: (state, view, _pod, added, node) => updateAffinity(state, view, added, node, 1),
    removePod: (state, view, _pod, removed, node) => updateAffinity(state, view, removed, node, -1),
    cloneState: cloneAffinity,
    filter: (view, _pod, node, state) => filterAffinity(state, view, node),
    preScore(view, pod) {
      const state = sumAffinityWeights(view, pod, args, records);
      return state === undefined ? SKIP : { kind: "state", state };
    },
    score: (view, _pod, node, state) => scoreAffinity(state, view, node),
    normalizeScore: (_view, _pod, _nodes, scores) => normalizeAffinity(scores),
    requeueOn: ["AssignedPodAdd", "AssignedPodDelete", "NodeAdd", "NodeLabelUpdate"],
    queueingHint: (pod, event) =>
      maySatisfyTerms(pod.shape, event) ||
      (wakesRepelledPods &&
        event.kind === "AssignedPodDelete" &&
        allMatch(event.pod.shape.requiredAntiAffinity, pod)),
  };
}

/**
 * Returns true if the event may make the rejected pod schedulable (the queueing hints in
 * interpodaffinity/plugin.go). Only the rejected pod's own required terms are considered. An added pod must
 * match all of its affinity terms, and a deleted pod all of its anti-affinity terms. So before v1.36, deleting a pod whose
 * own anti-affinity caused the rejection does not requeue the pod, which may have to wait for the periodic
 * flush of unschedulable pods. As in kube-scheduler, namespace labels are not looked up here.
 */
function maySatisfyTerms({ requiredAffinity, requiredAntiAffinity }: PodShape, event: QueueEvent): boolean {
  switch (event.kind) {
    case "AssignedPodAdd":
      return allMatch(requiredAffinity, event.pod);
    case "AssignedPodDelete":
      return allMatch(requiredAntiAffinity, event.pod);
    case "NodeAdd": {
      const { labels } = event.node.info;
      // A new node without the topology key cannot satisfy an affinity term.
      return (
        requiredAntiAffinity.length > 0 || requiredAffinity.some(({ topologyKey }) => topologyKey in labels)
      );
    }
    case "NodeLabelUpdate": {
      const { labels: before } = event.before.info;
      const { labels: now } = event.node.info;
      const changed = ({ topologyKey }: AffinityTerm): boolean => before[topologyKey] !== now[topologyKey];
      return (
        requiredAffinity.some((term) => changed(term) && term.topologyKey in now) ||
        requiredAntiAffinity.some((term) => changed(term) && term.topologyKey in before)
      );
    }
    default:
      return false;
  }
}

function allMatch(terms: readonly AffinityTerm[], { shape }: PodInfo): boolean {
  return terms.length > 0 && terms.every((term) => term.matches(shape, {}));
}
