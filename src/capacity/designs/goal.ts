/** Decides under which failures the designs are tried, and what they must achieve under each. */
import {
  type ClassifiedFailure,
  type FailureClass,
  type FailureSelector,
  selects,
} from "../../base/failures/failure-selectors.ts";
import type { FailureTarget } from "../../base/failures/targets.ts";
import { METRICS } from "../../base/metrics/metric-table.ts";
import { placeText, termFor } from "../../base/topology-terms.ts";
import type { Model } from "../../cluster/model/model.ts";
import { BadInput } from "../../experiments/input/bad-input.ts";
import { DATA_METRICS } from "../../experiments/runner/objectives.ts";
import { withStoreName } from "../../scenario/compile/checks.ts";
import type { DesignGoal } from "../../scenario/designs/arrangement.ts";
import { classifyFailure } from "../../scenario/failure-classes.ts";
import { compileObjectives, isOnLatency, type Objective, selectorsOf } from "../../scenario/objectives.ts";
import { fractionOf } from "../../scenario/scalars.ts";
import type { ExceptionInput } from "../../scenario/schema/requirements.ts";
import type { ObjectiveInput } from "../../scenario/schema/scenario.ts";
import { distinct } from "../plan-requirements.ts";
import { withoutFailureNames } from "../variant.ts";
import type { DesignBasis } from "./basis.ts";

export type Selector = Exclude<FailureSelector, { name: string } | { cluster: string } | "anyDrain">;

export interface Goal extends DesignGoal {
  readonly source: "survive" | "objectives" | "standard";
  /** Each names its failures in `under`, except one on latency that applies to every run. */
  readonly inputs: readonly ObjectiveInput[];
  readonly objectives: readonly Objective[];
  /** The failures that are tried. */
  readonly tested: readonly Selector[];
  /** Those after which a design must run all its pods again. Under the others, only the data counts. */
  readonly recovered: readonly Selector[];
  /** The losses of centres and sites among the tested failures. */
  readonly places: readonly PlaceLoss[];
  /** What today's design has too: Pending pods outside the default capacity, and Services that a rollout breaks. */
  readonly waiting: readonly ExceptionInput[];
}

export type PlaceLoss = ClassifiedFailure & DesignGoal["places"][number];

/** Returns the user's objectives, in which the names of failures have become places. */
export async function objectivesOf({ opened, model }: DesignBasis): Promise<ObjectiveInput[]> {
  const translated = await withoutFailureNames(opened);
  const isDropped = translated.length < (opened.parsed.scenario.spec.objectives ?? []).length;
  if (isDropped || translated.some((one) => selectorsOf(one)?.includes("anyDrain")))
    throw new BadInput([
      `${opened.file}: spec.objectives: for --layouts, expected under to name the loss of a node, rack, centre, site, cluster or link, or an isolation; designs are tried under no other failures`,
    ]);
  const { survive = opened.parsed.scenario.spec.plan?.survive ?? [] } = opened.options;
  if (
    model.topology.racks.length === 0 &&
    [...survive, ...translated.flatMap((one) => selectorsOf(one) ?? [])].includes("anyRack")
  )
    throw new BadInput([
      `${opened.file}: spec.topology: expected racks in a centre, because anyRack is to be tried`,
    ]);
  return translated;
}

