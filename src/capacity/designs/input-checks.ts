/** Refuses a scenario from which `plan --layouts` cannot make designs without dropping a part of it. */

import { termFor } from "../../base/topology-terms.ts";
import { clustersOf } from "../../cluster/model/clusters.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { Problems } from "../../kube/read/problems.ts";
import type { DesignStore } from "../../scenario/designs/stores.ts";
import { keysGiven } from "../../scenario/fields.ts";
import type { LayoutsInput } from "../../scenario/schema/layouts.ts";
import type { ScenarioSpec } from "../../scenario/schema/scenario.ts";
import { addProblem, addUnknown, type Place } from "../../scenario/shape.ts";

/** The number of designs and the time to size each of them grow quickly with the centres. */
const CENTRES_MAX = 6;

/** `sizes` are the replicas that every design runs, and `pools` the names of the pools that it can use. */
export function checkScenario(
  spec: ScenarioSpec,
  model: Model,
  { sizes, pools }: { readonly sizes: ReadonlyMap<string, number>; readonly pools: readonly string[] },
  place: Place,
  problems: Problems,
): void {
  const expect = (isValid: boolean, path: readonly (string | number)[], what: string): void => {
    if (!isValid) addProblem(place, path, { message: `for --layouts, expected ${what}` }, problems);
  };
  const centres = spec.topology?.sites?.flatMap((site) => site.centres) ?? [];
  expect(
    centres.length >= 2 && centres.length <= CENTRES_MAX,
    ["topology"],
    `2 to ${CENTRES_MAX} centres in topology.sites, got ${centres.length}`,
  );
  expect(centres.length === 0 || pools.length > 0, ["topology"], "node pools, which the plan sizes");
  const { controlPlane } = clustersOf(model)[0]?.model ?? model;
  expect(controlPlane.mode !== "ideal", ["controlPlane", "mode"], "a control plane that can fail");
  expect(
    controlPlane.mode === "ideal" || controlPlane.isManaged === true || controlPlane.etcd.members.length > 0,
    ["controlPlane", "etcd"],
    "etcd members or a managed control plane, instead of an external datastore",
  );
  for (const [name, { machine, price }] of Object.entries(spec.plan?.pools ?? {})) {
    expect(pools.includes(name), ["plan", "pools", name], `one of the pools ${pools.join(", ")}`);
    expect(
      (machine ?? price) === undefined,
      ["plan", "pools", name],
      "only min and max; give machines and prices in the topology's pools",
    );
  }
  const members = (model.applications ?? []).flatMap((one) => one.members.map(({ workload }) => workload));
  for (const [index, { workload = {}, autoscaling, provider }] of (spec.clusters ?? []).entries()) {
    const { overrides = [], ...others } = workload;
    const changesPods = overrides.some(
      ({ of, replicas, centres: _, ...fields }) => keysGiven(fields).length > 0,
    );
    const isLarger = [...(model.clusters?.[index]?.sizes ?? [])].some(
      ([of, { initial }]) => initial > (sizes.get(of) ?? 0) && !members.includes(of),
    );
    const isShared =
      keysGiven(others).length === 0 && !changesPods && !isLarger && (autoscaling ?? provider) === undefined;
    expect(
      isShared,
      ["clusters", index],
      "the workload at its full size, the autoscaling and the provider under spec, because every design has clusters of its own",
    );
  }
}

export function checkChoices(
  { home, etcd = [] }: LayoutsInput,
  model: Model,
  place: Place,
  problems: Problems,
): void {
  const [sites = [], centres = []] = [model.topology.sites, model.topology.centres].map((all) =>
    all.map(({ name }) => name),
  );
  if (home !== undefined && !sites.includes(home))
    addUnknown(
      place,
      ["home"],
      { what: `a ${termFor("site", model.terms)}`, value: home, known: sites },
      problems,
    );
  for (const [index, members] of etcd.entries()) {
    for (const value of Object.keys(members).filter((name) => !centres.includes(name)))
      addUnknown(
        place,
        ["etcd", index, value],
        { what: `a ${termFor("centre", model.terms)}`, value, known: centres },
        problems,
      );
    if (model.controlPlane.etcd.members.length === 0)
      addProblem(
        place,
        ["etcd", index],
        { message: "expected no members, because the provider runs etcd" },
        problems,
      );
    else if (Object.values(members).every((count) => count === 0))
      addProblem(place, ["etcd", index], { message: "expected at least one member" }, problems);
  }
}

/** `place` is that of the user's list of stores. */
export function checkStoreChoices(
  { stores: fixed = [] }: LayoutsInput,
  stores: readonly DesignStore[],
  model: Model,
  place: Place,
  problems: Problems,
): void {
  const centres = model.topology.centres.map(({ name }) => name);
  for (const [index, entry] of fixed.entries()) {
    const store = stores.find((candidate) => candidate.fixed === entry);
    const refuse = (field: string, message: string): void =>
      addProblem(place, [index, field], { message }, problems);
    if (store === undefined) {
      const unknown = {
        what: "a database or broker, each only once",
        value: entry.of,
        known: stores.map(({ of }) => of),
      };
      addUnknown(place, [index, "of"], unknown, problems);
    }
    for (const field of ["centres", "standbyReplicas"] as const)
      if (store?.isPlaced === false && entry[field] !== undefined)
        refuse(
          field,
          "expected a store whose members are one StatefulSet; place the others in their manifests",
        );
    if (store?.choosesSync === false && entry.replication !== undefined)
      refuse("replication", "expected a store with a primary that can wait for its replicas");
    for (const [nth, set] of (entry.centres ?? []).entries())
      for (const value of set.filter((name) => !centres.includes(name)))
        addUnknown(
          place,
          [index, "centres", nth],
          { what: `a ${termFor("centre", model.terms)}`, value, known: centres },
          problems,
        );
  }
}
