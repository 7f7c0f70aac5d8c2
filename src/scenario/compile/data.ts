/** Compiles `spec.data` and resolves the centres and workloads that it names. */
import type { ApplicationModel } from "../../cluster/applications/rules/model.js";
import type { DataModel } from "../../cluster/model/data.js";
import type { Model } from "../../cluster/model/model.js";
import type { Problems } from "../../kube/read/problems.js";
import { subjectOf } from "../../kube/rules/workload-kinds.js";
import type { Topology } from "../../topology/topology.js";
import { durationUs, fullReference, ratePerSecond } from "../scalars.js";
import type { DataInput } from "../schema/data.js";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.js";
import type { ScenarioObjects } from "./objects.js";

/**
 * Compiles the data items. An item for a workload without `copies` gives the write rate of its application,
 * which tracks its own replicas. `place` is the location of `spec.data` in the scenario file.
 */
export function compileData(
  input: readonly DataInput[] | undefined,
  applications: readonly ApplicationModel[],
  topology: Topology,
  loaded: ScenarioObjects,
  place: Place,
  problems: Problems,
): Pick<Model, "data" | "applications"> {
  const rates = new Map<ApplicationModel, number>();
  const listed = new Set<ApplicationModel>();
  const caches = new Set<ApplicationModel>();
  for (const [index, { of, copies, writes, cache }] of (input ?? []).entries()) {
    if (of === "etcd") continue;
    const owner = applications.find(({ members }) =>
      members.some(({ workload }) => workload === fullReference(of)),
    );
    if (owner !== undefined && cache === true) caches.add(owner);
    if (copies !== undefined) {
      // The copies that the user lists take the place of the application's own in the results.
      if (owner !== undefined) listed.add(owner);
    } else if (owner !== undefined && owner.serves !== "quorum") {
      if (writes !== undefined) rates.set(owner, ratePerSecond(writes));
    } else if (loaded.complete) {
      const message =
        "expected copies for a workload, unless it is an application with a primary or a leader";
      addProblem(place, [index], { message }, problems);
    }
  }
  const withRates = applications.map((application) => {
    const writesPerSecond = rates.get(application);
    const reportsData =
      writesPerSecond !== undefined || (application.reportsData && !listed.has(application));
    return {
      ...application,
      reportsData,
      ...(writesPerSecond === undefined ? {} : { writesPerSecond }),
      ...(caches.has(application) && { isCache: true as const }),
    };
  });
  return {
    ...(input === undefined ? {} : { data: compileCopies(input, topology, loaded, place, problems) }),
    ...(applications.length === 0 ? {} : { applications: withRates }),
  };
}

function compileCopies(
  input: readonly DataInput[],
  topology: Topology,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
): DataModel[] {
  const known = objects.map(subjectOf);
  return input.flatMap(({ of: name, copies, writes, cache }, index): DataModel[] => {
    if (writes === undefined) return [];
    const at = placeBelow(place, index);
    const writesPerSecond = ratePerSecond(writes);
    if (copies === undefined) return name === "etcd" ? [{ of: name, writesPerSecond }] : [];
    const of = fullReference(name);
    if (!known.includes(of) && complete)
      addUnknown(at, ["of"], { what: "a workload in the manifests", value: name, known }, problems);
    const isList = Array.isArray(copies);
    const all = [copies].flat().map((copy, nth) => {
      const place = isList ? placeBelow(at, "copies", nth) : placeBelow(at, "copies");
      return { copy, place, from: centreOf(copy, "from", topology, place, problems) };
    });
    const from = all[0]?.from ?? 0;
    for (const { copy, place, from: source } of all) {
      if (source !== from)
        addProblem(
          place,
          ["from"],
          { message: "expected all copies to have the same source", value: copy.from },
          problems,
        );
      if (copy.from === copy.to)
        addProblem(
          place,
          ["to"],
          { message: "expected a centre other than the source", value: copy.to },
          problems,
        );
    }
    return [
      {
        of,
        writesPerSecond,
        ...(cache === true && { isCache: true }),
        source: {
          centre: from,
          copies: all.map(({ copy, place }) => ({
            centre: centreOf(copy, "to", topology, place, problems),
            mode: copy.mode,
            lagUs: copy.mode === "async" ? durationUs(copy.lag ?? "1s") : 0,
            timeoutUs: copy.mode === "semiSync" ? durationUs(copy.timeout ?? "10s") : 0,
          })),
        },
      },
    ];
  });
}

type CopyInput = Exclude<NonNullable<DataInput["copies"]>, readonly unknown[]>;

function centreOf(
  copy: CopyInput,
  key: "from" | "to",
  { centres }: Topology,
  place: Place,
  problems: Problems,
): number {
  const found = centres.find((centre) => centre.name === copy[key]);
  if (found !== undefined) return found.id;
  const known = centres.map((centre) => centre.name);
  addUnknown(place, [key], { what: "a centre", value: copy[key], known }, problems);
  return 0;
}
