/** Resolves the centres, sites, clusters and failures that objectives name in `under`. */
import { FAILURE_CLASSES, type FailureSelector, selects } from "../../base/failures/failure-selectors.ts";
import { closestOf } from "../../base/spelling.ts";
import { termFor } from "../../base/topology-terms.ts";
import { hostsOf } from "../../cluster/entry-points/rules/model.ts";
import type { Model } from "../../cluster/model/model.ts";
import { Problems } from "../../kube/read/problems.ts";
import { clusterNames } from "../../topology/topology.ts";
import { classifyFailure } from "../failure-classes.ts";
import { compileObjectives, type Objective, selectorsOf } from "../objectives.ts";
import type { ScenarioFile } from "../scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";
import { currentSpellings } from "../spellings.ts";
import { withStoreName } from "./checks.ts";
import { compileFailures } from "./failures.ts";

/** Compiles the objectives, and reports the names in `under` that the scenario does not have. */
export function resolveObjectives(
  { scenario, replacedFailures = [] }: ScenarioFile,
  model: Model | undefined,
  place: Place,
  problems: Problems,
): Objective[] {
  const objectives = (scenario.spec.objectives ?? []).map((one) => withStoreName(one, model));
  if (model === undefined || objectives.every(({ under }) => under === undefined))
    return compileObjectives(objectives);
  const { topology, controlPlane, objects, network } = model;
  const cluster = {
    topology,
    controlPlane,
    loaded: { objects, complete: false },
    placedStores: model.placedStores,
    applications: model.applications,
    entryPointHosts: hostsOf(network.entryPoints),
  };
  const classified = (failures: Model["failures"]) => failures.map((one) => classifyFailure(one, topology));
  const written = classified(compileFailures(replacedFailures, cluster, place, new Problems()));
  const failures = [...written, ...classified(model.failures)];
  const resolve = (selector: FailureSelector, at: Place): FailureSelector => {
    checkPlace(selector, model, at, problems);
    if (typeof selector === "string" || !("name" in selector)) return selector;
    if (!failures.some((failure) => selects(selector, failure)))
      reportUnknownName(
        selector.name,
        failures.map(({ name }) => name),
        model,
        at,
        problems,
      );
    const own = written.length > 0 ? written : failures;
    // A key that another failure of the file has as well would select that one too.
    const others = new Set(own.flatMap((failure) => (selects(selector, failure) ? [] : [failure.key])));
    return { ...selector, keys: own.flatMap(({ key }) => (key === undefined || others.has(key) ? [] : key)) };
  };
  return objectives.flatMap((input, index) => {
    const at = placeBelow(place, "objectives", index, "under");
    const under = selectorsOf(input)?.map((selector, nth) =>
      resolve(selector, Array.isArray(input.under) ? placeBelow(at, nth) : at),
    );
    return compileObjectives([input]).map((objective) => ({ ...objective, ...(under && { under }) }));
  });
}

/** Reports a centre, site or cluster that the scenario does not have. */
export function checkPlace(
  selector: FailureSelector,
  { topology, terms }: Model,
  at: Place,
  problems: Problems,
): void {
  if (typeof selector === "string" || "name" in selector) return;
  const [key, value, known] =
    "cluster" in selector
      ? ["cluster", selector.cluster, clusterNames(topology)]
      : "centre" in selector
        ? ["centre", selector.centre, topology.centres.map(({ name }) => name)]
        : ["site", selector.site, topology.sites.map(({ name }) => name)];
  if (!known.includes(value))
    addUnknown(at, [key], { what: `a ${termFor(key, terms)}`, value, known }, problems);
}

function reportUnknownName(
  value: string,
  names: readonly string[],
  model: Model,
  at: Place,
  problems: Problems,
): void {
  const { topology, terms } = model;
  const [centre, site] = [termFor("centre", terms), termFor("site", terms)];
  const places = [
    ...topology.centres.flatMap(({ name }) => (name === value ? `{ ${centre}: ${name} }` : [])),
    ...topology.sites.flatMap(({ name }) => (name === value ? `{ ${site}: ${name} }` : [])),
    ...clusterNames(topology).flatMap((name) => (name === value ? `{ cluster: ${name} }` : [])),
  ];
  const message = `expected ${FAILURE_CLASSES.join(", ")}, { ${centre}: NAME }, { ${site}: NAME }, { cluster: NAME } or the name of a failure in spec.failures`;
  const suggestion = places[0] ?? closestOf(value, [...FAILURE_CLASSES.flatMap(currentSpellings), ...names]);
  addProblem(at, [], { message, value, suggestion }, problems);
}
