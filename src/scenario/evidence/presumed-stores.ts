/**
 * Finds the store in a workload's namespace that its unreadable settings most likely lead to, although the store does not share
 * their Secret. There are two signs:
 *
 * 1. A variable holds the address of a store, and only one store fits its name. For example, `DATABASE_URL` comes from a sealed
 *    Secret, and the namespace has one PostgreSQL and one Redis.
 * 2. A database is named after an application, and only one workload of that application can have its address. For example,
 *    `shop-api` mounts its configuration from a sealed Secret, `shop-front` hides nothing, and no setting names `shop-db`.
 *
 * A store that is known to serve another program is never presumed. It is only suspected (uncalled-stores.ts).
 */

import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { SourceReference } from "../../kube/read/source-references.ts";
import { addressesIn } from "./addresses.ts";
import { type HiddenSource, hasHiddenSettings, hiddenSourcesOf, isEncrypted } from "./hidden-settings.ts";
import { isApplication, isClient, isDataStore, mainServicesOf, programOf } from "./roles.ts";
import type { ServiceGraph } from "./service-graph.ts";
import { isGeneralPurpose, isNamedFor, ownerNameOf } from "./store-names.ts";

/** A reference that leads to a store. */
export interface Lead {
  readonly reference: SourceReference;
  readonly service: Service;
  readonly isForStart: boolean;
}

/** A Secret that is named after a managed service is not about a store in the cluster. */
const MANAGED_SERVICE = /(?<![a-z])(?:rds|aurora|cloud-?sql|atlas|elasticache|memorystore)(?![a-z])/;

/** The settings of `graph` include those that Secrets stand for. */
export function presumedLeads(
  client: WorkloadObject,
  graph: ServiceGraph,
  configuration: PodConfiguration,
): Lead[] {
  const { namespace } = client.metadata;
  const unreadable = hiddenSourcesOf(client, configuration).filter(
    ({ container, isOptional, name }) => container === "main" && !isOptional && !MANAGED_SERVICE.test(name),
  );
  if (unreadable.length === 0 || !isApplication(client)) return [];
  const neighbours = graph.running.filter(({ metadata }) => metadata.namespace === namespace);
  const stores = neighbours.filter(isDataStore).filter((store) => !isOfAnother(store, client, neighbours));
  if (stores.length === 0) return [];
  const known = workloadsNamedBy(client, graph).filter(isDataStore);
  const storesFor = (source: HiddenSource): WorkloadObject[] => {
    if (source.content === "storeAddress") {
      const fits = (store: WorkloadObject): boolean => isNamedFor(source.givenAs, store);
      if (isShown(source, client, graph) || known.some(fits)) return [];
      return stores.filter((store) => fits(store) && canShare(client, source, store, graph, configuration));
    }
    if (source.content !== "settings" || known.some(isGeneralPurpose)) return [];
    return stores.filter((store) => isOnlyClient(client, store, neighbours, graph, configuration));
  };
  return unreadable.flatMap((reference) => {
    const fitting = storesFor(reference);
    const services = fitting.length === 0 ? [] : mainServicesOf(fitting, graph);
    return services.length === 1
      ? services.map((service) => ({ reference, service, isForStart: false }))
      : [];
  });
}

/** A template can show the address, although the input lacks the Secret. */
function isShown({ givenAs }: SourceReference, client: WorkloadObject, graph: ServiceGraph): boolean {
  return (graph.settings.get(client) ?? []).some(
    (setting) => setting.name === givenAs && setting.text !== "" && !isEncrypted(setting),
  );
}

/** A store with known clients belongs to them, unless one of them runs the same program as `client` or reads the same source. */
function canShare(
  client: WorkloadObject,
  source: SourceReference,
  store: WorkloadObject,
  graph: ServiceGraph,
  configuration: PodConfiguration,
): boolean {
  if (isNamedAlike(client, store)) return true;
  const readsSource = (other: WorkloadObject): boolean =>
    other.metadata.namespace === client.metadata.namespace &&
    configuration
      .sourceReferencesOf(other)
      .some(({ references }) =>
        references.some(({ kind, name }) => kind === source.kind && name === source.name),
      );
  const knownClients = [...graph.settings.keys()].filter(
    (other) => isClient(other) && workloadsNamedBy(other, graph).includes(store),
  );
  return (
    knownClients.length === 0 ||
    knownClients.some((other) => programOf(other) === programOf(client) || readsSource(other))
  );
}

/** The database `wiki-db` is that of the workload `wiki`, and not that of `shop` beside it. */
function isOfAnother(
  store: WorkloadObject,
  client: WorkloadObject,
  neighbours: readonly WorkloadObject[],
): boolean {
  return (
    !isNamedAlike(client, store) && neighbours.some((other) => isClient(other) && isNamedAlike(other, store))
  );
}

function isOnlyClient(
  client: WorkloadObject,
  store: WorkloadObject,
  neighbours: readonly WorkloadObject[],
  graph: ServiceGraph,
  configuration: PodConfiguration,
): boolean {
  if (!isGeneralPurpose(store) || !isNamedAlike(client, store)) return false;
  const canBeClient = (other: WorkloadObject): boolean =>
    (isNamedAlike(other, store) && hasHiddenSettings(other, configuration)) ||
    workloadsNamedBy(other, graph).includes(store);
  return !neighbours.some((other) => other !== client && isClient(other) && canBeClient(other));
}

function isNamedAlike({ metadata }: WorkloadObject, store: WorkloadObject): boolean {
  const owner = ownerNameOf(store);
  return owner !== undefined && `${metadata.name}-`.startsWith(`${owner}-`);
}

export function workloadsNamedBy(workload: WorkloadObject, graph: ServiceGraph): WorkloadObject[] {
  return (graph.settings.get(workload) ?? [])
    .filter(({ isForStart }) => !isForStart)
    .flatMap((setting) => addressesIn(setting, workload.metadata.namespace, graph.lookUpFrom(workload)))
    .flatMap(({ service }) => graph.backends.get(service) ?? []);
}
