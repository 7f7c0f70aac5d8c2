/** Works out which of a scenario's traffic flows the NetworkPolicies in the manifests deny, and when. */

import { withNamespace } from "../base/metrics/subject.ts";
import { MILLISECOND, type Micros } from "../base/units/time.ts";
import type { WarningKind } from "../base/warnings.ts";
import { type AddressRange, readRange } from "../cluster/container-network/rules/addresses/range.ts";
import {
  forbiddenBy,
  forbiddingAnyDns,
  type PolicyPeer,
  type PolicyPod,
  portsText,
  type TargetPort,
} from "../cluster/container-network/rules/network-policies.ts";
import type { CallModel, DeniedFlow } from "../cluster/discovery/rules/model.ts";
import type { ContainerModel } from "../cluster/model/network.ts";
import type { Labels } from "../kube/api/metadata.ts";
import type { NetworkPolicy } from "../kube/api/network-policies.ts";
import type { KubernetesObject } from "../kube/api/objects.ts";
import { compileMatchLabels } from "../kube/api/selectors.ts";
import type { Service, ServicePort } from "../kube/api/services.ts";
import type { WorkloadObject } from "../kube/api/workloads.ts";
import type { Problems } from "../kube/read/problems.ts";
import { isMetricsPort } from "../kube/rules/service-clients.ts";
import { isWorkload, subjectOf } from "../kube/rules/workload-kinds.ts";
import type { AddressesInput } from "./addresses.ts";
import { addAssumption } from "./assumptions.ts";
import type { ScenarioObjects } from "./compile/objects.ts";
import { durationUs } from "./scalars.ts";
import type { ScenarioSpec } from "./schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "./shape.ts";
import type { ServiceUsers } from "./traffic.ts";

/**
 * Requests from a workload, or from external clients, to a Service. `at` is where the scenario declares them.
 */
export interface Flow {
  readonly from: string;
  readonly service: string;
  readonly at: Place;
  /** The Service's ports that the requests use, or "dns" for lookups. Undefined if the scenario does not tell. */
  readonly ports?: readonly ServicePort[] | "dns" | undefined;
  /** Set for the requests of a workload, and unset for those of users. */
  readonly isCall?: true;
  /** Set if the caller looks up the Service's name, and the manifests lack the cluster DNS. */
  readonly hasUnknownDns?: true;
  /** Set if the requests come from outside the cluster although `from` names the ingress controller. */
  readonly isDirect?: boolean | undefined;
}

