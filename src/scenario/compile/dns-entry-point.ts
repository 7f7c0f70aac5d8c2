/** Compiles the rules by which a `dns` entry point checks its centres and chooses among them. */
import type { DnsEntryPointModel } from "../../cluster/entry-points/rules/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { Topology } from "../../topology/topology.ts";
import { serviceNamed } from "../discovery.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";
import { addProblem, type Place, placeBelow } from "../shape.ts";
import { centresOf } from "./locations.ts";
import type { ScenarioObjects } from "./objects.ts";

type Rules = Pick<
  DnsEntryPointModel,
  "checkedService" | "prefer" | "weights" | "whenAllUnhealthy" | "isFailbackManual" | "stepsIncludeTtl"
>;

/** `centres` are those of the field `in`, and `at` is the location of the entry point. */
export function dnsRules(
  { check, prefer, weights, whenAllUnhealthy, failback, stepsIncludeTtl }: EntryPointInput,
  centres: readonly number[],
  topology: Topology,
  objects: ScenarioObjects,
  at: Place,
  problems: Problems,
): Rules {
  const named = (value: string, ...path: (string | number)[]): number[] =>
    centresOf(value, { topology }, placeBelow(at, ...path), problems);
  const found =
    check?.service && serviceNamed(check.service, objects, placeBelow(at, "check", "service"), problems);
  const ranked = new Set<number>();
  const unranked = (value: string, ...path: (string | number)[]): number[] => {
    const group = named(value, ...path);
    const added = group.filter((centre) => centres.includes(centre) && !ranked.has(centre));
    if (group.length > 0 && added.length === 0) {
      const message = "expected a location that is listed in `in`, and that no earlier item covers";
      addProblem(at, path, { message, value }, problems);
    }
    for (const centre of added) ranked.add(centre);
    return added;
  };
  const groups = prefer?.map((value, index) => unranked(value, "prefer", index));
  if (prefer !== undefined && weights !== undefined) {
    const message = "expected at most one of prefer and weights; a location of weight 0 is a standby";
    addProblem(at, ["weights"], { message }, problems);
  }
  const records = Object.entries(prefer ? {} : (weights ?? {})).map(([value, weight]) => ({
    centres: unranked(value, "weights", value),
    weight,
  }));
  if (weights !== undefined && Object.keys(weights).length === 0)
    addProblem(at, ["weights"], { message: "expected the weight of at least one location" }, problems);
  const unlisted = { centres: centres.filter((centre) => !ranked.has(centre)), weight: 0 };
  if (failback === "manual" && new Set(centres).size === 1) {
    const message = "expected at least two centres in `in`, because users never leave the only one";
    addProblem(at, ["failback"], { message, value: failback }, problems);
  }
  return {
    ...(found && { checkedService: `${found.namespace}/${found.service}` }),
    ...(groups && { prefer: groups }),
    ...(records.length > 0 && { weights: [...records, unlisted] }),
    ...(whenAllUnhealthy === "noAddress" && { whenAllUnhealthy }),
    ...(typeof whenAllUnhealthy === "object" && {
      whenAllUnhealthy: { fallback: named(whenAllUnhealthy.fallback, "whenAllUnhealthy", "fallback") },
    }),
    ...(failback === "manual" && { isFailbackManual: true }),
    ...(stepsIncludeTtl !== undefined && { stepsIncludeTtl }),
  };
}
