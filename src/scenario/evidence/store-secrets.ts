/**
 * Finds the stores that workloads are clients of, from the Secrets that they read.
 *
 * A repository seldom has the address of a database, because that is in a Secret which is sealed, external or made by an
 * operator. The name of the Secret is there, though, and leads to a store in one of three ways:
 *
 * 1. The store's resource creates or names it. Each product lists these Secrets as `storeSecrets` in its objects.ts.
 * 2. The input lacks it, but it is such a Secret of another namespace, of which it is then a copy, or of another release name.
 * 3. The store's own server takes its password from it, as in most charts. A Secret of general settings, which all workloads
 *    of an application are given, shows nothing.
 *
 * For example, the StatefulSet `db` and the Deployment `web` both read the entry `password` of the Secret `db-auth`. `web` then
 * gets a setting with the address of the Service `db`, under the name of its variable. infer-calls.ts treats it like any other.
 * If no Secret leads to a store, presumed-stores.ts looks for one by its name.
 */

import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Field } from "../../kube/read/field.ts";
import { namespaceOf } from "../../kube/read/operators/custom-resources.ts";
import type { PodConfiguration, Setting } from "../../kube/read/pod-configuration.ts";
import type { SourceReference } from "../../kube/read/source-references.ts";
import type { StoreSecret } from "../../kube/read/store-secrets.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { addressesIn } from "./addresses.ts";
import { nameIn, textIn } from "./manifests.ts";
import { type Lead, presumedLeads } from "./presumed-stores.ts";
import {
  isConnectionPool,
  isDataStore,
  isPlatform,
  MONITOR_IMAGE,
  mainServicesOf,
  programOf,
} from "./roles.ts";
import type { ServiceGraph } from "./service-graph.ts";
import { isNamedFor } from "./store-names.ts";

const PASSWORD = /pass(?:word|wd)?s?(?![a-z])|pwd/i;
/** Charts mount the passwords of a server from volumes such as `postgresql-password`, `mysql-credentials` and `mongodb-secrets`. */
const PASSWORD_VOLUME = /password|credentials|secrets$/;
/** A server shares these with workloads that are not its clients. */
const OTHER_PURPOSE =
  /(?<![a-z])(?:s3|aws|gcs|azure|bucket|backups?|tls|ssl|certs?|keystore|truststore|ldap)(?![a-z])/i;
/** These say nothing about their purpose, so the name of their Secret does. */
const PLAIN_ENTRY = /^(?:password|uri|dsn)$/i;

/** Returns the settings of the graph, with one more for each Secret that leads to a store which no other setting does. */
export function withStoreSecrets(
  graph: ServiceGraph,
  configuration: PodConfiguration,
): ServiceGraph["settings"] {
  const followed = { ...graph, settings: withSecretsOfStores(graph, configuration) };
  return withLeads(followed, (client) => presumedLeads(client, followed, configuration));
}

function withSecretsOfStores(graph: ServiceGraph, configuration: PodConfiguration): ServiceGraph["settings"] {
  const declared = declaredSecrets(graph, configuration);
  const passwords = Map.groupBy(serverPasswords(graph, configuration), ({ secret }) => secret);
  if (declared.length === 0 && passwords.size === 0) return graph.settings;
  const servicesFor = (reference: SourceReference, namespace: string): Service[] => {
    const { kind, name, key } = reference;
    if (kind !== "Secret") return [];
    const isMissing = !configuration.hasSource(kind, namespace, name);
    const ofResources = declaredServices(declared, { namespace, name, key, isMissing });
    if (ofResources.length > 0) return unlessAmbiguous(ofResources);
    return servicesWithPassword(reference, passwords.get(`${namespace}/${name}`) ?? [], graph);
  };
  const leadsOf = (client: WorkloadObject): Lead[] =>
    configuration
      .sourceReferencesOf(client)
      .filter(({ image }) => !MONITOR_IMAGE.test(image))
      .flatMap(({ references, isInit }) =>
        references.flatMap((reference) => {
          const services = servicesFor(reference, client.metadata.namespace);
          return services.map((service) => ({ reference, service, isForStart: isInit }));
        }),
      );
  return withLeads(graph, leadsOf);
}

function withLeads(
  graph: ServiceGraph,
  leadsOf: (client: WorkloadObject) => Lead[],
): ServiceGraph["settings"] {
  return new Map(
    [...graph.settings].map(([workload, settings]) => {
      const leads = isDataStore(workload) || isPlatform(workload) ? [] : leadsOf(workload);
      return [workload, [...settings, ...newLeads(workload, leads, graph).map(settingOf)]];
    }),
  );
}

/** An address says more than a password, because it also shows whether the client uses a replica or a connection pool. */
function newLeads(client: WorkloadObject, leads: readonly Lead[], graph: ServiceGraph): Lead[] {
  if (leads.length === 0) return [];
  const namedBy = (workload: WorkloadObject): Service[] =>
    (graph.settings.get(workload) ?? [])
      .filter(({ isForStart }) => !isForStart)
      .flatMap((setting) => addressesIn(setting, workload.metadata.namespace, graph.lookUpFrom(workload)))
      .map(({ service }) => service);
  const named = namedBy(client);
  const pools = [...new Set([...named, ...leads.map(({ service }) => service)])]
    .flatMap((service) => graph.backends.get(service) ?? [])
    .filter(isConnectionPool);
  const reached = new Set([...named, ...pools.flatMap(namedBy)].flatMap(graph.applicationsBehind));
  return leads.filter(
    ({ service }) => !graph.applicationsBehind(service).some((store) => reached.has(store)),
  );
}