export function deniedFlows(
  { workload = {}, network, clusters }: ScenarioSpec,
  { objects, complete }: ScenarioObjects,
  flows: readonly Flow[],
  container: ContainerModel | undefined,
  place: Place,
  problems: Problems,
): DeniedFlow[] {
  const policies = objects.filter((object) => object.kind === "NetworkPolicy");
  const later = laterPolicies(workload.rollouts ?? [], policies, complete, place, problems);
  if (policies.length === 0) return [];
  const warn = (warning: WarningKind, at: Place, message: string, subjects?: string[]): void =>
    addProblem(at, [], { message, warning, ...(subjects && { doubt: { subjects } }) }, problems);
  const policiesText = policies.length === 1 ? "the NetworkPolicy" : `the ${policies.length} NetworkPolicies`;
  if (container?.network.policies === undefined) {
    // Each cluster has reported its own policies, which the merged objects no longer tell apart.
    if (clusters !== undefined) return [];
    const reason =
      container === undefined
        ? "the scenario names no network plugin (spec.network.container)"
        : `${container.network.name} does not enforce NetworkPolicies`;
    const message = `${reason}, so nothing is blocked by ${policiesText} in the manifests`;
    const blocked = container === undefined ? blockedWorkloads(policies, flows, objects) : [];
    if (blocked.length > 0) warn("blockingPolicy", place, message, blocked);
    else warn(container === undefined ? "idlePolicy" : "unenforcedPolicy", place, message);
    return [];
  }
  const delayUs = container.network.policies.delayMs * MILLISECOND;
  const epochs = [0, ...new Set([...later.values()].map((atUs) => atUs + delayUs))].sort((a, b) => a - b);
  const services = objects.filter((object) => object.kind === "Service");
  const podRange = podRangeOf(
    network?.addresses,
    container.network.policies.podRange,
    policies,
    place,
    problems,
  );
  for (const { from, at, by } of callersWithoutDns(policies, flows, objects))
    warn(
      "blockedLookups",
      at,
      `NetworkPolicy ${by.join(", ")} allows ${from} no DNS lookup on UDP 53; the manifests lack the cluster DNS, so its lookups are assumed to succeed`,
      [from],
    );
  const denied: DeniedFlow[] = [];
  for (const flow of flows) {
    const service = services.find(
      ({ metadata }) => `${metadata.namespace}/${metadata.name}` === flow.service,
    );
    const peer = peerOf(flow.isDirect ? "" : flow.from, objects);
    if (service === undefined || peer === undefined) continue;
    for (const owner of backendWorkloads(service, objects)) {
      const to = podOf(owner, objects);
      // A denial holds for all requests between two workloads, so the ports of their flows are judged together.
      const alike = flows.filter((other) => other.from === flow.from && other.service === flow.service);
      const ports = portsOf(
        alike.flatMap((other) => usedPorts(other, service)),
        to,
      );
      const source = peer === "outside" ? "users" : flow.from;
      const blocked = ports.filter((port) => forbiddenBy(policies, peer, to, port, podRange).length > 0);
      if (blocked.length > 0 && blocked.length < ports.length) {
        warn(
          blocked[0] === ports[0] ? "blockedPort" : "blockedFurtherPort",
          flow.at,
          `NetworkPolicies block ${portsText(blocked)} from ${source} to ${subjectOf(owner)}; the requests are assumed to use another port of the Service`,
          [subjectOf(owner)],
        );
      }
      const spans = epochs.flatMap((fromUs, nth) => {
        const inForce = policies.filter((policy) => (later.get(policy) ?? -delayUs) + delayUs <= fromUs);
        const by = deniedBy(inForce, peer, to, ports, podRange);
        return by === undefined ? [] : [{ fromUs, untilUs: epochs[nth + 1] ?? Number.POSITIVE_INFINITY, by }];
      });
      const [first] = spans;
      if (first === undefined) continue;
      const lookups = flow.ports === "dns" && {
        policies: first.by,
        ports: portsOf(dnsPortsOf(service), to).filter(
          (port) => forbiddenBy(policies, peer, to, port, podRange).length > 0,
        ),
      };
      const traffic = lookups ? `DNS lookups on ${portsText(lookups.ports)}` : "requests";
      warn(
        "failingRequests",
        flow.at,
        `NetworkPolicy ${first.by.join(", ")} blocks ${traffic} from ${source} to ${subjectOf(owner)}, so they fail`,
      );
      for (const { fromUs, untilUs } of spans)
        denied.push({ from: flow.from, to: subjectOf(owner), fromUs, untilUs, ...(lookups && { lookups }) });
    }
  }
  return denied;
}

/** Whether the policies among the objects would block the call, if a plugin enforced them. */
export function isCallForbidden(
  from: WorkloadObject,
  to: Service,
  objects: readonly KubernetesObject[],
): boolean {
  const policies = objects.filter((object) => object.kind === "NetworkPolicy");
  const service = `${to.metadata.namespace}/${to.metadata.name}`;
  const flow = { from: subjectOf(from), service, isCall: true } as const;
  return policies.length > 0 && blockedWorkloads(policies, [flow], objects).length > 0;
}

/**
 * Returns the workloads whose requests the policies would block, if a plugin enforced them. Users may come through an ingress
 * controller that the scenario leaves out, so their requests count only if the policies allow none at all.
 */
