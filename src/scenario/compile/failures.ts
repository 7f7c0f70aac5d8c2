/** Failures of a scenario: scopes turned into targets, `each...` scopes into one failure for each thing. */

import { FAILURE_KINDS, hasTrait } from "../../base/failures/failure-kinds.js";
import { isMachine } from "../../base/failures/targets.js";
import type { EntryPointHost } from "../../cluster/entry-points/rules/model.js";
import type { ControlPlaneModel, FailureModel, FailureTarget } from "../../cluster/model.js";
import type { Problems } from "../../kube/read/problems.js";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.js";
import type { Topology } from "../../topology/topology.js";
import { PUBLISHED_RATES } from "../defaults.js";
import { PARAMETER_GROUPS } from "../failure-parameters.js";
import { keysGiven } from "../fields.js";
import { type DistributionSpec, durationUs, fullReference, variateUs } from "../scalars.js";
import type { FailureWritten, ScopeWritten } from "../schema/failures.js";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.js";
import type { ScenarioObjects } from "./objects.js";

/** What is struck together, and its name. */
interface Struck {
  readonly name: string;
  readonly targets: readonly FailureTarget[];
}

/** All that a scope can name. */
export interface Estate {
  readonly topology: Topology;
  readonly controlPlane: ControlPlaneModel;
  readonly read: ScenarioObjects;
  readonly doors: readonly EntryPointHost[];
}

/** `place` is the scenario's document at `spec`. */
export function compileFailures(
  written: readonly FailureWritten[],
  estate: Estate,
  place: Place,
  problems: Problems,
): FailureModel[] {
  const names = new Set(written.flatMap(({ name }) => (name === undefined ? [] : [name])));
  return written.flatMap((failure, index) => {
    const at = placeBelow(place, "failures", index, "scope");
    const each = keysGiven(failure.scope).some((key) => key.startsWith("each"));
    return struckBy(failure.scope, estate, at, problems).map((struck) => {
      const base = failure.name ?? `${failure.kind}-${struck.name}`;
      const whole = each && failure.name !== undefined ? `${base}/${struck.name}` : base;
      const name = failure.name !== undefined && !each ? whole : freeName(whole, names);
      names.add(name);
      return { ...failureModel(failure, struck), name };
    });
  });
}

function freeName(wanted: string, taken: ReadonlySet<string>): string {
  if (!taken.has(wanted)) return wanted;
  for (let ordinal = 2; ; ordinal++) {
    if (!taken.has(`${wanted}-${ordinal}`)) return `${wanted}-${ordinal}`;
  }
}

function failureModel(failure: FailureWritten, struck: Struck): Omit<FailureModel, "name"> {
  const published = failure.timeToFailure === "published" ? ratesOf(struck.targets[0]) : undefined;
  const repair = failure.for ?? failure.timeToRepair ?? published?.repair;
  const { parameters } = FAILURE_KINDS[failure.kind];
  const isPowerLoss = hasTrait(failure.kind, "isPowerLossOnMachines") && struck.targets.every(isMachine);
  return {
    kind: isPowerLoss ? "power" : failure.kind,
    targets: struck.targets,
    occurrence: occurrenceOf(failure, published?.failure),
    ...(repair === undefined ? {} : { repairUs: variateUs(repair) }),
    ...(parameters === undefined ? {} : PARAMETER_GROUPS[parameters].compile(failure)),
  };
}

/** Of what nobody has counted, those of a node; checks.ts has said so by then. */
function ratesOf(target: FailureTarget | undefined): (typeof PUBLISHED_RATES)[keyof typeof PUBLISHED_RATES] {
  const kind = target?.kind ?? "node";
  return kind === "rack" || kind === "centre" || kind === "link"
    ? PUBLISHED_RATES[kind]
    : PUBLISHED_RATES.node;
}

