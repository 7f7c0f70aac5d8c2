/** The objectives of a generated scenario: an RTO for each Service that users call, and an RPO for each store. */

import { parseSubject } from "../../../base/metrics/subject.ts";
import { isDeepEqual } from "../../../base/units/plain-data.ts";
import { cachesOf } from "../../../cluster/model/data.ts";
import { isWorkload } from "../../../kube/rules/workload-kinds.ts";
import { hasAssumedObjectiveList } from "../../../migration/scenario.ts";
import type { CompiledInput } from "../../evidence/compiled-input.ts";
import { serviceRolesOf } from "../../importance/service-roles.ts";
import type { ObjectiveInput, ScenarioSpec } from "../../schema/scenario.ts";
import type { ClusterFacts } from "../facts.ts";
import { type Contribution, combined, type Guess } from "../part.ts";
import { workerRequirementsPart } from "./worker-requirements.ts";

export interface ObjectiveSubjects {
  readonly services: readonly string[];
  readonly stores: readonly string[];
}

/** The bounds are the same for every cluster. One that was fitted to a trial run could never be missed. */
const RTO = { metric: "rto", of: "*", atMost: "2m", over: "worst" } as const;
const RPO = { metric: "rpo", of: "*", atMost: "0s", over: "worst" } as const;
const RTO_TEXT = "objective of recovery within 2m in the worst run";
const RPO_TEXT = "objective that the stores lose no acknowledged write";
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
  const { services = ["*"], stores = [] } = subjects ?? {};
  const bounds =
    services.length + stores.length === 0 ? {} : boundsPart({ services, stores }, facts.survivable);
  return services.length === 0 ? combined([bounds, workerRequirementsPart(facts)]) : bounds;
}

function boundsPart(
  { services, stores }: ObjectiveSubjects,
  survivable: ClusterFacts["survivable"],
): Contribution {
  const under = survivable?.map(({ failureClass }) => failureClass);
  const objectives = [...services.map((of) => ({ ...RTO, of })), ...stores.map((of) => ({ ...RPO, of }))];
  const rtoGuess: Guess = { text: RTO_TEXT, field: BOUND_FIELD, placeholder: RTO.atMost };
  const rpoGuess: Guess = { text: RPO_TEXT, field: BOUND_FIELD, placeholder: RPO.atMost };
  return {
    spec: { objectives: objectives.map((objective) => ({ ...objective, ...(under && { under }) })) },
    comments: { objectives: "REPLACE: an assumption; write your own SLOs" },
    assumptions: [...(services.length === 0 ? [] : [rtoGuess]), ...(stores.length === 0 ? [] : [rpoGuess])],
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
  };
}

/** Whether the objectives are still those that `init` assumed. */
export function hasAssumedObjectives(spec: ScenarioSpec): boolean {
  const { assumptions = [], objectives = [] } = spec;
  const marked = assumptions.flatMap(({ field, text }) => (field === "objectives" ? [] : text));
  const isAssumed = ({ under: _, of = "cluster", ...bound }: ObjectiveInput): boolean => {
    const general = { ...bound, of: "*" };
    if (isDeepEqual(general, RPO)) return marked.includes(RPO_TEXT);
    const isOfServices = of === "*" || parseSubject(of).kind === "service";
    return isOfServices && isDeepEqual(general, RTO) && marked.includes(RTO_TEXT);
  };
  return (
    (objectives.length > 0 && objectives.every(isAssumed)) ||
    hasAssumedObjectiveList(spec, { objective: RTO, text: RTO_TEXT })
  );
}