function blockedWorkloads(
  policies: readonly NetworkPolicy[],
  flows: readonly Omit<Flow, "at">[],
  objects: readonly KubernetesObject[],
): string[] {
  const services = objects.filter((object) => object.kind === "Service");
  const withOpenRules = policies.map(({ ingress, ...policy }) => ({
    ...policy,
    ...(ingress && { ingress: ingress.map(({ ports }) => ({ peers: [], ports })) }),
  }));
  const blocked = flows.flatMap((flow) => {
    const service = services.find(
      ({ metadata }) => `${metadata.namespace}/${metadata.name}` === flow.service,
    );
    const peer = peerOf(flow.isDirect ? "" : flow.from, objects);
    if (service === undefined || peer === undefined) return [];
    return backendWorkloads(service, objects).flatMap((owner) => {
      const to = podOf(owner, objects);
      const ports = portsOf(usedPorts(flow, service), to);
      if (deniedBy(peer === "outside" ? withOpenRules : policies, peer, to, ports, undefined) === undefined)
        return [];
      // A call harms only its caller, whereas an ingress controller forwards the requests of the backend's own users.
      return flow.isCall ? flow.from : subjectOf(owner);
    });
  });
  return [...new Set([...blocked, ...callersWithoutDns(policies, flows, objects).map(({ from }) => from)])];
}

/** Returns the first call of each workload whose policies would block the lookups, if the manifests had the cluster DNS. */
function callersWithoutDns<Call extends Omit<Flow, "at">>(
  policies: readonly NetworkPolicy[],
  flows: readonly Call[],
  objects: readonly KubernetesObject[],
): (Call & { readonly by: readonly string[] })[] {
  const calls = flows.filter(({ hasUnknownDns }) => hasUnknownDns);
  return calls
    .filter((call) => calls.find(({ from }) => from === call.from) === call)
    .flatMap((call) => {
      const caller = peerOf(call.from, objects);
      const by = caller === undefined || caller === "outside" ? [] : forbiddingAnyDns(policies, caller);
      return by.length > 0 ? { ...call, by } : [];
    });
}

/** Returns the NetworkPolicies that are created during the run, with their creation times. */
function laterPolicies(
  rollouts: NonNullable<NonNullable<ScenarioSpec["workload"]>["rollouts"]>,
  policies: readonly NetworkPolicy[],
  complete: boolean,
  place: Place,
  problems: Problems,
): Map<NetworkPolicy, Micros> {
  const found = new Map<NetworkPolicy, Micros>();
  for (const [index, { at, networkPolicy }] of rollouts.entries()) {
    if (networkPolicy === undefined) continue;
    const name = withNamespace(networkPolicy);
    const known = policies.map(({ metadata }) => `${metadata.namespace}/${metadata.name}`);
    const policy = policies[known.indexOf(name)];
    if (policy !== undefined) found.set(policy, durationUs(at));
    else if (complete) {
      const here = placeBelow(place, "workload", "rollouts", index, "networkPolicy");
      addUnknown(
        here,
        [],
        { what: "a NetworkPolicy in the manifests", value: networkPolicy, known },
        problems,
      );
    }
  }
  return found;
}

/**
 * Lists the traffic flows of a scenario: external requests, calls between workloads, and their DNS lookups.
 * `usersFrom` is the ingress workload that forwards external requests, or "" if there is none. `place` is the
 * location of `spec` in the scenario file.
 */
export function flowsOf(
  users: readonly ServiceUsers[],
  calls: readonly CallModel[],
  dnsServer: string | undefined,
  usersFrom: string,
  place: Place,
): Flow[] {
  const at = placeBelow(place, "workload");
  return [
    ...users
      .filter(({ input }) => input.inCluster !== true)
      .map(({ service, index, ports, isDirect }) => ({
        from: usersFrom,
        service,
        ports,
        isDirect,
        at: placeBelow(at, "traffic", index),
      })),
    ...calls.flatMap(({ from, namespace, service, by }, index): Flow[] => {
      const here = placeBelow(at, "calls", index);
      const call = { from, service: `${namespace}/${service}`, at: here, isCall: true } as const;
      if (by !== "dns") return [call];
      // The DNS lookup is a flow too, because egress policies often block it by accident.
      return dnsServer === undefined
        ? [{ ...call, hasUnknownDns: true }]
        : [call, { ...call, service: dnsServer, ports: "dns" }];
    }),
  ];
}

