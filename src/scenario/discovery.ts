/**
 * The schemas and compiler of service discovery: `workload.calls`, `network.dns` and Services that are
 * created during the run.
 */

import { z } from "zod";
import { parseSubject, withNamespace } from "../base/metrics/subject.ts";
import type { WarningKind } from "../base/warnings.ts";
import { listText, nameText } from "../base/words.ts";
import { hostVariable } from "../cluster/discovery/rules/environment.ts";
import {
  type CallModel,
  type DiscoveryModel,
  PROBE_KINDS,
  type ProbeKind,
} from "../cluster/discovery/rules/model.ts";
import type { ContainerModel } from "../cluster/model/network.ts";
import type { Problems } from "../kube/read/problems.ts";
import { isWorkload, subjectOf } from "../kube/rules/workload-kinds.ts";
import { addAssumption, KEY } from "./assumptions.ts";
import { checkCycles } from "./call-graph.ts";
import type { ScenarioObjects } from "./compile/objects.ts";
import { DEAD_CONNECTION_TIMEOUT, DNS_DEFAULTS } from "./defaults.ts";
import { flag, oneOf, optional } from "./fields.ts";
import { deniedFlows, flowsOf } from "./network-policies.ts";
import {
  duration,
  durationUs,
  fraction,
  fractionOf,
  namespacedName,
  positiveDuration,
  wholeNumber,
} from "./scalars.ts";
import { connectionLifetime, deadConnectionTimeout } from "./schema/load.ts";
import type { ScenarioSpec } from "./schema/scenario.ts";
import { addProblem, addUnknown, type Place, placeBelow } from "./shape.ts";
import type { ServiceUsers } from "./traffic.ts";

export const call = z.strictObject({
  from: z
    .string()
    .min(1)
    .describe("The workload whose pods make the call, such as `deployment/shop/frontend`."),
  to: namespacedName.describe("The Service that they call, as `namespace/name`."),
  fraction: optional(fraction, "The fraction of the caller's requests that need this call.", 1),
  times: optional(
    wholeNumber(1, 1000),
    "How many times such a request makes the call, one after the other. Each has its own `timeout` and `retries`.",
    1,
  ),
  reads: optional(
    fraction,
    "For a call to a store: the fraction of the calls that only read. They wait for no commit, and succeed while only commits are blocked.",
    0,
  ),
  by: optional(
    oneOf(["dns", "environment", "address"]),
    "How the caller finds the Service. `dns`: by a DNS lookup. `environment`: by the environment variables that the kubelet sets when it creates the container, which are never updated. `address`: by a fixed cluster IP.",
    "dns",
  ),
  retries: optional(wholeNumber(0, 10), "The number of times that a failed call is retried.", 0),
  timeout: optional(
    positiveDuration,
    "The time after which the caller treats one attempt as failed, and retries it if it may. Default: no timeout.",
  ),
  blocking: optional(
    flag,
    "Whether a request counts against the caller's `concurrency` while it waits for this call, as in a server with one thread for each request.",
    false,
  ),
  keepAliveFraction: optional(
    fraction,
    "The fraction of the calls that use keep-alive connections, which need no DNS lookup.",
    0,
  ),
  deadConnectionTimeout,
  connectionLifetime,
  probes: optional(
    z.array(oneOf(PROBE_KINDS)),
    "The caller's probes that make this call too, such as `[readiness]`. They fail while it does, whatever its `fraction`. Default: none.",
  ),
});

export const dns = z.strictObject({
  service: optional(
    namespacedName,
    "The CoreDNS Service. If the manifests do not define it, DNS lookups always succeed.",
    DNS_DEFAULTS.service,
  ),
  nodeLocal: optional(flag, "Whether each node runs a DNS cache (NodeLocal DNSCache).", false),
  cache: optional(
    duration,
    "How long CoreDNS and the node-local caches keep an answer (the `cache` setting in the Corefile). Recent kubeadm versions do not cache cluster names, which is `0s`.",
    DNS_DEFAULTS.cache,
  ),
  lookups: optional(
    fraction,
    "The fraction of calls that open a new connection and therefore need a DNS lookup.",
    1,
  ),
});

