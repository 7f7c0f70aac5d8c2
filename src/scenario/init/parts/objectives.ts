/**
 * The objectives of a generated scenario: an RTO for each Service that users call, and an RPO for each store. If no Service
 * has traffic, no RTO can be measured, so each worker must soon have a running pod again.
 */

import { parseSubject } from "../../../base/metrics/subject.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { cachesOf } from "../../../cluster/model/data.ts";
import { isWorkload, subjectOf, workloadSize } from "../../../kube/rules/workload-kinds.ts";
import { hasAssumedObjectiveList } from "../../../migration/scenario.ts";
import type { CompiledInput } from "../../evidence/compiled-input.ts";
import { auxiliaryWorkersOf, serviceRolesOf } from "../../importance/service-roles.ts";
import type { ObjectiveInput, ScenarioSpec } from "../../schema/scenario.ts";
import type { ClusterFacts } from "../facts.ts";
import type { Contribution, Guess } from "../part.ts";

export interface ObjectiveSubjects {
  readonly services: readonly string[];
  readonly stores: readonly string[];
  /** Set if no Service has traffic, and a workload must keep running. The objective is for all workloads but these. */
  readonly workers?: { readonly except: readonly string[] };
}

/** The bounds are the same for every cluster. One that was fitted to a trial run could never be missed. */
const RTO = { metric: "rto", of: "*", atMost: "2m", over: "worst" } as const;
const RPO = { metric: "rpo", of: "*", atMost: "0s", over: "worst" } as const;
/** By default, the pods of a lost node are evicted after almost 6 minutes. The generated failures last for longer than the bound. */
const WORKERS = { metric: "timeWithoutPods", of: "*", atMost: "10m", over: "worst" } as const;
const WORKERS_TEXT = "objective that each workload has a running pod again within 10m";
const RTO_TEXT = "objective of recovery within 2m in the worst run";
const RPO_TEXT = "objective that the stores lose no acknowledged write";
const PLACEHOLDERS = [
  { bound: RTO, text: RTO_TEXT },
  { bound: WORKERS, text: WORKERS_TEXT },
  { bound: RPO, text: RPO_TEXT },
];
const BOUND_FIELD = "objectives[].atMost";

/**
 * As placeholders, the bounds can give a PASS, and every answer says that it rests on them until they are edited. Without
 * subjects, as for a table of services or an input without workloads, the RTO applies to every Service that gets traffic.
 */
export function objectivePart(
  facts: Pick<ClusterFacts, "objects" | "survivable" | "objectiveSubjects">,
): Contribution {
  const subjects = facts.objects.some((object) => isWorkload(object) || object.kind === "Pod")
    ? facts.objectiveSubjects
    : undefined;
  const { services = ["*"], stores = [], workers }: Partial<ObjectiveSubjects> = subjects ?? {};
  const exceptions = workers?.except.length ? { except: [...workers.except] } : {};
  const objectives = [
    ...services.map((of) => ({ ...RTO, of })),
    ...(workers ? [{ ...WORKERS, ...exceptions }] : []),
    ...stores.map((of) => ({ ...RPO, of })),
  ];
  if (objectives.length === 0) return {};
  const under = facts.survivable?.map(({ failureClass }) => failureClass);
  return {
    spec: { objectives: objectives.map((objective) => ({ ...objective, ...(under && { under }) })) },
    comments: { objectives: "REPLACE: an assumption; write your own SLOs" },
    assumptions: PLACEHOLDERS.filter(({ bound }) =>
      objectives.some(({ metric }) => metric === bound.metric),
    ).map(({ bound, text }): Guess => ({ text, field: BOUND_FIELD, placeholder: bound.atMost })),
  };
}

/** The stores are those whose lost writes a run reports. A cache and an auxiliary store may lose theirs. */
export function objectiveSubjectsIn(input: CompiledInput): ObjectiveSubjects {
  const { model, singleStores } = input;
  const { entry, internal } = serviceRolesOf(input);
  const caches = cachesOf(model);
  // The Service of a database's replicas can be auxiliary, although that of its primary is not.
  const isAuxiliary = (store: string): boolean => {
    const services = internal.filter(({ workloads }) => workloads.includes(store));
    return services.length > 0 && services.every((service) => service.isAuxiliary);
  };
  const stores = [
    ...(model.applications ?? []).flatMap(({ name, reportsData }) => (reportsData ? name : [])),
    ...singleStores.flatMap(({ of, reportsData }) => (reportsData ? of : [])),
  ];
  return {
    services: entry,
    stores: stores.filter((store) => !caches.includes(store) && !isAuxiliary(store)),
    ...(entry.length === 0 && workersIn(input)),
  };
}

/** If every worker is auxiliary, they are what the input is installed for. */
function workersIn(input: CompiledInput): Pick<ObjectiveSubjects, "workers"> {
  const workers = input.graph.running
    .filter((workload) => workload.kind !== "Job" && workloadSize(workload))
    .map(subjectOf);
  if (workers.length === 0) return {};
  const auxiliary = auxiliaryWorkersOf(input);
  const except = workers.filter((worker) => auxiliary.includes(worker));
  return { workers: { except: except.length < workers.length ? except : [] } };
}

/** Whether the objectives are still those that `init` assumed. */
export function hasAssumedObjectives(spec: ScenarioSpec): boolean {
  const { assumptions = [], objectives = [] } = spec;
  const marked = assumptions.flatMap(({ field, text }) => (field === "objectives" ? [] : text));
  const isAssumed = ({ under: _, of = "cluster", ...bound }: ObjectiveInput): boolean => {
    const general = { ...bound, of: "*" };
    if (isDeepEqual(general, RPO)) return marked.includes(RPO_TEXT);
    const { except: _except, ...ofAll } = general;
    if (of === "*" && isDeepEqual(ofAll, WORKERS)) return marked.includes(WORKERS_TEXT);
    const isOfServices = of === "*" || parseSubject(of).kind === "service";
    return isOfServices && isDeepEqual(general, RTO) && marked.includes(RTO_TEXT);
  };
  return (
    (objectives.length > 0 && objectives.every(isAssumed)) ||
    hasAssumedObjectiveList(spec, { objective: RTO, text: RTO_TEXT })
  );
}