/** Returns the names of the policies that deny the flow, or undefined if any of the ports is allowed. */
function deniedBy(
  policies: readonly NetworkPolicy[],
  from: PolicyPeer,
  to: PolicyPod,
  ports: readonly TargetPort[],
  podRange: AddressRange | undefined,
): string[] | undefined {
  const verdicts = ports.map((port) => forbiddenBy(policies, from, to, port, podRange));
  const [first] = verdicts;
  return verdicts.some((names) => names.length === 0) ? undefined : first;
}

function peerOf(workload: string, objects: readonly KubernetesObject[]): PolicyPeer | undefined {
  if (workload === "") return "outside";
  const owner = objects.find((object) => isWorkload(object) && subjectOf(object) === workload);
  return owner !== undefined && isWorkload(owner) ? podOf(owner, objects) : undefined;
}

function backendWorkloads(
  { metadata, selector }: Service,
  objects: readonly KubernetesObject[],
): WorkloadObject[] {
  if (selector === undefined) return [];
  const selects = compileMatchLabels(selector);
  return objects.filter(
    (object): object is WorkloadObject =>
      isWorkload(object) &&
      object.metadata.namespace === metadata.namespace &&
      selects(object.template.labels),
  );
}

export function podOf(
  { metadata, template }: WorkloadObject,
  objects: readonly KubernetesObject[],
): PolicyPod {
  const { namespace } = metadata;
  const labels: Labels =
    objects.find((object) => object.kind === "Namespace" && object.metadata.name === namespace)?.metadata
      .labels ?? {};
  return {
    namespace,
    namespaceLabels: { ...labels, "kubernetes.io/metadata.name": namespace },
    labels: template.labels,
    namedPorts: template.spec.containers.flatMap(({ ports }) =>
      ports.map(({ name, containerPort }) => ({ name, port: containerPort })),
    ),
  };
}

/** Resolvers send their queries over UDP. Other requests are assumed not to be for a metrics port. */
function usedPorts({ ports }: Pick<Flow, "ports">, service: Service): readonly ServicePort[] {
  if (ports !== undefined && ports !== "dns") return ports;
  const likely = service.ports.filter((port) =>
    ports === "dns" ? port.protocol === "UDP" : !isMetricsPort(port),
  );
  return likely.length > 0 ? likely : service.ports;
}

/** A resolver repeats a query over TCP, on the same port, if the answer was truncated. */
function dnsPortsOf({ ports }: Service): readonly ServicePort[] {
  const overUdp = ports.filter(({ protocol }) => protocol === "UDP").map(({ port }) => port);
  return overUdp.length === 0 ? ports : ports.filter(({ port }) => overUdp.includes(port));
}

/**
 * Returns the range against which an ipBlock is compared for pods, or undefined if an ipBlock never matches a pod in
 * this container network. `usual` is the plugin's default range.
 */
function podRangeOf(
  addresses: AddressesInput | undefined,
  usual: string | undefined,
  policies: readonly NetworkPolicy[],
  place: Place,
  problems: Problems,
): AddressRange | undefined {
  const rules = policies.flatMap(({ ingress = [], egress = [] }) => [...ingress, ...egress]);
  if (usual === undefined || !rules.some(({ peers }) => peers.some(({ ipBlock }) => ipBlock)))
    return undefined;
  const [given] = [addresses?.pods ?? Object.values(addresses?.subnets ?? {})].flat();
  if (given === undefined)
    addAssumption(
      place,
      ["network", "addresses", "pods"],
      `pods have addresses in ${usual}, for the ipBlocks of NetworkPolicies`,
      problems,
    );
  const read = readRange((given ?? usual).trim());
  return "range" in read ? read.range : undefined;
}

/** Returns the target ports, with named ports resolved to numbers. */
function portsOf(ports: readonly ServicePort[], { namedPorts }: PolicyPod): TargetPort[] {
  return ports.map(({ port, protocol, targetPort = port }) => ({
    protocol,
    port:
      typeof targetPort === "number"
        ? targetPort
        : (namedPorts.find(({ name }) => name === targetPort)?.port ?? port),
  }));
}
