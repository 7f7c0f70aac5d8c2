/**
 * Finds the store in a workload's namespace that its unreadable settings most likely lead to, although the store does not share
 * their Secret. There are two signs:
 *
 * 1. A variable holds the address of a store, and only one store fits its name. For example, `DATABASE_URL` comes from a sealed
 *    Secret, and the namespace has one PostgreSQL and one Redis.
 * 2. A database is named after an application, and only one workload of that application can have its address. For example,
 *    `shop-api` mounts its configuration from a sealed Secret, `shop-front` hides nothing, and no setting names `shop-db`.
 */

import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import type { SourceReference } from "../../kube/read/source-references.ts";
import { addressesIn } from "./addresses.ts";
import { hasHiddenSettings } from "./hidden-settings.ts";
import { isApplication, isClient, isDataStore, mainServicesOf, STORE_VARIABLE } from "./roles.ts";
import type { ServiceGraph } from "./service-graph.ts";
import { isGeneralPurpose, isNamedFor, ownerNameOf } from "./store-names.ts";

/** A reference that leads to a store. */
export interface Lead {
  readonly reference: SourceReference;
  readonly service: Service;
  readonly isForStart: boolean;
}

const SETTINGS_VOLUME = /conf|settings|(?<![a-z])env/i;

/** The settings of `graph` include those that Secrets stand for. */
export function presumedLeads(
  client: WorkloadObject,
  graph: ServiceGraph,
  configuration: PodConfiguration,
): Lead[] {
  const { namespace } = client.metadata;
  const unreadable = (configuration.sourceReferencesOf(client)[0]?.references ?? []).filter(
    ({ kind, name, isOptional }) => !isOptional && !configuration.hasSource(kind, namespace, name),
  );
  if (unreadable.length === 0 || !isApplication(client)) return [];
  const neighbours = graph.running.filter(({ metadata }) => metadata.namespace === namespace);
  const stores = neighbours.filter(isDataStore).filter((store) => !isOfAnother(store, client, neighbours));
  if (stores.length === 0) return [];
  const known = workloadsNamedBy(client, graph).filter(isDataStore);
  const storesFor = (reference: SourceReference): WorkloadObject[] => {
    if (reference.by === "variable") {
      const fits = (store: WorkloadObject): boolean => isNamedFor(reference.givenAs, store);
      return isOpenAddress(reference, client, graph) && !known.some(fits) ? stores.filter(fits) : [];
    }
    if (!holdsSettings(reference) || known.some(isGeneralPurpose)) return [];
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
function isOpenAddress({ givenAs }: SourceReference, client: WorkloadObject, graph: ServiceGraph): boolean {
  const isShown = graph.settings.get(client)?.some(({ name, text }) => name === givenAs && text !== "");
  return STORE_VARIABLE.test(givenAs) && !isShown;
}

function holdsSettings({ by, name, givenAs }: SourceReference): boolean {
  return by === "import" || SETTINGS_VOLUME.test(`${name} ${givenAs}`);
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

function workloadsNamedBy(workload: WorkloadObject, graph: ServiceGraph): WorkloadObject[] {
  return (graph.settings.get(workload) ?? [])
    .filter(({ isForStart }) => !isForStart)
    .flatMap((setting) => addressesIn(setting, workload.metadata.namespace, graph.lookUpFrom(workload)))
    .flatMap(({ service }) => graph.backends.get(service) ?? []);
}
