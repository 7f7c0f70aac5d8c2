import { argsOr, DEFAULT_POD_TOPOLOGY_SPREAD_ARGS, type PodTopologySpreadArgs } from "../args.ts";
import { GroupedSpreadRule } from "../fast/plugins/spread-rule.ts";
import type { Plugin, PluginFactory } from "../framework/plugin.ts";
import { SKIP } from "../framework/skip.ts";
import { ConstraintCache } from "./spread-constraints.ts";
import { cloneHard, countHard, filterHard, type SpreadState, updateHard } from "./spread-filter.ts";
import { mayRebalance } from "./spread-hint.ts";
import { countSoft, normalizeSoft, type SpreadScoreState, scoreSoft } from "./spread-score.ts";
import { TopologyDomains } from "./topology-domains.ts";

/**
 * PodTopologySpread of kube-scheduler v1.34. It keeps the numbers of matching pods in the domains of a
 * topology key within maxSkew of each other. DoNotSchedule constraints (called hard here) reject nodes, and
 * ScheduleAnyway constraints (called soft) score them.
 *
 * It differs from kube-scheduler in one point. When a pod is removed in a dry run, kube-scheduler also
 * subtracts terminating pods and pods matched by an empty selector, although it never counted them. This
 * plugin does not, so an updated state always equals a freshly computed one.
 */
export const podTopologySpread: PluginFactory = {
  name: "PodTopologySpread",
  description:
    "Spreads matching pods over topology domains, with DoNotSchedule and ScheduleAnyway constraints.",
  origin: "kubernetes",
  create: (args) => create(argsOr(args, DEFAULT_POD_TOPOLOGY_SPREAD_ARGS)),
};

function create(args: PodTopologySpreadArgs): Plugin<SpreadState, SpreadScoreState> {
  const tasks = new ConstraintCache(args, new TopologyDomains());
  return {
    name: "PodTopologySpread",
    dependsOn: "domain",
    grouped: new GroupedSpreadRule(tasks),
    preFilter(view, pod) {
      const { hard } = tasks.of(pod.shape);
      return hard.length === 0 ? SKIP : { kind: "state", state: countHard(view, pod, hard) };
    },
    addPod: (state, view, pod, added, node) => updateHard(state, view, pod, added, node, 1),
    removePod: (state, view, pod, removed, node) => updateHard(state, view, pod, removed, node, -1),
    cloneState: cloneHard,
    filter: (view, _pod, node, state) => filterHard(state, view, node),
    preScore(view, pod, nodes) {
      const task = tasks.of(pod.shape);
      return task.soft.length === 0 ? SKIP : { kind: "state", state: countSoft(view, pod, nodes, task) };
    },
    score: (view, pod, node, state) => scoreSoft(state, view, pod, node),
    normalizeScore: (view, _pod, nodes, scores, state) => normalizeSoft(state, view, nodes, scores),
    requeueOn: [
      "AssignedPodAdd",
      "AssignedPodDelete",
      "NodeAdd",
      "NodeDelete",
      "NodeLabelUpdate",
      "NodeTaintUpdate",
    ],
    queueingHint: (pod, event) => mayRebalance(tasks.of(pod.shape).hard, pod, event),
  };
}
