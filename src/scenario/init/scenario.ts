/**
 * Writes the YAML text of a starter scenario, with a comment on each setting that the user is likely to
 * change.
 */

import { formatDuration, MINUTE, type Micros } from "../../base/units/time.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { assumedStorage } from "../../kube/read/storage.js";
import { writeYaml } from "../../kube/read/yaml.js";
import { isWorkload, podSpecOf } from "../../kube/rules/workload-kinds.js";
import type { ClusterLayout, NodePool } from "./nodes.js";

/** An objective whose bound comes from a trial run. */
export interface SuggestedObjective {
  readonly metric: string;
  readonly of: string;
  readonly bound: string;
  readonly comment: string;
}

export interface StarterScenario {
  readonly name: string;
  /** The files and folders, as the scenario lists them. */
  readonly manifests: readonly string[];
  readonly objects: readonly KubernetesObject[];
  /** The generated topology, or undefined if the manifests contain Node objects. */
  readonly layout?: ClusterLayout;
  /** The first zone is the one that fails. */
  readonly zones: readonly string[];
  readonly region: string;
  readonly objectives: readonly SuggestedObjective[];
  /** The time that all pods need to become Ready. */
  readonly warmUpUs: Micros;
}

export function scenarioText(starter: StarterScenario): string {
  return `${[
    `# Question: what do the users of ${starter.name} notice when a whole zone loses its power, and for how long?`,
    "#",
    "# Made by `seatrial init`. Change what is not so in your cluster, then: seatrial run scenario.yaml",
    "apiVersion: seatrial.dev/v1alpha1",
    "kind: Scenario",
    "metadata:",
    `  name: ${starter.name}`,
    "spec:",
    `  replications: ${REPLICATIONS} # runs with other draws; more of them narrow the intervals`,
    `  warmUp: ${formatDuration(starter.warmUpUs)} # until everything runs; not counted`,
    `  horizon: ${formatDuration(starter.warmUpUs + MEASURED_US)}`,
    ...topologyLines(starter.layout),
    "",
    "  workload:",
    ...listLines("    manifests:", starter.manifests),
    ...objectLines(assumedObjects(starter.objects)),
    ...trafficLines(starter),
    "",
    "  failures: # other kinds and scopes: docs/reference/scenario.md",
    `    - { name: zone-lost, kind: power, scope: { zone: ${starter.zones[0]} }, at: ${formatDuration(starter.warmUpUs + BEFORE_FAILURE_US)}, for: 10m }`,
    ...objectiveLines(starter.objectives),
  ].join("\n")}\n`;
}

export const REPLICATIONS = 5;
/** The times from the end of the warm-up to the end of the run, and to the failure. */
const MEASURED_US = 22 * MINUTE;
const BEFORE_FAILURE_US = 2 * MINUTE;

function topologyLines(layout: ClusterLayout | undefined): string[] {
  if (layout === undefined) return [];
  return [
    "",
    "  topology: # your zones, and the nodes in them: a guess by what the pods ask for",
    "    regions:",
    `      - name: ${layout.region}`,
    "        zones:",
    ...layout.zones.flatMap((zone, index) => [
      `          - name: ${zone}`,
      ...(index === 0
        ? [
            "            nodePools: &pools",
            ...layout.pools.map((pool) => `              - ${poolText(pool)}`),
          ]
        : ["            nodePools: *pools"]),
    ]),
  ];
}

function poolText({ name, count, allocatable, labels }: NodePool): string {
  const labelsText = Object.keys(labels).length === 0 ? "" : `, labels: ${flow(labels)}`;
  return `{ name: ${name}, count: ${count}, allocatable: ${flow(allocatable)}${labelsText} }`;
}

/** Formats a YAML flow mapping such as `{ key: value }`, with quotes where they are needed. */
function flow(data: Readonly<Record<string, string>>): string {
  const members = Object.entries(data).map(([key, value]) => `${scalar(key)}: ${scalar(value)}`);
  return `{ ${members.join(", ")} }`;
}

/** Formats a string as a one-line YAML scalar. */
function scalar(text: string): string {
  return /^[A-Za-z0-9][\w./-]*$/.test(text) && writeYaml(text).trimEnd() === text
    ? text
    : JSON.stringify(text);
}

function listLines(head: string, items: readonly string[]): string[] {
  const texts = items.map(scalar);
  return texts.length === 1 ? [`${head} [${texts[0]}]`] : [head, ...texts.map((text) => `      - ${text}`)];
}

/**
 * Returns placeholders for the PriorityClasses and storage objects that the manifests use but do not define.
 */
export function assumedObjects(objects: readonly KubernetesObject[]): Readonly<Record<string, unknown>>[] {
  const classes = new Set(objects.flatMap((o) => (o.kind === "PriorityClass" ? [o.metadata.name] : [])));
  const wanted = new Set<string>();
  for (const object of objects) {
    const spec = podSpecOf(object);
    const name = spec?.priorityClassName;
    if (name !== undefined && !classes.has(name) && !name.startsWith("system-")) wanted.add(name);
  }
  const priorities = [...wanted].map((name) => ({
    apiVersion: "scheduling.k8s.io/v1",
    kind: "PriorityClass",
    metadata: { name },
    value: 1000,
  }));
  const storage = assumedStorage(objects);
  return [...priorities, ...storage];
}

function objectLines(objects: readonly Readonly<Record<string, unknown>>[]): string[] {
  if (objects.length === 0) return [];
  const lines = writeYaml(objects).trimEnd().split("\n");
  return [
    "    objects: # what the cluster has and the manifests do not bring",
    ...lines.map((line) => `      ${line}`),
  ];
}

/** Returns the Services that select pods in the manifests. Only these can be given traffic. */
export function servicesWithPods(objects: readonly KubernetesObject[]): string[] {
  const pods = objects.flatMap((object) => {
    const { namespace } = object.metadata;
    if (object.kind === "Pod") return [{ namespace, labels: object.metadata.labels }];
    return isWorkload(object) ? [{ namespace, labels: object.template.labels }] : [];
  });
  return objects.flatMap((object) => {
    if (object.kind !== "Service" || object.selector === undefined) return [];
    const { namespace, name } = object.metadata;
    const selector = Object.entries(object.selector);
    const hasPods = pods.some(
      (pod) => pod.namespace === namespace && selector.every(([key, value]) => pod.labels[key] === value),
    );
    return hasPods ? [`${namespace}/${name}`] : [];
  });
}

function trafficLines({ objects, region }: StarterScenario): string[] {
  const services = servicesWithPods(objects);
  if (services.length === 0) return [];
  return [
    "    traffic: # requests a second; users enter in equal parts at all zones",
    ...services.map((service) => `      - { service: ${service}, from: { ${scalar(region)}: 10/s } }`),
  ];
}

function objectiveLines(objectives: readonly SuggestedObjective[]): string[] {
  if (objectives.length === 0) return [];
  return [
    "",
    "  objectives: # what a trial reached, rounded: put what you have promised to your users",
    ...objectives.map(
      ({ metric, of, bound, comment }) =>
        `    - { metric: ${metric}, of: ${scalar(of)}, ${bound} } # ${comment}`,
    ),
  ];
}
