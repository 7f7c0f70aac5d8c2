/** `spec.isolation`: names looked up, contradictions named, and the rules put into force in what the machine runs. */

import { fromMilli } from "../../base/units/quantity.js";
import {
  type Dimension,
  DOMAINS,
  type Domain,
  TOPOLOGY_KEYS,
} from "../../cluster/isolation/rules/dimensions.js";
import { Enforcement } from "../../cluster/isolation/rules/enforce.js";
import type { IsolationModel } from "../../cluster/isolation/rules/model.js";
import type { Bound, Demand, IsolationRule, SurvivorMinimum } from "../../cluster/isolation/rules/rules.js";
import { arrivingWorkload, type Workload, workloadsOf } from "../../cluster/isolation/rules/workloads.js";
import type { ArrivalModel } from "../../cluster/model.js";
import type { KubernetesObject, NodeSelectorRequirement } from "../../kube/api/objects.js";
import type { Problems } from "../../kube/read/problems.js";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.js";
import { LABEL_POOL, type Topology } from "../../topology/topology.js";
import { contradictions } from "../isolation-contradictions.js";
import { Subjects } from "../isolation-subjects.js";
import { quantityOf } from "../scalars.js";
import { type IsolationRuleWritten, LEAST_PATTERN, type PlacesWritten } from "../schema/isolation.js";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.js";

/** What rules change. */
export interface Isolated {
  readonly objects: readonly KubernetesObject[];
  readonly arrivals: readonly ArrivalModel[];
  readonly topology: Topology;
}

/** `place` is that of `spec.isolation`. `complete`: every manifest could be read; `coreManager`: kubelets give cores away. */
export function compileIsolation(
  written: readonly IsolationRuleWritten[],
  plain: Isolated,
  { complete, coreManager }: { readonly complete: boolean; readonly coreManager: boolean },
  place: Place,
  problems: Problems,
): Isolated & { readonly isolation: IsolationModel } {
  const arriving = plain.arrivals.map(({ name, classes }) =>
    classes.map(({ namespace, template }) => arrivingWorkload(name, namespace, template)),
  );
  const workloads = [...workloadsOf(plain.objects), ...arriving.flat()];
  const before = problems.errorCount;
  const rules = compileRules(written, workloads, plain, complete, place, problems);
  if (rules.length === 0) return { ...plain, isolation: { rules } };
  const enforcement = new Enforcement(rules, plain.objects);
  const nodes = plain.topology.nodes.map((node) => enforcement.node(node));
  const objects = [...plain.objects.map((object) => enforcement.object(object)), ...enforcement.added()];
  if (problems.errorCount === before) {
    const enforced = new Map(workloadsOf(objects).map((workload) => [workload.key, workload]));
    rules.forEach((rule, index) => {
      for (const workload of workloads) {
        if (!rule.of.includes(workload.key)) continue;
        const own = enforced.get(workload.key) ?? workload;
        for (const message of contradictions(rule, workload, own, nodes, coreManager)) {
          addProblem(place, [index], { message }, problems);
        }
      }
    });
  }
  return {
    objects,
    topology: { ...plain.topology, nodes },
    arrivals: plain.arrivals.map((stream, s) => ({
      ...stream,
      classes: stream.classes.map((one, c) => {
        const workload = arriving[s]?.[c];
        if (workload === undefined) return one;
        return { ...one, template: enforcement.template({ workload, template: one.template }) };
      }),
    })),
    isolation: {
      rules,
      plain: {
        objects: plain.objects,
        nodes: plain.topology.nodes,
        arrivals: plain.arrivals.map(({ classes }) => classes.map(({ template }) => template)),
      },
    },
  };
}

/** The rules alone, with the names in them looked up. */
export function compileRules(
  written: readonly IsolationRuleWritten[],
  workloads: readonly Workload[],
  { objects, topology }: Pick<Isolated, "objects" | "topology">,
  complete: boolean,
  place: Place,
  problems: Problems,
): IsolationRule[] {
  const classes = objects.filter((object) => object.kind === "RuntimeClass");
  const subjects = new Subjects(workloads, classes, complete, problems);
  return written.map((rule, index) => ruleOf(rule, subjects, topology, placeBelow(place, index), problems));
}

