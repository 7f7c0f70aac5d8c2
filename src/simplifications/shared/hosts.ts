/**
 * The dependencies on a host that the manifests name (scenario/evidence/host-references.ts), and their worse readings.
 *
 * The only dependency of a request that a scenario can state is a call to a Service. The worse reading therefore adds a call.
 * If a node or a zone is needed, it also adds a pod there that stands in for it.
 *
 * For example, CoreDNS forwards to an address on the node `b-w-0`. The reading adds the Deployment and Service
 * `stand-ins/node-b-w-0`, whose pod can run only there, and lets the dependent workloads call it. Their requests then fail
 * while that node is down.
 */

import { present } from "../../base/assert.ts";
import { nameText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import { workloadsBehind } from "../../cluster/model/request-rates.ts";
import { LABEL_HOSTNAME, LABEL_ZONE } from "../../kube/api/well-known.ts";
import { isWorkload, subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { CompiledInput } from "../../scenario/evidence/compiled-input.ts";
import { hostReferencesIn } from "../../scenario/evidence/host-references.ts";
import type { Host } from "../../scenario/evidence/hosts.ts";
import type { DoubtReading, ReadingChange, ReadingSources } from "./definition.ts";
import type { Dependency, Needed } from "./dependencies.ts";
import { withAdded, withCalls } from "./reading-changes.ts";

export interface HostDependency extends Dependency {
  readonly needs: Needed & { readonly kind: "node" | "centre" | "somePod" };
  /** Continues "unless". It is absent if only new pods need the host, which no scenario can express. */
  readonly worse?: string;
  /** Set if the host is the address of the API. */
  readonly isApi?: true;
}

export function dependenciesOnHosts(kind: Host["kind"], input: CompiledInput): HostDependency[] {
  return hostReferencesIn(input)
    .filter(({ host }) => host.kind === kind)
    .map(({ referrer, host, claim, role, client, ...dependents }) => {
      const user = present(dependents.users[0], "a reference has a user");
      const subject = client ?? (user === "cluster" ? "every request" : nameText(user));
      const needs = needsOf(host);
      return {
        id: JSON.stringify([referrer, needs]),
        ...dependents,
        needs,
        text: `${claim} without ${host.label}, ${role}`,
        ...(!dependents.isForStart && { worse: `${subject} needs ${host.label}, ${role}` }),
      };
    });
}

function needsOf(host: Host): HostDependency["needs"] {
  switch (host.kind) {
    case "node":
      return { kind: "node", name: host.name };
    case "zone":
      return { kind: "centre", centre: host.centre };
    case "pods":
      return { kind: "somePod", workloads: host.workloads };
  }
}

/** A dependency that no scenario can express gets no reading. A run that relied on it then keeps its WARN. */
export function hostReadings({ evidence, model }: ReadingSources<HostDependency>): DoubtReading[] {
  return evidence.flatMap((dependency) => {
    const { id, users, needs, worse } = dependency;
    const [of] = users;
    if (worse === undefined || of === undefined) return [];
    const fields = changeFor(dependency, model);
    if (fields === undefined) return [];
    return { id, of, worse, fields, ...(needs.kind === "somePod" && { isTriedAlways: true }) };
  });
}

function changeFor({ users, needs, isApi }: HostDependency, model: Model): ReadingChange | undefined {
  // If everything depends on it, it is enough that the workloads which receive traffic do.
  const callers = users.includes("cluster")
    ? model.traffic.flatMap((traffic) => workloadsBehind(traffic, model))
    : users;
  switch (needs.kind) {
    case "node":
      if (isApi) return withApiEndpointOn(needs.name);
      return withStandIns(callers, "node", [hostnameOf(needs.name, model)], model);
    case "centre": {
      const zones = zonesOf(needs.centre, model);
      return zones.length === 0 ? undefined : withStandIns(callers, "zone", zones, model);
    }
    case "somePod":
      return isApi ? undefined : withCallsToWorkloads(callers, needs.workloads, model);
  }
}

function withApiEndpointOn(node: string): ReadingChange {
  return ({ controlPlane }) => ({
    controlPlane: { ...controlPlane, apiServer: { ...controlPlane?.apiServer, clients: { node } } },
  });
}

/** Returns undefined if one of the callees has no Service. */
function withCallsToWorkloads(
  callers: readonly string[],
  callees: readonly string[],
  model: Model,
): ReadingChange | undefined {
  const services = callees.flatMap((callee) => serviceOf(callee, model) ?? []);
  if (services.length < callees.length) return undefined;
  const otherCallers = callers.filter((caller) => !callees.includes(caller));
  const calls = Array.from(new Set(services), (to) => ({ to }));
  return withCallsForHosts(otherCallers, calls, model);
}

/** These calls stand for a dependency on a host, which a pod without the cluster's DNS finds too. */
function withCallsForHosts(
  callers: readonly string[],
  calls: readonly { readonly to: string }[],
  { objects }: Model,
): ReadingChange {
  const withoutDns = objects
    .filter(isWorkload)
    .filter(({ template }) => template.spec.resolver !== undefined)
    .map(subjectOf);
  const added = [...new Set(callers)].flatMap((from) =>
    calls.map(({ to }) => ({ from, to, ...(withoutDns.includes(from) && { by: "address" as const }) })),
  );
  return withCalls(added);
}

/** The namespace of the stand-ins, to which no quota or NetworkPolicy of the user's applies. */
const NAMESPACE = "stand-ins";

/** The name of a Service is a DNS label. */
const NAME_LENGTH_MAX = 63;

const NODE_LABELS = { node: LABEL_HOSTNAME, zone: LABEL_ZONE };

/** Adds a stand-in for each of the nodes or zones, and calls to them all. `places` are the values of their node label. */
function withStandIns(
  callers: readonly string[],
  kind: keyof typeof NODE_LABELS,
  places: readonly string[],
  model: Model,
): ReadingChange {
  const nameOf = (place: string): string =>
    `${kind}-${place.toLowerCase().replace(/[^a-z0-9]+/g, "-")}`.slice(0, NAME_LENGTH_MAX).replace(/-$/, "");
  const objects = places.flatMap((place) => standInObjects(nameOf(place), { [NODE_LABELS[kind]]: place }));
  const calls = places.map((place) => ({ to: `${NAMESPACE}/${nameOf(place)}` }));
  const addCalls = withCallsForHosts(callers, calls, model);
  return (spec) => ({
    workload: { ...addCalls(spec).workload, objects: withAdded(spec.workload?.objects ?? [], objects) },
  });
}

/** The pod needs no resources and tolerates every taint, so it takes no capacity and returns with its node. */
function standInObjects(name: string, nodeSelector: Readonly<Record<string, string>>) {
  const metadata = { name, namespace: NAMESPACE };
  const labels = { app: name };
  const template = {
    metadata: { labels },
    spec: {
      nodeSelector,
      tolerations: [{ operator: "Exists" }],
      containers: [{ name: "pause", image: "registry.k8s.io/pause:3.10" }],
    },
  };
  return [
    {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata,
      spec: { selector: { matchLabels: labels }, template },
    },
    { apiVersion: "v1", kind: "Service", metadata, spec: { selector: labels, ports: [{ port: 80 }] } },
  ];
}

function hostnameOf(node: string, { topology }: Model): string {
  return topology.nodes.find(({ name }) => name === node)?.labels[LABEL_HOSTNAME] ?? node;
}

/** Returns the zones of the centre's nodes. If the input does not name the centre, it can be any, so all zones are needed. */
function zonesOf(centre: number | undefined, { topology }: Model): string[] {
  const nodes = topology.nodes.filter((node) => centre === undefined || node.centre === centre);
  return [...new Set(nodes.flatMap(({ labels }) => labels[LABEL_ZONE] ?? []))];
}

/** Returns the first Service in front of the workload, as `namespace/name`. */
function serviceOf(workload: string, model: Model): string | undefined {
  const service = model.objects.find(
    ({ kind, metadata: { namespace, name } }) =>
      kind === "Service" && workloadsBehind({ namespace, service: name }, model).includes(workload),
  );
  return service && `${service.metadata.namespace}/${service.metadata.name}`;
}
