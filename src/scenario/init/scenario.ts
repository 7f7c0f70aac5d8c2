/** The text of a first scenario: readable, with a comment at everything that its owner may want to change. */

import { formatDuration, MINUTE, type Micros } from "../../base/units/time.js";
import type { KubernetesObject } from "../../kube/api/objects.js";
import { assumedStorage } from "../../kube/read/storage.js";
import { writeYaml } from "../../kube/read/yaml.js";
import { isWorkload, podSpecOf } from "../../kube/rules/workload-kinds.js";
import type { Estate, NodePool } from "./nodes.js";

/** A promise with the figure that a trial has reached. */
export interface Promised {
  readonly metric: string;
  readonly of: string;
  readonly bound: string;
  readonly comment: string;
}

export interface FirstScenario {
  readonly name: string;
  /** Files and folders, as the scenario names them. */
  readonly manifests: readonly string[];
  readonly objects: readonly KubernetesObject[];
  /** undefined: the manifests have nodes of their own. */
  readonly estate?: Estate;
  /** Zone that is lost, and where users enter. */
  readonly zones: readonly string[];
  readonly region: string;
  readonly promises: readonly Promised[];
  /** Until everything runs. */
  readonly warmUpUs: Micros;
}

export function scenarioText(first: FirstScenario): string {
  return `${[
    `# Question: what do the users of ${first.name} notice when a whole zone loses its power, and for how long?`,
    "#",
    "# Made by `seatrial init`. Change what is not so in your cluster, then: seatrial run scenario.yaml",
    "apiVersion: seatrial.dev/v1alpha1",
    "kind: Scenario",
    "metadata:",
    `  name: ${first.name}`,
    "spec:",
    `  replications: ${REPLICATIONS} # runs with other draws; more of them narrow the intervals`,
    `  warmUp: ${formatDuration(first.warmUpUs)} # until everything runs; not counted`,
    `  horizon: ${formatDuration(first.warmUpUs + COUNTED_US)}`,
    ...topologyLines(first.estate),
    "",
    "  workload:",
    ...listLines("    manifests:", first.manifests),
    ...objectLines(assumedObjects(first.objects)),
    ...trafficLines(first),
    "",
    "  failures: # other kinds and scopes: docs/reference/scenario.md",
    `    - { name: zone-lost, kind: power, scope: { zone: ${first.zones[0]} }, at: ${formatDuration(first.warmUpUs + QUIET_US)}, for: 10m }`,
    ...promiseLines(first.promises),
  ].join("\n")}\n`;
}

export const REPLICATIONS = 5;
/** From the end of the warm-up to that of the run, and to the failure. */
const COUNTED_US = 22 * MINUTE;
const QUIET_US = 2 * MINUTE;

function topologyLines(estate: Estate | undefined): string[] {
  if (estate === undefined) return [];
  return [
    "",
    "  topology: # your zones, and the nodes in them: a guess by what the pods ask for",
    "    regions:",
    `      - name: ${estate.region}`,
    "        zones:",
    ...estate.zones.flatMap((zone, index) => [
      `          - name: ${zone}`,
      ...(index === 0
        ? [
            "            nodePools: &pools",
            ...estate.pools.map((pool) => `              - ${poolText(pool)}`),
          ]
        : ["            nodePools: *pools"]),
    ]),
  ];
}

function poolText({ name, count, allocatable, labels }: NodePool): string {
  const more = Object.keys(labels).length === 0 ? "" : `, labels: ${flow(labels)}`;
  return `{ name: ${name}, count: ${count}, allocatable: ${flow(allocatable)}${more} }`;
}

/** `{ key: value }`, quoted where YAML needs it. */
function flow(data: Readonly<Record<string, string>>): string {
  const members = Object.entries(data).map(([key, value]) => `${scalar(key)}: ${scalar(value)}`);
  return `{ ${members.join(", ")} }`;
}

/** A text as it may stand inside a line of YAML. */
function scalar(text: string): string {
  return /^[A-Za-z0-9][\w./-]*$/.test(text) && writeYaml(text).trimEnd() === text
    ? text
    : JSON.stringify(text);
}

function listLines(head: string, items: readonly string[]): string[] {
  const texts = items.map(scalar);
  return texts.length === 1 ? [`${head} [${texts[0]}]`] : [head, ...texts.map((text) => `      - ${text}`)];
}

/** Priority classes and storage that belong to the cluster, and that the manifests use without bringing them. */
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

/** Services of whose users it can be told how they fare: those that select pods of the manifests. */
export function servedServices(objects: readonly KubernetesObject[]): string[] {
  const pods = objects.flatMap((object) => {
    const { namespace } = object.metadata;
    if (object.kind === "Pod") return [{ namespace, labels: object.metadata.labels }];
    return isWorkload(object) ? [{ namespace, labels: object.template.labels }] : [];
  });
  return objects.flatMap((object) => {
    if (object.kind !== "Service" || object.selector === undefined) return [];
    const { namespace, name } = object.metadata;
    const selector = Object.entries(object.selector);
    const isServed = pods.some(
      (pod) => pod.namespace === namespace && selector.every(([key, value]) => pod.labels[key] === value),
    );
    return isServed ? [`${namespace}/${name}`] : [];
  });
}

function trafficLines({ objects, region }: FirstScenario): string[] {
  const services = servedServices(objects);
  if (services.length === 0) return [];
  return [
    "    traffic: # requests a second; users enter in equal parts at all zones",
    ...services.map((service) => `      - { service: ${service}, from: { ${scalar(region)}: 10/s } }`),
  ];
}

function promiseLines(promises: readonly Promised[]): string[] {
  if (promises.length === 0) return [];
  return [
    "",
    "  objectives: # what a trial reached, rounded: put what you have promised to your users",
    ...promises.map(
      ({ metric, of, bound, comment }) =>
        `    - { metric: ${metric}, of: ${scalar(of)}, ${bound} } # ${comment}`,
    ),
  ];
}