function ruleOf(
  written: IsolationRuleWritten,
  subjects: Subjects,
  topology: Topology,
  place: Place,
  problems: Problems,
): IsolationRule {
  const { name, level = "required", weight } = written;
  const found = subjects.find(written.of, placeBelow(place, "of"));
  const demand = demandOf(written, subjects, topology, place, problems);
  checkSubjects(written, demand, found, place, problems);
  return {
    name,
    dimension: dimensionOf(demand),
    level,
    ...(weight === undefined ? {} : { weight }),
    of: [...new Set(found.map(({ key }) => key))],
    demand,
  };
}

/** Pods that are to be counted must be told from others, and be a number. */
function checkSubjects(
  { apartFrom }: IsolationRuleWritten,
  demand: Demand,
  found: readonly Workload[],
  place: Place,
  problems: Problems,
): void {
  const complain = (message: string) => addProblem(place, ["of"], { message }, problems);
  if ((demand.kind === "apartFrom" || demand.kind === "kernel") && apartFrom !== undefined) {
    for (const { key, namespace, labels } of found) {
      const itself = demand.others.some(
        ({ namespaces, selector }) =>
          namespaces.includes(namespace) &&
          Object.entries(selector.matchLabels).every(([label, value]) => labels[label] === value),
      );
      if (itself) complain(`${key} cannot stand apart from itself; \`apart\` keeps its own pods apart`);
    }
  }
  if (demand.kind !== "spread" && demand.kind !== "survivors" && demand.kind !== "apart") return;
  for (const { key, selector, replicas } of found) {
    if (workloadKindOfSubject(key)?.size === "nodes")
      complain(`${key} has a pod on each node: nothing spreads it`);
    else if (selector === undefined)
      complain(`the pods of ${key} have no labels: nothing tells them from others`);
    else if (demand.kind === "survivors" && replicas === undefined) {
      complain(`${key} has no number of pods of which something could be left`);
    }
  }
}

function dimensionOf(demand: Demand): Dimension {
  switch (demand.kind) {
    case "spread":
    case "survivors":
      return demand.over;
    case "apart":
    case "apartFrom":
      return demand.in;
    case "atMost":
    case "preemption":
      return "tenant";
    case "compute":
      return "compute";
    case "writer":
      return "dataPath";
    case "kernel":
    case "runtimeClass":
    case "security":
      return "runtime";
    case "only":
    case "exclusive":
      return (
        DOMAINS.find((domain) => demand.where.some(({ key }) => key === TOPOLOGY_KEYS[domain])) ?? "node"
      );
  }
}

function demandOf(
  written: IsolationRuleWritten,
  subjects: Subjects,
  topology: Topology,
  place: Place,
  problems: Problems,
): Demand {
  const { over, skew = 1, survivors, apart, apartFrom, only, exclusive } = written;
  if (over !== undefined) {
    if (survivors !== undefined) return { kind: "survivors", over, least: leastWritten(survivors) };
    return { kind: "spread", over, skew };
  }
  if (apart !== undefined) return { kind: "apart", in: apart };
  if (apartFrom !== undefined) {
    const others = subjects.others(apartFrom, placeBelow(place, "apartFrom"));
    const { in: shared = "node" } = written;
    return shared === "runtime" ? { kind: "kernel", others } : { kind: "apartFrom", in: shared, others };
  }
  if (written.atMost !== undefined) return atMostOf(written.of, written.atMost, topology, place, problems);
  if (written.preempts !== undefined) return { kind: "preemption" };
  if (written.compute !== undefined) return { kind: "compute", promise: written.compute };
  if (written.writers !== undefined) return { kind: "writer" };
  if (written.podSecurity !== undefined) return { kind: "security", least: written.podSecurity };
  if (written.runtimeClass !== undefined) {
    const { runtimeClass: value } = written;
    const classes = subjects.runtimeClasses;
    const found = classes.find(({ metadata }) => metadata.name === value);
    if (found !== undefined) return { kind: "runtimeClass", runtimeClass: found };
    const known = classes.map(({ metadata }) => metadata.name);
    const what = "a RuntimeClass of the manifests";
    addUnknown(place, ["runtimeClass"], { what, value, known }, problems);
    return { kind: "security", least: "privileged" };
  }
  const [kind, nodes] = only === undefined ? (["exclusive", exclusive] as const) : (["only", only] as const);
  return { kind, where: requirementsOf(nodes ?? {}, topology, placeBelow(place, kind), problems) };
}