/**
 * Compiles the service discovery model. Returns undefined if the scenario does not need one: it has no calls
 * between workloads, no DNS settings, no traffic that a NetworkPolicy denies, and no Services that are
 * created during the run.
 */
export function compileDiscovery(
  spec: ScenarioSpec,
  loaded: ScenarioObjects,
  place: Place,
  problems: Problems,
  users: readonly ServiceUsers[],
  container?: ContainerModel,
): DiscoveryModel | undefined {
  const { calls = [], rollouts = [] } = spec.workload ?? {};
  const input = spec.network?.dns ?? {};
  const later = rollouts.flatMap(({ at, service, networkPolicy, change }, index) => {
    const here = placeBelow(place, "workload", "rollouts", index);
    if ((service === undefined && networkPolicy === undefined) === (change === "create")) {
      addProblem(
        here,
        ["change"],
        { message: "expected create for a Service or a NetworkPolicy, and for nothing else" },
        problems,
      );
    }
    if (service === undefined) return [];
    const found = serviceNamed(service, loaded, placeBelow(here, "service"), problems);
    return found === undefined ? [] : [{ ...found, atUs: durationUs(at) }];
  });
  const compiled = calls.flatMap((one, index): CallModel[] => {
    const here = placeBelow(place, "workload", "calls", index);
    const found = serviceNamed(one.to, loaded, placeBelow(here, "to"), problems);
    if (!checkWorkload(one.from, loaded, here, problems) || found === undefined) return [];
    const { fraction: callFraction = 1, by = "dns", retries = 0 } = one;
    const createdLater = later.find(
      ({ namespace, service }) => namespace === found.namespace && service === found.service,
    );
    if (by === "environment")
      checkEnvironmentVariables(one.from, found, createdLater !== undefined, loaded, here, problems);
    checkProbes(one.from, one.probes ?? [], loaded, here, problems);
    return [{ from: one.from, ...found, fraction: fractionOf(callFraction), by, retries, ...clientOf(one) }];
  });
  assumeIndependentProbes(calls, loaded, place, problems);
  const hasCycle = checkCycles(compiled, loaded, placeBelow(place, "workload", "calls"), problems);
  const server =
    input.service === undefined
      ? servicesOf(loaded).find((one) => `${one.namespace}/${one.service}` === DNS_DEFAULTS.service)
      : serviceNamed(input.service, loaded, placeBelow(place, "network", "dns", "service"), problems);
  const dnsServer = server && `${server.namespace}/${server.service}`;
  const usersFrom = spec.network?.entryPoints?.findLast(({ kind }) => kind === "ingress")?.workload ?? "";
  const flows = flowsOf(users, compiled, dnsServer, usersFrom, place);
  const denied = deniedFlows(spec, loaded, flows, container, place, problems);
  const isUnused = compiled.length === 0 && later.length === 0 && denied.length === 0;
  if (isUnused && spec.network?.dns === undefined) return undefined;
  return {
    calls: compiled,
    ...(hasCycle && { hasCycle }),
    denied,
    usersFrom,
    later,
    dns: {
      ...(server === undefined ? {} : { server }),
      nodeLocal: input.nodeLocal ?? false,
      cacheUs: durationUs(input.cache ?? DNS_DEFAULTS.cache),
      lookups: fractionOf(input.lookups ?? 1),
    },
  };
}

function clientOf(
  input: z.infer<typeof call>,
): Pick<CallModel, "timeoutUs" | "isBlocking" | "keepAlive" | "probes" | "times" | "reads"> {
  const { timeout, blocking, keepAliveFraction, probes = [], times = 1, reads = 0 } = input;
  const deadAfterUs = durationUs(input.deadConnectionTimeout ?? DEAD_CONNECTION_TIMEOUT);
  return {
    ...(timeout !== undefined && { timeoutUs: durationUs(timeout) }),
    ...(times > 1 && { times }),
    ...(fractionOf(reads) > 0 && { reads: fractionOf(reads) }),
    ...(probes.length > 0 && { probes }),
    ...(blocking === true && { isBlocking: true }),
    ...(keepAliveFraction !== undefined && {
      keepAlive: {
        fraction: fractionOf(keepAliveFraction),
        deadAfterUs,
        ...(input.connectionLifetime !== undefined && { lifetimeUs: durationUs(input.connectionLifetime) }),
      },
    }),
  };
}

