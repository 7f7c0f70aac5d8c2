/** A priority with which the pods that an objective needs take the place of those that none needs. */
import { namePattern } from "../../base/name-pattern.js";
import { workloadsBehind } from "../../cluster/model/request-rates.js";
import { isWorkload, subjectOf, workloadSize } from "../../kube/rules/workload-kinds.js";
import { podRequestsOf } from "../../policies/framework/pod-requests.js";
import { higherPriority } from "../workloads/pods.js";
import { atLeastClass, classOf } from "../workloads/priorities.js";
import { type Remedy, setMembers } from "../workloads/remedy.js";
import { fixOf, type Situation } from "./fix.js";
import { ofWorkload } from "./workloads.js";

const COST = "Other pods stay Pending while the nodes are full.";

export const PRIORITY = fixOf((situation) => {
  const { files, model, subject, root } = situation;
  const needed = neededWorkloads(situation);
  const preemptor = root?.kind === "evicted" && root.by === "scheduler" ? root.preemptor : undefined;
  const hasVictim = model.objects.some(
    (one) =>
      isWorkload(one) &&
      !needed.has(subjectOf(one)) &&
      workloadSize(one) &&
      podRequestsOf(one.template.spec).effective.size > 0,
  );
  if (
    !needed.has(subject) ||
    (preemptor === undefined ? !hasVictim && model.arrivals.length === 0 : needed.has(preemptor))
  )
    return undefined;
  const name = preemptor && files.manifests().target(preemptor)?.workload.template.spec.priorityClassName;
  const change = ofWorkload(name ? priorityClass(name) : higherPriority)(situation);
  return change && "edits" in change ? { ...change, caveats: [COST] } : change;
});

/** A DaemonSet gets the highest class that another workload has, whose pods then preempt only pods that can move. */
export const DAEMON_PRIORITY = fixOf((situation) => {
  const { files, model } = situation;
  const classes = model.objects.filter(isWorkload).flatMap((workload) => {
    const target = files.manifests().target(subjectOf(workload));
    return (target && classOf(target)) ?? [];
  });
  const [highest] = classes.filter(({ mayPreempt }) => mayPreempt).sort((a, b) => b.value - a.value);
  return highest && ofWorkload(atLeastClass(highest))(situation);
});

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
