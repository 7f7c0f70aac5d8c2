/**
 * Compiles `spec.isolation`. It resolves the names in the rules and reports rules that cannot be satisfied.
 * It then enforces the rules by adding Kubernetes fields, such as affinity terms and taints, to the workloads
 * and nodes.
 */

import { fromMilli } from "../../base/units/quantity.ts";
import {
  type Dimension,
  DOMAINS,
  type Domain,
  TOPOLOGY_KEYS,
} from "../../cluster/isolation/rules/dimensions.ts";
import { Enforcement } from "../../cluster/isolation/rules/enforce.ts";
import type { IsolationModel } from "../../cluster/isolation/rules/model.ts";
import type {
  Bound,
  IsolationDemand,
  IsolationRule,
  SurvivorMinimum,
} from "../../cluster/isolation/rules/rules.ts";
import { arrivingWorkload, type Workload, workloadsOf } from "../../cluster/isolation/rules/workloads.ts";
import type { ArrivalModel } from "../../cluster/model/workload.ts";
import type { NodeSelectorRequirement } from "../../kube/api/affinity.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { Problems } from "../../kube/read/problems.ts";
import { withinQuotas } from "../../kube/rules/admission.ts";
import { workloadKindOfSubject } from "../../kube/rules/workload-kinds.ts";
import { LABEL_POOL, type Topology } from "../../topology/topology.ts";
import { contradictions } from "../isolation-contradictions.ts";
import { Subjects } from "../isolation-subjects.ts";
import { quantityOf } from "../scalars.ts";
import { type IsolationRuleInput, type NodeSelectionInput, SURVIVORS_PATTERN } from "../schema/isolation.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "../shape.ts";

/** The parts of the model that isolation rules modify. */
export interface Isolated {
  readonly objects: readonly KubernetesObject[];
  readonly arrivals: readonly ArrivalModel[];
  readonly topology: Topology;
}

/**
 * Compiles the isolation rules and applies them to `plain`, the model without isolation. `place` is the
 * location of `spec.isolation` in the scenario file. `complete` is true if every manifest could be read.
 * `hasStaticCpuManager` is true if the kubelets assign exclusive cores.
 */