/** An objective that applies to none of the losses of `--survive` is left out. */
export function goalOf(basis: DesignBasis, given: readonly ObjectiveInput[], capacity: number): Goal {
  const { model, opened } = basis;
  const survive = opened.options.survive ?? opened.parsed.scenario.spec.plan?.survive;
  const standard = standardClasses(model);
  const isAfterFailure = ({ metric }: ObjectiveInput): boolean =>
    METRICS.Scenario.find(metric)?.onlyAfterFailure === true;
  const named = given.map(
    (one) => selectorsOf(one)?.map(withoutClusterName) ?? (isAfterFailure(one) ? standard : undefined),
  );
  const { requirements } = opened.parsed.scenario.spec;
  const sites = Object.keys(requirements?.capacityWithout ?? {}).map((site) => ({ site }));
  const required = (requirements?.recoverFrom ? [...requirements.recoverFrom, ...sites] : [])
    .filter((one) => one !== "anyDrain")
    .map(withoutClusterName);
  const source = survive?.length
    ? "survive"
    : required.length > 0 || given.some(({ under }) => under !== undefined)
      ? "objectives"
      : "standard";
  const where = (isKept: (one: ObjectiveInput) => boolean): Selector[] =>
    source === "objectives"
      ? distinct(given.flatMap((one, index) => (isKept(one) && named[index]) || []))
      : survive?.length
        ? [...survive]
        : standard;
  const tested = distinct([...where(() => true), ...required]);
  const recovered =
    requirements && !requirements.recoverFrom
      ? tested
      : distinct([...where(({ metric }) => !DATA_METRICS.includes(metric)), ...required]);
  const inputs = given.flatMap((one, index): ObjectiveInput | [] => {
    // Requests can be slower in normal operation than after the loss of a synchronous replica.
    if (one.under === undefined && isOnLatency(one)) return one;
    const own = one.under === undefined && source === "survive" ? undefined : named[index];
    const under =
      own?.filter((selector) => source !== "survive" || tested.includes(classOf(selector))) ??
      (recovered.length > 0 ? recovered : tested);
    return under.length === 0 ? [] : { ...one, under };
  });
  return {
    source,
    capacity,
    waiting: [],
    inputs,
    objectives: compileObjectives(inputs.map((one) => withStoreName(one, model))),
    tested,
    recovered,
    places: placeLosses(model, tested, recovered),
  };
}

/** The part of the load that the user wants to fit without the home site. */
export function statedCapacity({ choices, opened, homeSite, model }: DesignBasis): number | undefined {
  const { requirements } = opened.parsed.scenario.spec;
  const { capacity, capacityWithout = {}, recoverFrom = ["anySite" as const] } = requirements ?? {};
  const stated = choices.capacity ?? new Map(Object.entries(capacityWithout)).get(homeSite) ?? capacity;
  if (stated !== undefined) return fractionOf(stated);
  // A recovery that is required without a capacity needs a node for every pod.
  const losses = requirements ? placeLosses(model, [], recoverFrom.map(withoutClusterName)) : [];
  return losses.some(({ site }) => site === homeSite) ? 1 : undefined;
}

export function isAmong(
  selectors: readonly FailureSelector[] | undefined,
  failure: ClassifiedFailure,
): boolean {
  return selectors?.some((selector) => selects(selector, failure)) === true;
}

/** No design survives the loss of the only site, and only some have a second cluster to lose. */
export function standardClasses({ topology }: Model): Selector[] {
  const racks = topology.racks.length > 0 ? (["anyRack"] as const) : [];
  const sites = topology.sites.length > 1 ? (["anySite"] as const) : [];
  return ["anyNode", ...racks, "anyLink", "anyCentre", "anyIsolation", ...sites];
}

/** Each design has clusters of its own, so the loss of one of today's stands for that of any. */
export function withoutClusterName(selector: FailureSelector): Selector {
  return typeof selector === "object" && "cluster" in selector ? "anyCluster" : (selector as Selector);
}

function classOf(selector: Selector): Extract<Selector, FailureClass> {
  if (typeof selector === "string") return selector;
  return "centre" in selector ? "anyCentre" : "anySite";
}

function placeLosses(
  { topology, terms }: Model,
  tested: readonly Selector[],
  recovered: readonly Selector[],
): PlaceLoss[] {
  const lossOf = (target: FailureTarget, name: string, centres: readonly string[]): PlaceLoss | [] => {
    const failure = classifyFailure(
      { name, kind: "power", targets: [target], occurrence: { kind: "at", timesUs: [] } },
      topology,
    );
    const needsRecovery =
      isAmong(recovered, failure) || (centres.length === 1 && recovered.includes("anyIsolation"));
    const location = failure.site ?? failure.centre ?? "";
    return needsRecovery || isAmong(tested, failure) ? { ...failure, location, centres, needsRecovery } : [];
  };
  return topology.sites.flatMap((site) => {
    const own = topology.centres.filter((centre) => centre.site === site.id);
    return [
      ...own.flatMap(({ id, name }) =>
        lossOf({ kind: "centre", centre: id }, `${placeText(termFor("centre", terms), name)} lost`, [name]),
      ),
      ...(own.length > 1
        ? [
            lossOf(
              { kind: "site", site: site.id },
              `${placeText(termFor("site", terms), site.name)} lost`,
              own.map(({ name }) => name),
            ),
          ].flat()
        : []),
    ];
  });
}