function occurrenceOf(
  failure: FailureWritten,
  published: DistributionSpec | undefined,
): FailureModel["occurrence"] {
  const { at, every, count = 1, start, timeToFailure, notBefore } = failure;
  if (timeToFailure !== undefined) {
    return {
      kind: "drawn",
      timeToFailureUs: variateUs(timeToFailure === "published" ? (published ?? "0s") : timeToFailure),
      notBeforeUs: durationUs(notBefore ?? "0"),
    };
  }
  if (every !== undefined) {
    const firstUs = durationUs(start ?? every);
    const timesUs = Array.from({ length: count }, (_, strike) => firstUs + strike * durationUs(every));
    return { kind: "at", timesUs };
  }
  const moments = typeof at === "string" ? [at] : (at ?? []);
  return { kind: "at", timesUs: moments.map(durationUs).sort((a, b) => a - b) };
}

/** A thing that a scope names, or one of all that it means. */
interface Named {
  readonly name: string;
  readonly target: FailureTarget;
}

/** Scopes that mean one thing by its name, or all things of a sort: the sort in words and its things. */
interface Sort {
  readonly what: string;
  readonly things: (
    topology: Topology,
    controlPlane: ControlPlaneModel,
    doors: readonly EntryPointHost[],
  ) => readonly Named[];
}

const NODES: Sort = {
  what: "node",
  things: ({ nodes }) => nodes.map(({ name }, node) => ({ name, target: { kind: "node", node } })),
};
const RACKS: Sort = {
  what: "rack",
  things: ({ racks }) => racks.map(({ name }, rack) => ({ name, target: { kind: "rack", rack } })),
};
const CENTRES: Sort = {
  what: "centre",
  things: ({ centres }) => centres.map(({ name }, centre) => ({ name, target: { kind: "centre", centre } })),
};
const SITES: Sort = {
  what: "site",
  things: ({ sites }) => sites.map(({ name }, site) => ({ name, target: { kind: "site", site } })),
};
const ETCD_MEMBERS: Sort = {
  what: "etcd member",
  things: (_, { etcd }) =>
    etcd.members.map(({ name }, member) => ({ name, target: { kind: "etcdMember", member } })),
};
const API_SERVERS: Sort = {
  what: "API server",
  things: (_, { apiServers }) =>
    apiServers.instances.map(({ name }, instance) => ({ name, target: { kind: "apiServer", instance } })),
};
const CONTROLLER_MANAGERS: Sort = {
  what: "controller manager",
  things: ({ centres }, { controllerManager }) =>
    centres
      .filter(({ id }) => controllerManager.instances.includes(id))
      .map(({ name, id }) => ({ name, target: { kind: "controllerManager", centre: id } })),
};
const SCHEDULERS: Sort = {
  what: "scheduler",
  things: ({ centres }, { scheduler }) =>
    centres
      .filter(({ id }) => scheduler.instances.includes(id))
      .map(({ name, id }) => ({ name, target: { kind: "scheduler", centre: id } })),
};

const DOORS: Sort = {
  what: "host of a front door",
  things: (_, __, doors) => doors.map(({ name }, host) => ({ name, target: { kind: "door", host } })),
};

type LinkScope = "link" | "between" | "eachLink";
type PodScope = "containersOf" | "sandboxesOf";
type EachScope = "eachNode" | "eachRack" | "eachCentre" | "eachEtcdMember" | "eachApiServer";

const ONE: Readonly<
  Record<Exclude<keyof ScopeWritten, LinkScope | EachScope | "all" | "nodeOf" | PodScope>, Sort>
> = {
  node: NODES,
  rack: RACKS,
  centre: CENTRES,
  site: SITES,
  etcdMember: ETCD_MEMBERS,
  apiServer: API_SERVERS,
  controllerManager: CONTROLLER_MANAGERS,
  scheduler: SCHEDULERS,
  door: DOORS,
};

const EACH: Readonly<Record<EachScope, Sort>> = {
  eachNode: NODES,
  eachRack: RACKS,
  eachCentre: CENTRES,
  eachEtcdMember: ETCD_MEMBERS,
  eachApiServer: API_SERVERS,
};

