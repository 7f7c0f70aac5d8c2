/** A priority with which the pods that an objective needs take the place of those that none needs. */
import { present } from "../../base/assert.ts";
import { namePattern } from "../../base/name-pattern.ts";
import { type Workload, workloadsOf } from "../../cluster/isolation/rules/workloads.ts";
import type { Model } from "../../cluster/model/model.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import { Placements } from "../../cluster/results/placement.ts";
import { isScalable, isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.ts";
import { podRequestsOf } from "../../policies/framework/pod-requests.ts";
import { higherPriority } from "../workloads/pods.ts";
import { aboveItsClass, atLeastClass, classOf } from "../workloads/priorities.ts";
import { type Remedy, setMembers } from "../workloads/remedy.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { ofWorkload } from "./workloads.ts";

const COST = "Other pods stay Pending while the nodes are full.";

export const FIXES = defineFixes({
  priority: { rank: RANK.setting, alternatives: [[priority]] },
  /** Large pods preempt others instead of needing a gap. A Job is not ranked above the pods that serve. */
  gapPriority: {
    rank: RANK.setting,
    alternatives: eachOf(
      ofWorkload((target, cluster) =>
        isScalable(target.workload)
          ? (aboveItsClass(target, cluster) ?? higherPriority(target, cluster))
          : undefined,
      ),
    ),
  },
  daemonPriority: { rank: RANK.setting, alternatives: [[daemonPriority]] },
});

function priority(situation: Situation): ReturnType<Proposal> {
  const { files, model, subject, root } = situation;
  const needed = neededWorkloads(situation);
  const preemptor = root?.kind === "evicted" && root.by === "scheduler" ? root.preemptor : undefined;
  const hasVictim = model.objects.some((one) => {
    const template =
      one.kind === "CronJob"
        ? one.jobTemplate.template
        : isWorkload(one) && workloadSize(one) && one.template;
    return template && !needed.has(subjectOf(one)) && podRequestsOf(template.spec).effective.size > 0;
  });
  if (
    !needed.has(subject) ||
    (preemptor === undefined ? !hasVictim && model.arrivals.length === 0 : needed.has(preemptor))
  )
    return undefined;
  const name = preemptor && files.manifests().target(preemptor)?.workload.template.spec.priorityClassName;
  const change = ofWorkload(name ? priorityClass(name) : higherPriority)(situation);
  return change && "edits" in change ? { ...change, caveats: [COST] } : change;
}

/** Returns the workloads whose pods those of `subject` can preempt: they have a lower priority, and can use the same nodes. */
export function preemptedBy(subject: string, model: Model): string[] {
  const classes = model.objects.filter((object) => object.kind === "PriorityClass");
  const priorityOf = ({ spec: { priorityClassName: name } }: Workload): number => {
    const found = classes.find(({ metadata, globalDefault }) =>
      name ? metadata.name === name : globalDefault,
    );
    // A class that the manifests lack is one of the system's.
    return found?.value ?? (name ? Infinity : 0);
  };
  const workloads = workloadsOf(model.objects);
  const preemptor = present(
    workloads.find(({ key }) => key === subject),
    "a changed workload exists",
  );
  const placements = new Placements(model);
  const nodes = placements.eligibleNodes(preemptor);
  return workloads
    .filter((workload) => workload.replicas !== 0 && priorityOf(workload) < priorityOf(preemptor))
    .filter((workload) => nodes.some(placements.nodeTest(workload)))
    .map(({ key }) => key)
    .sort();
}

/** A DaemonSet gets the highest class that another workload has, whose pods then preempt only pods that can move. */
function daemonPriority(situation: Situation): ReturnType<Proposal> {
  const { files, model } = situation;
  const classes = model.objects.filter(isWorkload).flatMap((workload) => {
    const target = files.manifests().target(subjectOf(workload));
    return (target && classOf(target)) ?? [];
  });
  const [highest] = classes.filter(({ mayPreempt }) => mayPreempt).sort((a, b) => b.value - a.value);
  return highest && ofWorkload(atLeastClass(highest))(situation);
}

/** A pod cannot preempt one of its own class. The classes of the system are not for applications. */
function priorityClass(name: string): Remedy {
  return ({ source, paths }) =>
    source === undefined || paths.pod === undefined || name.startsWith("system-")
      ? undefined
      : {
          summary: `priorityClassName: ${name}`,
          topic: "priority",
          edits: setMembers(source, paths.pod, { priorityClassName: name }),
          question: undefined,
        };
}

/** Returns the workloads that serve the users of an objective, and all that they call. Without objectives, all users count. */
function neededWorkloads({ files, model }: Situation): Set<string> {
  const { objectives = [] } = files.opened.parsed.scenario.spec;
  const hasObjective = (of: string): boolean =>
    objectives.length === 0 || objectives.some((one) => namePattern(one.of ?? "*").test(of));
  const needed = new Set(
    model.traffic.flatMap((users) => {
      const backends = workloadsBehind(users, model);
      return [`service/${users.namespace}/${users.service}`, ...backends].some(hasObjective) ? backends : [];
    }),
  );
  for (const caller of needed) {
    const calls = (model.discovery?.calls ?? []).filter(({ from }) => from === caller);
    const stores = (model.applications ?? []).filter(({ members }) =>
      members.some(({ workload }) => workload === caller),
    );
    for (const one of calls.flatMap((call) => workloadsBehind(call, model))) needed.add(one);
    for (const { members, operators } of stores)
      for (const one of [...members.map(({ workload }) => workload), ...operators]) needed.add(one);
  }
  return needed;
}