interface ServiceName {
  readonly namespace: string;
  readonly service: string;
}

function servicesOf({ objects }: ScenarioObjects): ServiceName[] {
  return objects.flatMap(({ kind, metadata }) =>
    kind === "Service" ? [{ namespace: metadata.namespace, service: metadata.name }] : [],
  );
}

export function serviceNamed(
  input: string,
  loaded: ScenarioObjects,
  place: Place,
  problems: Problems,
): ServiceName | undefined {
  const name = withNamespace(input);
  const all = servicesOf(loaded);
  const found = all.find(({ namespace, service }) => `${namespace}/${service}` === name);
  if (found === undefined && loaded.complete) {
    const known = all.map(({ namespace, service }) => `${namespace}/${service}`);
    addUnknown(place, [], { what: "a Service in the manifests", value: input, known }, problems);
  }
  return found;
}

function checkWorkload(
  input: string,
  { objects, complete }: ScenarioObjects,
  place: Place,
  problems: Problems,
) {
  const known = objects.filter(isWorkload).map(subjectOf);
  if (known.includes(input)) return true;
  if (complete)
    addUnknown(place, ["from"], { what: "a workload in the manifests", value: input, known }, problems);
  return false;
}

function checkProbes(
  from: string,
  probes: readonly ProbeKind[],
  { objects }: ScenarioObjects,
  place: Place,
  problems: Problems,
): void {
  const workload = objects.filter(isWorkload).find((one) => subjectOf(one) === from);
  for (const [index, kind] of probes.entries()) {
    if (workload?.template.spec.containers.some((container) => container[`${kind}Probe`])) continue;
    const message = `expected a probe that ${from} has, but none of its containers has a ${kind}Probe`;
    addProblem(place, ["probes", index], { message, value: kind }, problems);
  }
}

/** A probe that makes a call would turn the loss of a fraction of the requests into the loss of all. */
function assumeIndependentProbes(
  calls: readonly z.infer<typeof call>[],
  { objects }: ScenarioObjects,
  place: Place,
  problems: Problems,
): void {
  const partial = calls.filter(
    ({ probes, fraction = 1 }) => probes === undefined && fractionOf(fraction) < 1,
  );
  const callers = objects
    .filter(isWorkload)
    .filter(
      (workload) =>
        partial.some(({ from }) => from === subjectOf(workload)) &&
        workload.template.spec.containers.some(({ readinessProbe, livenessProbe }) =>
          [readinessProbe, livenessProbe].some((probe) => probe !== undefined && !probe.isTcp),
        ),
    );
  if (callers.length === 0) return;
  const names = listText(callers.map((one) => nameText(subjectOf(one))));
  const text = `the probes of ${names} call no other Service, unless a call lists them in \`probes\``;
  addAssumption(place, "workload.calls", text, problems, KEY);
}

function checkEnvironmentVariables(
  from: string,
  { namespace, service }: ServiceName,
  isLater: boolean,
  { objects }: ScenarioObjects,
  place: Place,
  problems: Problems,
): void {
  const variable = hostVariable(service);
  const report = (message: string, warning?: WarningKind): void =>
    addProblem(place, ["by"], { message, value: "environment", warning }, problems);
  if (parseSubject(from).namespace !== namespace) {
    report(
      `${variable} is not set, because containers get environment variables only for Services in their own namespace`,
    );
  }
  const object = objects.find(
    (one) => one.kind === "Service" && one.metadata.namespace === namespace && one.metadata.name === service,
  );
  if (object?.kind === "Service" && object.headless) {
    report(`${variable} is not set, because a headless Service has no cluster IP`);
  }
  if (isLater) {
    report(
      `${from} starts before ${namespace}/${service} is created, so its containers have no ${variable} until they are restarted`,
      "failingRequests",
    );
  }
}