function settingOf({ reference, service, isForStart }: Lead): Setting {
  return {
    name: reference.by === "variable" ? reference.givenAs : `${reference.kind} ${reference.name}`,
    text: `${service.metadata.name}.${service.metadata.namespace}.svc`,
    field: reference.field,
    isForStart,
  };
}

interface DeclaredSecret extends Pick<StoreSecret, "name" | "keys" | "nameInAnyRelease"> {
  readonly namespace: string;
  readonly service: Service;
  /** The resource that creates or names it. */
  readonly resource: Field;
}

function declaredSecrets(graph: ServiceGraph, configuration: PodConfiguration): DeclaredSecret[] {
  const resources = KNOWN_PRODUCTS.storeSecrets.flatMap(({ group, kind, secretsOf }) =>
    configuration.resources(group, kind).map((resource) => ({ resource, secretsOf })),
  );
  const services = Map.groupBy(
    resources.length === 0 ? [] : graph.backends.keys(),
    ({ metadata }) => metadata.name,
  );
  return resources.flatMap(({ resource, secretsOf }) =>
    secretsOf(resource, nameIn(resource)).flatMap((secret) => {
      const namespace = namespaceOf(resource);
      const service = secret.services
        .flatMap((name) => services.get(name) ?? [])
        .find(({ metadata }) => metadata.namespace === (secret.namespace ?? namespace));
      return service ? { ...secret, namespace, service, resource } : [];
    }),
  );
}

interface ReadSecret {
  readonly namespace: string;
  readonly name: string;
  readonly key: string | undefined;
  readonly isMissing: boolean;
}

/** Returns a Service for each resource that the Secret can belong to. */
function declaredServices(declared: readonly DeclaredSecret[], read: ReadSecret): Service[] {
  const withKey = declared.filter(({ keys }) => read.key === undefined || (keys?.test(read.key) ?? true));
  const hasName = ({ name }: DeclaredSecret): boolean =>
    typeof name === "string" ? name === read.name : name.test(read.name);
  const isLocal = ({ namespace }: DeclaredSecret): boolean => namespace === read.namespace;
  const choices = [withKey.filter((secret) => isLocal(secret) && hasName(secret))];
  if (read.isMissing)
    choices.push(
      withKey.filter(hasName),
      withKey.filter(
        (secret) => isLocal(secret) && isOfChart(secret.resource) && secret.nameInAnyRelease?.test(read.name),
      ),
    );
  const fitting = choices.find(({ length }) => length > 0) ?? [];
  const byResource = Map.groupBy(fitting, ({ resource }) => resource);
  // A workload that gets a whole Secret is taken to use its general address, and not that of a connection pool.
  const isGeneral = ({ keys }: DeclaredSecret): boolean => read.key === undefined && keys === undefined;
  return [...byResource.values()].flatMap(
    (secrets) => (secrets.find(isGeneral) ?? secrets[0])?.service ?? [],
  );
}

function isOfChart(resource: Field): boolean {
  const label = (key: string): string => textIn(resource, "metadata", "labels", key);
  return label("helm.sh/chart") !== "" || label("app.kubernetes.io/managed-by") === "Helm";
}

/** An entry from which a store's server takes a password. Without `key`, it can be any entry. */
interface ServerPassword {
  /** As `namespace/name`. */
  readonly secret: string;
  readonly key: string | undefined;
  readonly store: WorkloadObject;
}

/** Only the first container counts, because those beside it have the credentials of backups and monitoring. */
function serverPasswords(graph: ServiceGraph, configuration: PodConfiguration): ServerPassword[] {
  return [...graph.settings.keys()].filter(isDataStore).flatMap((store) => {
    const { namespace } = store.metadata;
    const holdsPassword = ({ kind, name, key = "", by, givenAs }: SourceReference): boolean => {
      if (kind !== "Secret" || OTHER_PURPOSE.test(`${name} ${key} ${givenAs}`)) return false;
      if (by === "variable") return PASSWORD.test(`${givenAs} ${key}`);
      if (by === "volume") return PASSWORD_VOLUME.test(givenAs) || PASSWORD.test(key);
      const entries = configuration.entriesOfSecret(namespace, name);
      return entries.length === 0 || entries.some((entry) => PASSWORD.test(entry.name));
    };
    return (configuration.sourceReferencesOf(store)[0]?.references ?? [])
      .filter(holdsPassword)
      .map(({ name, key }) => ({ secret: `${namespace}/${name}`, key, store }));
  });
}

/** One Secret often has all settings of an application, so reading all of it, or another of its entries, shows little. */
function servicesWithPassword(
  { name, key, givenAs }: SourceReference,
  passwords: readonly ServerPassword[],
  graph: ServiceGraph,
): Service[] {
  const isMeant = ({ store }: ServerPassword): boolean => {
    if (key === undefined) return isNamedFor(name, store);
    return isNamedFor(`${key} ${givenAs}`, store) || (PLAIN_ENTRY.test(key) && isNamedFor(name, store));
  };
  const sameEntry = key === undefined ? [] : passwords.filter((password) => password.key === key);
  const stores = (sameEntry.length > 0 ? sameEntry : passwords.filter(isMeant)).map(({ store }) => store);
  // A primary and its replicas have the same passwords.
  const services = [...Map.groupBy(stores, programOf).values()].flatMap((servers) =>
    unlessAmbiguous(mainServicesOf(servers, graph)),
  );
  // A whole Secret can have the passwords of a database and a cache, but one entry is for one of them.
  return key === undefined ? services : unlessAmbiguous(services);
}

/** What several stores share does not say which of them a workload uses. */
function unlessAmbiguous(services: readonly Service[]): Service[] {
  return new Set(services).size === 1 ? services.slice(0, 1) : [];
}
