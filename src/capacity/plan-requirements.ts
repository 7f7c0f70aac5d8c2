/** States what a plan for node counts promises, as the `spec.requirements` of its trials and of `planned.yaml`. */
import { qualifiedName } from "../base/metrics/subject.ts";
import { OUTAGE_KINDS } from "../cluster/model/requirements.ts";
import { podSpecOf, subjectOf } from "../kube/rules/workload-kinds.ts";
import { type LastingOutage, SURVIVALS, type Survival } from "../outages/survivals.ts";
import type { PlanCluster } from "../placement/pools/plan-cluster.ts";
import type { ExceptionInput, RequirementsInput } from "../scenario/schema/requirements.ts";
import type { ScenarioSpec } from "../scenario/schema/scenario.ts";
import type { PlanSetup } from "./setup.ts";

/** An outage that the plan does not promise to avoid. Which loss of a class causes it can depend on the seed. */
export interface Excused extends LastingOutage {
  /** It is absent if the outage needs no loss. */
  readonly under?: Survival;
}

/** They apply to whatever the trial loses. */
export function trialRequirements(
  spec: ScenarioSpec,
  cluster: PlanCluster,
  hasLosses: boolean,
): RequirementsInput {
  const { recoverFrom, ...own } = spec.requirements ?? {};
  const allowPending = allowedPending(spec);
  if (allowPending.length === 0) return own;
  return withExceptions({ ...own, allowPending }, hasLosses ? [] : withoutCapacity(cluster));
}

/** `excused` is undefined unless the losses were simulated as the file has them. */
export function plannedRequirements(
  { opened, cluster, model }: PlanSetup,
  excused: readonly Excused[] | undefined,
): RequirementsInput {
  const { spec } = opened.parsed.scenario;
  const survive = cluster.survive.filter((loss) => loss !== "anyRack" || model.topology.racks.length > 0);
  const own = spec.requirements ? spec.requirements.recoverFrom : [];
  const added = survive.filter((loss) => own?.includes(loss) === false);
  const isUntried = survive.length === 0 && !spec.requirements && spec.workload?.traffic?.length;
  const unknown: Excused[] = isUntried ? [{ kind: "down", of: "*" }] : survive.flatMap(anyOutageUnder);
  const allowed = (excused ?? unknown).filter(({ under }) => !under || added.includes(under));
  const exceptions = [...Map.groupBy(allowed, ({ under }) => under)].flatMap(([under, all]) =>
    Array.from(
      Map.groupBy(all, ({ of }) => of),
      ([of, same]) => ({
        of,
        harms: distinct(same.map(({ kind }) => kind)),
        ...(under && { under: [under] }),
      }),
    ),
  );
  return withExceptions(
    {
      ...(own && { recoverFrom: [...own, ...added] }),
      ...trialRequirements(spec, cluster, survive.length > 0),
    },
    exceptions,
  );
}

/** For losses that only placement checked, the plan does not know which outages today's nodes have too. */
export function anyOutageUnder(under: Survival): Excused[] {
  return OUTAGE_KINDS.map((kind) => ({ kind, of: "*", under }));
}

export function allowedPending({ plan, requirements }: ScenarioSpec): string[] {
  return distinct(
    [plan?.allowPending, plan?.allowPendingIfEvicted, requirements?.allowPending].flatMap(
      (pods) => pods ?? [],
    ),
  );
}

/** The losses to survive, if the file's requirements name any. Placement cannot size a site for a part of the load. */
export function requiredSurvivals({ requirements }: ScenarioSpec): Survival[] | undefined {
  const losses = SURVIVALS.filter(
    (loss) =>
      requirements?.recoverFrom?.includes(loss) && !(loss === "anySite" && requirements.capacityWithout),
  );
  return losses.length > 0 ? losses : undefined;
}

export function withExceptions(
  requirements: RequirementsInput,
  added: readonly ExceptionInput[],
): RequirementsInput {
  return added.length === 0
    ? requirements
    : { ...requirements, except: distinct([...(requirements.except ?? []), ...added]) };
}

export function distinct<Value>(values: readonly Value[]): Value[] {
  return [...new Map(values.map((one) => [JSON.stringify(one), one])).values()];
}

/** The workloads for which placement reserves nothing may be Pending even without a loss. */
function withoutCapacity({ parts }: PlanCluster): ExceptionInput[] {
  const placed = new Set(parts.flatMap((part) => part.demand().classes.map(({ workload }) => workload)));
  const all = parts.flatMap(({ objects }) =>
    objects.filter((one) => podSpecOf(one) !== undefined).map(subjectOf),
  );
  return all.flatMap((of): ExceptionInput | [] =>
    placed.has(qualifiedName(of)) ? [] : { of, harms: ["pending"] },
  );
}