/** Kubernetes holds namespaces to quotas, and each as a whole. */
function atMostOf(
  of: IsolationRuleWritten["of"],
  written: NonNullable<IsolationRuleWritten["atMost"]>,
  { nodes }: Topology,
  place: Place,
  problems: Problems,
): Demand {
  const [, namespace = ""] = (typeof of === "string" ? /^namespace\/([^*]+)$/.exec(of) : null) ?? [];
  if (namespace === "") {
    const message = "expected one namespace/NAME: Kubernetes holds a whole namespace to its quota";
    addProblem(place, ["of"], { message, value: of }, problems);
  }
  const amounts = Object.entries(written).map(([resource, most]): Bound => {
    const [, percent] = /^(.*)%$/.exec(String(most)) ?? [];
    if (percent === undefined) return { resource, amount: quantityOf(most) };
    const share = Number(percent) / 100;
    const whole = nodes
      .filter(({ joinsAtUs = 0 }) => Number.isFinite(joinsAtUs))
      .reduce((sum, { allocatable }) => sum + (allocatable[resource] ?? 0n), 0n);
    if (whole === 0n) {
      addProblem(place, ["atMost", resource], { message: "expected a resource that nodes have" }, problems);
    }
    // In thousandths, rounded down, as people write amounts.
    const milli = BigInt(Math.floor((Number(whole) / Number(fromMilli(1))) * share));
    return { resource, amount: milli * fromMilli(1), share };
  });
  return { kind: "atMost", namespace, amounts };
}

function leastWritten(written: number | string): SurvivorMinimum {
  if (typeof written === "number") return { pods: written };
  const [, numerator, denominator, percent] = LEAST_PATTERN.exec(written) ?? [];
  if (percent !== undefined) return { share: Number(percent) / 100 };
  return { share: Number(numerator) / Number(denominator) };
}

/** Names looked up in the topology, as requirements on the nodes' labels. */
function requirementsOf(
  places: PlacesWritten,
  topology: Topology,
  place: Place,
  problems: Problems,
): NodeSelectorRequirement[] {
  const { sites, centres, racks, nodes } = topology;
  const known: Readonly<Record<Domain | "pool", readonly string[]>> = {
    site: sites.map(({ name }) => name),
    centre: centres.map(({ name }) => name),
    rack: racks.map(({ name }) => name),
    node: nodes.map(({ name }) => name),
    pool: [...new Set(nodes.map(({ pool }) => pool))].filter((name) => name !== ""),
  };
  const requirements = [...DOMAINS, "pool" as const].flatMap((kind): NodeSelectorRequirement[] => {
    const written = places[kind];
    if (written === undefined) return [];
    const names = typeof written === "string" ? [written] : written;
    names.forEach((value, index) => {
      if (known[kind].includes(value)) return;
      const below = typeof written === "string" ? [kind] : [kind, index];
      addUnknown(place, below, { what: `a ${kind}`, value, known: known[kind] }, problems);
    });
    const key = kind === "pool" ? LABEL_POOL : TOPOLOGY_KEYS[kind];
    return [{ key, operator: "In", values: names }];
  });
  const labels = Object.entries(places.labels ?? {}).map(([key, value]): NodeSelectorRequirement => {
    return { key, operator: "In", values: [value] };
  });
  return [...requirements, ...labels];
}