export function compileIsolation(
  input: readonly IsolationRuleInput[],
  plain: Isolated,
  { complete, hasStaticCpuManager }: { readonly complete: boolean; readonly hasStaticCpuManager: boolean },
  place: Place,
  problems: Problems,
): Isolated & { readonly isolation: IsolationModel } {
  const arriving = plain.arrivals.map(({ name, classes }) =>
    classes.map(({ namespace, template }) => arrivingWorkload(name, namespace, template)),
  );
  const workloads = [...workloadsOf(plain.objects), ...arriving.flat()];
  const before = problems.errorCount;
  const rules = compileRules(input, workloads, plain, complete, place, problems);
  if (rules.length === 0) return { ...plain, isolation: { rules } };
  const enforcement = new Enforcement(rules, plain.objects);
  const nodes = plain.topology.nodes.map((node) => enforcement.node(node));
  const objects = [...plain.objects.map((object) => enforcement.object(object)), ...enforcement.added()];
  if (problems.errorCount === before) {
    const enforced = new Map(workloadsOf(objects).map((workload) => [workload.key, workload]));
    rules.forEach((rule, index) => {
      for (const workload of workloads) {
        if (!rule.of.includes(workload.key)) continue;
        const withRules = enforced.get(workload.key) ?? workload;
        for (const message of contradictions(rule, workload, withRules, nodes, hasStaticCpuManager)) {
          addProblem(place, [index], { message }, problems);
        }
      }
    });
    warnOfRejectedPods(rules, objects, place, problems);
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

/** Warns about each workload whose initial pods the ResourceQuota of a rule rejects. */
function warnOfRejectedPods(
  rules: readonly IsolationRule[],
  objects: readonly KubernetesObject[],
  place: Place,
  problems: Problems,
): void {
  withinQuotas(objects, (message, { metadata }) => {
    const index = rules.findIndex(({ name }) => metadata.name === `isolation-${name}`);
    if (index >= 0) addProblem(place, [index], { message, warning: "exceededQuota" }, problems);
  });
}

/** Resolves the names in the rules, without enforcing them. */
export function compileRules(
  input: readonly IsolationRuleInput[],
  workloads: readonly Workload[],
  { objects, topology }: Pick<Isolated, "objects" | "topology">,
  complete: boolean,
  place: Place,
  problems: Problems,
): IsolationRule[] {
  const classes = objects.filter((object) => object.kind === "RuntimeClass");
  return input.map((written, index) => {
    const [own, unmatched] = [new Problems(), new Problems()];
    const subjects = new Subjects(workloads, classes, complete, own, unmatched);
    const rule = ruleOf(written, subjects, topology, placeBelow(place, index), own);
    for (const problem of unmatched.list()) problems.add({ ...problem, isOfAbsentWorkload: true });
    // A rule without workloads needs none of its pools either.
    for (const problem of own.list())
      problems.add(rule.of.length === 0 ? { ...problem, isOfAbsentWorkload: true } : problem);
    return rule;
  });
}

function ruleOf(
  input: IsolationRuleInput,
  subjects: Subjects,
  topology: Topology,
  place: Place,
  problems: Problems,
): IsolationRule {
  const { name, level = "required", weight } = input;
  const found = subjects.find(input.of, placeBelow(place, "of"));
  const demand = demandOf(input, subjects, topology, place, problems);
  checkSubjects(input, demand, found, place, problems);
  return {
    name,
    dimension: dimensionOf(demand),
    level,
    ...(weight === undefined ? {} : { weight }),
    of: [...new Set(found.map(({ key }) => key))],
    demand,
  };
}

/**
 * Checks that an isolation rule can apply to its workloads. The `spread`, `survivors` and `apart` rules need
 * pod labels from which to build a selector. A `survivors` rule also needs a replica count.
 */
function checkSubjects(
  { apartFrom }: IsolationRuleInput,
  demand: IsolationDemand,
  found: readonly Workload[],
  place: Place,
  problems: Problems,
): void {
  const report = (message: string) => addProblem(place, ["of"], { message }, problems);
  if ((demand.kind === "apartFrom" || demand.kind === "kernel") && apartFrom !== undefined) {
    for (const { key, namespace, labels } of found) {
      const matchesItself = demand.others.some(
        ({ namespaces, selector }) =>
          namespaces.includes(namespace) &&
          Object.entries(selector.matchLabels).every(([label, value]) => labels[label] === value),
      );
      if (matchesItself)
        report(`${key} cannot be kept apart from itself; use \`apart\` to separate its own pods`);
    }
  }
  if (demand.kind !== "spread" && demand.kind !== "survivors" && demand.kind !== "apart") return;
  for (const { key, selector, replicas } of found) {
    if (workloadKindOfSubject(key)?.size === "nodes")
      report(`${key} runs one pod on every node, so it cannot be spread`);
    else if (selector === undefined)
      report(`the pods of ${key} have no labels, so no selector can match them`);
    else if (demand.kind === "survivors" && replicas === undefined) {
      report(`${key} has no replica count, which survivors needs`);
    }
  }
}

function dimensionOf(demand: IsolationDemand): Dimension {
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
  input: IsolationRuleInput,
  subjects: Subjects,
  topology: Topology,
  place: Place,
  problems: Problems,
): IsolationDemand {
  const { over, skew = 1, survivors, apart, apartFrom, only, exclusive } = input;
  if (over !== undefined) {
    if (survivors !== undefined) return { kind: "survivors", over, least: parseSurvivors(survivors) };
    return { kind: "spread", over, skew };
  }
  if (apart !== undefined) return { kind: "apart", in: apart };
  if (apartFrom !== undefined) {
    const others = subjects.others(apartFrom, placeBelow(place, "apartFrom"));
    const { in: shared = "node" } = input;
    return shared === "runtime" ? { kind: "kernel", others } : { kind: "apartFrom", in: shared, others };
  }
  if (input.atMost !== undefined) return atMostOf(input.of, input.atMost, topology, place, problems);
  if (input.preempts !== undefined) return { kind: "preemption" };
  if (input.compute !== undefined) return { kind: "compute", promise: input.compute };
  if (input.writers !== undefined) return { kind: "writer" };
  if (input.podSecurity !== undefined) return { kind: "security", least: input.podSecurity };
  if (input.runtimeClass !== undefined) {
    const { runtimeClass: value } = input;
    const classes = subjects.runtimeClasses;
    const found = classes.find(({ metadata }) => metadata.name === value);
    if (found !== undefined) return { kind: "runtimeClass", runtimeClass: found };
    const known = classes.map(({ metadata }) => metadata.name);
    const what = "a RuntimeClass in the manifests";
    addUnknown(place, ["runtimeClass"], { what, value, known }, problems);
    return { kind: "security", least: "privileged" };
  }
  const [kind, nodes] = only === undefined ? (["exclusive", exclusive] as const) : (["only", only] as const);
  return { kind, where: requirementsOf(nodes ?? {}, topology, placeBelow(place, kind), problems) };
}

/**
 * Compiles an `atMost` rule, which limits a tenant's resources. The rule must name exactly one namespace,
 * because a ResourceQuota applies to a whole namespace.
 */
function atMostOf(
  of: IsolationRuleInput["of"],
  input: NonNullable<IsolationRuleInput["atMost"]>,
  { nodes }: Topology,
  place: Place,
  problems: Problems,
): IsolationDemand {
  const [, namespace = ""] = (typeof of === "string" ? /^namespace\/([^*]+)$/.exec(of) : null) ?? [];
  if (namespace === "") {
    const message = "expected one namespace/NAME, because a ResourceQuota applies to a whole namespace";
    addProblem(place, ["of"], { message, value: of }, problems);
  }
  const amounts = Object.entries(input).map(([resource, limit]): Bound => {
    const [, percent] = /^(.*)%$/.exec(String(limit)) ?? [];
    if (percent === undefined) return { resource, amount: quantityOf(limit) };
    const share = Number(percent) / 100;
    const total = nodes
      .filter(({ joinsAtUs = 0 }) => Number.isFinite(joinsAtUs))
      .reduce((sum, { allocatable }) => sum + (allocatable[resource] ?? 0n), 0n);
    if (total === 0n) {
      addProblem(place, ["atMost", resource], { message: "expected a resource that nodes have" }, problems);
    }
    // The amount is rounded down to milli-units, the precision in which quantities are usually written.
    const milli = BigInt(Math.floor((Number(total) / Number(fromMilli(1))) * share));
    return { resource, amount: milli * fromMilli(1), share };
  });
  return { kind: "atMost", namespace, amounts };
}

function parseSurvivors(input: number | string): SurvivorMinimum {
  if (typeof input === "number") return { pods: input };
  const [, numerator, denominator, percent] = SURVIVORS_PATTERN.exec(input) ?? [];
  if (percent !== undefined) return { share: Number(percent) / 100 };
  return { share: Number(numerator) / Number(denominator) };
}

/**
 * Converts a selection of sites, centres, racks, nodes or pools to node selector requirements. Names that are
 * not in the topology are reported as errors.
 */
function requirementsOf(
  places: NodeSelectionInput,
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
    const input = places[kind];
    if (input === undefined) return [];
    const names = typeof input === "string" ? [input] : input;
    names.forEach((value, index) => {
      if (known[kind].includes(value)) return;
      const below = typeof input === "string" ? [kind] : [kind, index];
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