export function struckBy(scope: ScopeWritten, estate: Estate, place: Place, problems: Problems): Struck[] {
  const key = keysGiven(scope)[0] as keyof ScopeWritten;
  const { topology, controlPlane, doors } = estate;
  const { centres } = topology;
  switch (key) {
    case "nodeOf": {
      const workload = fullReference(scope.nodeOf ?? "");
      if (!isKnown(workload, estate.read, placeBelow(place, key), problems)) return [];
      return [{ name: `node-of-${workload.replaceAll("/", "-")}`, targets: [{ kind: "nodeOf", workload }] }];
    }
    case "containersOf":
    case "sandboxesOf": {
      const workload = fullReference(scope[key] ?? "");
      if (!isKnown(workload, estate.read, placeBelow(place, key), problems)) return [];
      const what = key === "containersOf" ? "containers" : "sandboxes";
      return [
        {
          name: `${what}-of-${workload.replaceAll("/", "-")}`,
          targets: [{ kind: "podsOf", workload, what }],
        },
      ];
    }
    case "link":
    case "between": {
      const [[from = "", fromKey], [to = "", toKey]] =
        key === "link"
          ? ([
              [scope.link?.from, "from"],
              [scope.link?.to, "to"],
            ] as const)
          : ([
              [scope.between?.[0], 0],
              [scope.between?.[1], 1],
            ] as const);
      const a = find(centres, from, "centre", [key, fromKey], place, problems);
      const b = find(centres, to, "centre", [key, toKey], place, problems);
      if (a === undefined || b === undefined) return [];
      return linkStruck(a.id, b.id, key === "between", topology, place, problems);
    }
    case "all": {
      const parts = (scope.all ?? []).flatMap((one, nth) =>
        struckBy(one, estate, placeBelow(place, "all", nth), problems),
      );
      if (parts.length === 0) return [];
      const name = parts.map((part) => part.name).join("-and-");
      return [{ name, targets: parts.flatMap(({ targets }) => targets) }];
    }
    case "eachLink":
      return centres.flatMap((from) =>
        centres
          .slice(from.id + 1)
          .flatMap((to) => linkStruck(from.id, to.id, true, topology, place, problems)),
      );
    case "eachNode":
    case "eachRack":
    case "eachCentre":
    case "eachEtcdMember":
    case "eachApiServer": {
      const { what, things } = EACH[key];
      return things(topology, controlPlane, doors).map((thing) => struck(what, thing));
    }
    default: {
      const { what, things } = ONE[key];
      const found = find(
        things(topology, controlPlane, doors),
        scope[key] ?? "",
        what,
        [key],
        place,
        problems,
      );
      return found === undefined ? [] : [struck(what, found)];
    }
  }
}

/** Whether the manifests have that workload. Pods that controllers make have names that only the run knows. */
function isKnown(workload: string, { objects, complete }: ScenarioObjects, place: Place, problems: Problems) {
  if (workload.startsWith("pod/")) return true;
  const known = objects.flatMap((object) => (isWorkload(object) ? [subjectOf(object)] : []));
  if (known.includes(workload)) return true;
  if (complete)
    addUnknown(place, [], { what: "a workload of the manifests", value: workload, known }, problems);
  return false;
}

function struck(what: string, { name, target }: Named): Struck {
  return { name: `${what.replaceAll(" ", "-")}-${name}`, targets: [target] };
}

/** The thing of that name; a problem where there is none. */
function find<Thing extends { readonly name: string }>(
  things: readonly Thing[],
  name: string,
  what: string,
  steps: readonly (string | number)[],
  place: Place,
  problems: Problems,
): Thing | undefined {
  const found = things.find((thing) => thing.name === name);
  if (found !== undefined) return found;
  const known = things.map((thing) => thing.name);
  addUnknown(place, steps, { what: `${article(what)} ${what}`, value: name, known }, problems);
  return undefined;
}

function article(word: string): string {
  return /^[aeioAEIO]/.test(word) ? "an" : "a";
}

function linkStruck(
  from: number,
  to: number,
  both: boolean,
  { centres }: Topology,
  place: Place,
  problems: Problems,
): Struck[] {
  if (from === to) {
    addProblem(place, [], { message: "expected two different centres" }, problems);
    return [];
  }
  const [a, b] = [centres[from]?.name, centres[to]?.name];
  const there: FailureTarget = { kind: "link", from, to };
  if (!both) return [{ name: `link-${a}-to-${b}`, targets: [there] }];
  return [{ name: `link-${a}-${b}`, targets: [there, { kind: "link", from: to, to: from }] }];
}
