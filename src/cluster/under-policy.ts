/** The model as one policy of a comparison has it: some leave out an autoscaler, or spare capacity. */

import { subjectOf } from "../kube/rules/workload-kinds.js";
import type { AutoscalingModel } from "./autoscaling/rules/model.js";
import { Enforcement } from "./isolation/rules/enforce.js";
import { arrivingWorkload } from "./isolation/rules/workloads.js";
import type { Model, PolicyModel } from "./model.js";

/** `without` names autoscalers (cluster/autoscaling/rules/model.ts) and workloads as `kind/namespace/name`. */
export function modelUnder(all: Model, { without = [] }: PolicyModel): Model {
  if (without.length === 0) return all;
  const gone = new Set(without);
  const model = withoutRules(all, gone);
  const { autoscaling, objects } = model;
  const kept = objects.filter((object) => !gone.has(subjectOf(object)));
  const { descheduler, ...others } = model;
  return {
    ...others,
    ...(descheduler === undefined || gone.has("descheduler") ? {} : { descheduler }),
    objects: kept,
    ...(autoscaling === undefined ? {} : { autoscaling: autoscalingWithout(autoscaling, gone) }),
  };
}

/** Without their autoscaler nodes still cost, and workloads still have a size. */
function autoscalingWithout(
  { horizontal, nodes, ...others }: AutoscalingModel,
  gone: ReadonlySet<string>,
): AutoscalingModel {
  return {
    ...others,
    ...(horizontal === undefined
      ? {}
      : { horizontal: { ...horizontal, enabled: horizontal.enabled && !gone.has("horizontal") } }),
    ...(nodes === undefined
      ? {}
      : { nodes: gone.has("nodes") ? { ...nodes, autoscaler: undefined } : nodes }),
  };
}

/** Rules that are left out no longer bind the scheduler; the audit goes on asking for them. */
function withoutRules(model: Model, gone: ReadonlySet<string>): Model {
  const { rules = [], plain } = model.isolation ?? {};
  const kept = rules.filter(({ name }) => !gone.has("isolation") && !gone.has(`isolation/${name}`));
  if (plain === undefined || kept.length === rules.length) return model;
  const enforcement = new Enforcement(kept, plain.objects);
  return {
    ...model,
    objects: [...plain.objects.map((object) => enforcement.object(object)), ...enforcement.added()],
    topology: { ...model.topology, nodes: plain.nodes.map((node) => enforcement.node(node)) },
    arrivals: model.arrivals.map((stream, s) => ({
      ...stream,
      classes: stream.classes.map((one, c) => {
        const template = plain.arrivals[s]?.[c] ?? one.template;
        const workload = arrivingWorkload(stream.name, one.namespace, template);
        return { ...one, template: enforcement.template({ workload, template }) };
      }),
    })),
  };
}
