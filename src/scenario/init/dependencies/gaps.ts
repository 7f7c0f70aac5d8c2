/**
 * Finds where the manifests are silent about dependencies. A missing call makes a Service look safer than it is,
 * so each of these is stated as an assumption.
 */

import type { Service } from "../../../kube/api/services.ts";
import type { WorkloadObject } from "../../../kube/api/workloads.ts";
import type { PodConfiguration, Setting } from "../../../kube/read/pod-configuration.ts";
import { managedBy } from "../../../kube/rules/workload-kinds.ts";
import { anySign } from "../../applications/signs.ts";
import { addressesIn, isComment } from "../../evidence/addresses.ts";
import type { InferredCalls } from "../../evidence/infer-calls.ts";
import { isApplication, isDataStore, STORE_VARIABLE } from "../../evidence/roles.ts";
import { nameOf, type ServiceGraph } from "../../evidence/service-graph.ts";

/** Returns one Service of each application that is not exposed, and that no other Service is configured to call. */
export function uncalledServices(graph: ServiceGraph, { calls, leftOut }: InferredCalls): Service[] {
  const services = [...graph.backends.keys()];
  const exposed = services.filter((service) => graph.clientsOf(service) === "outside");
  const reached = new Set(
    [...exposed, ...[...calls, ...leftOut].map(({ to }) => to)].flatMap(graph.applicationsBehind),
  );
  const uncalled = services.filter(
    (service) =>
      graph.clientsOf(service) === "inCluster" &&
      graph.backends.get(service)?.some(isApplication) &&
      !graph.applicationsBehind(service).some((one) => reached.has(one)),
  );
  const byApplication = Map.groupBy(uncalled, (service) => graph.applicationsBehind(service)[0]);
  // If nothing is exposed, a single Service without callers is the one that users call.
  if (exposed.length === 0 && byApplication.size === 1) return [];
  return [...byApplication.values()].flatMap((group) => group.slice(0, 1));
}

/** Returns the ConfigMaps and Secrets that could name further Services, but that are not in the input. */
export function missingSources({ settings }: ServiceGraph, configuration: PodConfiguration): string[] {
  return [...settings.keys()]
    .filter((one) => isApplication(one) && !isDataStore(one))
    .flatMap((one) => configuration.missingSourcesOf(one));
}

/** Returns the Services whose selectors match no workload. They get no traffic, and calls to them are not written. */
export function servicesWithoutPods({ backends, clientsOf }: ServiceGraph): Service[] {
  return [...backends].flatMap(([service, workloads]) => {
    const hasSelector = Object.keys(service.selector ?? {}).length > 0;
    const isEmpty = hasSelector && workloads.length === 0 && clientsOf(service) === "noPods";
    return isEmpty && service.metadata.namespace !== "kube-system" ? [service] : [];
  });
}

/** Returns the Deployments and StatefulSets that get no traffic, such as the consumers of a queue. */
export function workloadsWithoutService({ running, settings }: ServiceGraph): WorkloadObject[] {
  return running.filter(
    (one) => !settings.has(one) && managedBy("DaemonSet", one) === undefined && isApplication(one),
  );
}

/**
 * Returns the settings that lead to a data store which is outside the manifests, or whose address is. Only the first
 * of each workload is named, and never its value. `described` are the settings that lead to an entry of `spec.external`.
 */
export function unknownStores(graph: ServiceGraph, described: readonly Setting[]): string[] {
  return [...graph.settings].flatMap(([from, settings]) => {
    if (isDataStore(from) || !isApplication(from)) return [];
    const isSimulated = (name: string, text: string): boolean =>
      addressesIn({ name, text }, from.metadata.namespace, graph.lookUpFrom(from)).some(
        ({ service }) => graph.applicationsBehind(service).length > 0 || service.selector !== undefined,
      );
    // The name of a Secret can show where its unknown value leads (store-secrets.ts).
    const isFollowed = ({ name, isUnknown }: Setting): boolean =>
      isUnknown === true && settings.some((other) => other.name === name && isSimulated(name, other.text));
    const found = settings.find(
      (setting) =>
        !described.includes(setting) &&
        !isFollowed(setting) &&
        storeAddressesIn(setting).some((line) => !isSimulated(setting.name, line)),
    );
    return found === undefined ? [] : [`${found.name} of ${nameOf(from)}`];
  });
}

const STORE_SCHEME = anySign(({ addresses }) => addresses?.schemes);
const STORE_URL = new RegExp(
  String.raw`\b${STORE_SCHEME}(?:\+\w+)?://(?:[^\s/@]*@)?[a-z0-9][\w.-]*(?:[:/,;?"'\s]|$)(?![^\s/]*@)`,
  "i",
);
/** A host with the default port of a store. */
const STORE_PORT = new RegExp(
  String.raw`\w:${anySign(({ addresses, store }) => addresses && store?.ports)}(?![\w.])`,
);
/** A store in the pod itself, or an address that is put together from other variables. */
const NOT_REMOTE = /localhost|127\.0\.0\.1|0\.0\.0\.0|sqlite|^(?:file:|\/)|:h2:|\$[({A-Z]|\{\{/;

/** Returns the lines of a setting that hold the address of a data store. An unknown value is one empty line. */
function storeAddressesIn({ name, text, isUnknown }: Setting): string[] {
  const isStoreVariable = STORE_VARIABLE.test(name);
  if (isUnknown === true) return isStoreVariable ? [""] : [];
  return text
    .split("\n")
    .filter((line) => line.trim() !== "" && !isComment(line))
    .filter((line) => isStoreVariable || STORE_URL.test(line) || STORE_PORT.test(line))
    .filter((line) => !NOT_REMOTE.test(line.replace(/\/\/[^\s/]*@/, "//")));
}
