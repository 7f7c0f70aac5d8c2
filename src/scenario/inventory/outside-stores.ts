/**
 * Lists the stores that workloads are configured with, but that the manifests do not show. They are assumed never to fail, so they
 * change no label. A reader must still see them first, because the main database often decides the real recovery.
 *
 * For example, `web` has POSTGRES_HOST=db.example.com. That gives an entry with the product PostgreSQL, until `spec.external`
 * describes the database. If `web` or a Service that it calls only reads its settings from a Secret that the input lacks, the entry is
 * about that Secret.
 */

import { categoryOf } from "../../base/inventory.ts";
import { parseSubject, withNamespace } from "../../base/metrics/subject.ts";
import { newOmission, type Omission } from "../../base/problem.ts";
import type { Service } from "../../kube/api/services.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Setting } from "../../kube/read/pod-configuration.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { storeAtAddress, storeNamedIn, storeOnPorts } from "../applications/store-products.ts";
import { addressesIn } from "../evidence/addresses.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import { knownRequestsOf, reachedFrom } from "../evidence/front-ends.ts";
import { type HiddenSource, hiddenSourcesOf } from "../evidence/hidden-settings.ts";
import { type OutsideAddress, outsideAddressesIn } from "../evidence/outside-addresses.ts";
import { workloadsNamedBy } from "../evidence/presumed-stores.ts";
import { isClient, isDataStore, mainServicesOf, programOf } from "../evidence/roles.ts";
import { nameOf, type ServiceGraph, withWorkerSettings } from "../evidence/service-graph.ts";
import { suspectedCalls } from "../evidence/suspected-calls.ts";
import { applicationDatabases, isSharedNamespace } from "../evidence/uncalled-stores.ts";
import type { ExternalInput } from "../schema/external.ts";
import { factsOfStore } from "./categories.ts";
import type { UnreadPart } from "./unread-part.ts";

type Store = Pick<Omission, "category" | "product">;

const REMEDY = "describe it in spec.external, and add the call to workload.calls";

/** `reported` are the other gaps. A store among them, such as an absent chart, is not named twice. */
export function hiddenStoresIn(input: CompiledInput, reported: readonly Omission[]): UnreadPart[] {
  const { configuration } = input;
  const graph = withWorkerSettings(input.graph, configuration);
  const described = (input.spec.external ?? []).map(serviceOfExternal);
  const addresses = outsideAddressesIn(graph, configuration).filter(({ from, setting, line }) =>
    servicesNamedBy(from, { ...setting, text: line }, input).every((service) => !described.includes(service)),
  );
  const clients = graph.running.filter(isClient);
  const sourcesOf = (client: WorkloadObject): HiddenSource[] =>
    hiddenSourcesOf(client, configuration).filter(mayNameDatabase);
  if (addresses.length === 0 && clients.every((client) => sourcesOf(client).length === 0)) return [];

  const { frontEnds } = knownRequestsOf(input);
  // Where users call nothing, each worker stands for itself.
  const chains =
    frontEnds.length > 0 ? frontEnds.map(({ reached }) => reached) : clients.map((client) => [client]);
  const byImportance = [...new Set([...chains.flat(), ...graph.running])];
  const mayBeKnown = (store: Store, from: WorkloadObject): boolean =>
    [...storesUsedBy(from, graph, input), ...missingStoresNear(from, reported)].some((other) =>
      mayBeSame(store, other),
    );
  const outside = addresses
    .toSorted((a, b) => byImportance.indexOf(a.from) - byImportance.indexOf(b.from))
    .map((address) => ({ ...address, part: partOfAddress(address, graph) }))
    .filter(({ from, line, part }) => hasDomain(line) || !mayBeKnown(part, from));
  const suspects = suspectsOfUnusedDatabases(input);
  const hasDatabase = (workload: WorkloadObject): boolean =>
    suspects.includes(workload) ||
    outside.some(({ from, part }) => from === workload && part.category === "database") ||
    mayBeKnown({ category: "database" }, workload);
  const unknownSettings = chains
    .filter((chain) => !chain.some(hasDatabase))
    .flatMap((chain) => partsOfSources(chain.filter(isClient), sourcesOf));
  const distinct = Map.groupBy([...outside.map(({ part }) => part), ...unknownSettings], (part) =>
    JSON.stringify([part.subject, part.product, part.category]),
  );
  return [...distinct.values()].flatMap((alike) => alike.slice(0, 1));
}

/**
 * An entry of `spec.external` whose Service no setting names stands for the addresses of one product. This also applies to the gaps
 * that a copy has from its original.
 */
export function withoutDescribedStores(gaps: readonly Omission[], input: CompiledInput): Omission[] {
  let assumed = gaps.filter(isOutsideStore);
  if (assumed.length === 0) return [...gaps];
  for (const external of (input.spec.external ?? []).filter((entry) => !isAddressed(entry, input))) {
    const named = storeOfExternal(external);
    const store: Store = named ?? { category: "database" };
    const described =
      assumed.find(({ product }) => product !== undefined && product === store.product) ??
      assumed.find((gap) => mayBeSame(gap, store)) ??
      (named === undefined ? assumed[0] : undefined);
    assumed = assumed.filter(
      ({ product, category }) => product !== described?.product || category !== described?.category,
    );
  }
  return gaps.filter((gap) => !isOutsideStore(gap) || assumed.includes(gap));
}

function isOutsideStore({ standing, holdsData }: Omission): boolean {
  return standing === "assumed" && holdsData === true;
}

function serviceOfExternal({ name, service = name }: ExternalInput): string {
  return withNamespace(service);
}

/** Returns undefined if nothing shows that the entry is a store. Every preset is a database. */
function storeOfExternal({ name, service = "", preset }: ExternalInput): Store | undefined {
  const named = storeNamedIn(`${name} ${service} ${preset ?? ""}`);
  return named === undefined && preset === undefined ? undefined : factsOfStore(named);
}

function isAddressed(external: ExternalInput, input: CompiledInput): boolean {
  return [...input.graph.settings].some(([from, settings]) =>
    settings.some((setting) => servicesNamedBy(from, setting, input).includes(serviceOfExternal(external))),
  );
}

function servicesNamedBy(from: WorkloadObject, setting: Setting, { graph }: CompiledInput): string[] {
  const addresses = addressesIn(setting, from.metadata.namespace, graph.lookUpFrom(from));
  return addresses.map(({ service }) => nameOf(service));
}

function partOfAddress({ from, setting, line }: OutsideAddress, graph: ServiceGraph): UnreadPart {
  const signs = storeAtAddress(line) ?? storeNamedIn(setting.name);
  const [store, title] = [factsOfStore(signs), signs?.title ?? "a store"];
  const candidate = hasDomain(line) ? undefined : candidateFor(store, from, graph);
  const facts = { subject: subjectOf(from), kind: from.kind, key: setting.name };
  const words =
    candidate === undefined
      ? { message: `it leads to ${title} outside the manifests`, remedy: REMEDY }
      : {
          message: `it leads to ${nameOf(candidate)}, or to ${title} outside the manifests`,
          remedy: "add the call to workload.calls, and describe a store outside the cluster in spec.external",
          candidate: subjectOf(candidate),
        };
  return { ...assumedPart({ ...facts, ...words }, setting.field, from), ...store };
}

/** Returns a simulated store to which an unknown address may lead: one in the client's namespace, or else a shared database. */
function candidateFor(store: Store, client: WorkloadObject, graph: ServiceGraph): Service | undefined {
  const fits = (server: WorkloadObject): boolean =>
    isDataStore(server) && mayBeSame(store, storeOfServer(server));
  const neighbours = graph.running.filter(({ metadata }) => metadata.namespace === client.metadata.namespace);
  return (
    mainServicesOf(neighbours.filter(fits), graph)[0] ??
    applicationDatabases(graph).find(
      (service) =>
        graph.backends.get(service)?.some(fits) && isSharedNamespace(service.metadata.namespace, graph),
    )
  );
}

/** A database that no entry Service is known to use is the likeliest one of its suspected callers, and the doubt already names it. */
function suspectsOfUnusedDatabases(input: CompiledInput): WorkloadObject[] {
  const used = new Set(knownRequestsOf(input).frontEnds.flatMap(({ reached }) => reached));
  const isUnusedDatabase = (server: WorkloadObject): boolean =>
    isDataStore(server) && storeOfServer(server).category === "database" && !used.has(server);
  return suspectedCalls(input)
    .filter(({ needed }) => input.graph.backends.get(needed)?.some(isUnusedDatabase))
    .map(({ from }) => from);
}

/** The password of a database shows that there is one. That of a broker does not, and neither does the DSN of an error tracker. */
function mayNameDatabase({ content, container, isOptional, givenAs, key = "" }: HiddenSource): boolean {
  if (container === "init" || isOptional) return false;
  if (content === "storeSetting") return storeNamedIn(`${givenAs} ${key}`)?.isGeneralPurpose === true;
  return content === "settings";
}

/** A source that is named after a database comes first, because a screen names only one. */
function partsOfSources(
  clients: readonly WorkloadObject[],
  sourcesOf: (client: WorkloadObject) => HiddenSource[],
): UnreadPart[] {
  const rankOf = ({ name }: HiddenSource): number => (storeNamedIn(name)?.isGeneralPurpose ? 0 : 1);
  return clients
    .flatMap((client) => sourcesOf(client).map((source) => ({ client, source })))
    .toSorted((a, b) => rankOf(a.source) - rankOf(b.source))
    .map(({ client, source: { kind, name, field } }) => {
      const facts = {
        subject: `${kind.toLowerCase()}/${client.metadata.namespace}/${name}`,
        kind,
        message: "its content is not in the input, and may name a database",
        remedy: "if it does, describe that in spec.external, and add the call to workload.calls",
      };
      return { ...assumedPart(facts, field, client), category: "settings" };
    });
}

function assumedPart(
  facts: Pick<Omission, "subject" | "kind" | "key" | "message" | "remedy" | "candidate">,
  field: Field,
  client: WorkloadObject,
): UnreadPart {
  const place = { file: field.file, line: field.line() };
  const omission = newOmission({
    ...facts,
    ...place,
    type: "feature",
    affectsVerdict: false,
    standing: "assumed",
  });
  return { ...omission, reaches: [subjectOf(client)] };
}

/** A host with a domain, or an IP address, is outside the cluster. Any other address may be that of a store in it. */
function hasDomain(line: string): boolean {
  const withoutCredentials = line.replace(/\/\/[^\s/]*@/, "//");
  return /\w\.[\w-]+\.\w/.test(withoutCredentials) && !/\.svc\b/.test(withoutCredentials);
}

/** Returns the simulated stores that the workload names or calls, directly or through others. */
function storesUsedBy(client: WorkloadObject, graph: ServiceGraph, input: CompiledInput): Store[] {
  const { model, spec } = input;
  const reached = reachedFrom(
    [client, ...workloadsNamedBy(client, graph)],
    knownRequestsOf(input).calls,
    graph,
  );
  const callers = reached.map(subjectOf);
  const called = new Set(
    (model.discovery?.calls ?? [])
      .filter(({ from }) => callers.includes(from))
      .map(({ namespace, service }) => `${namespace}/${service}`),
  );
  const externals = (spec.external ?? [])
    .filter((external) => called.has(serviceOfExternal(external)))
    .flatMap(
      (external) =>
        storeOfExternal(external) ?? (isAddressed(external, input) ? [] : factsOfStore(undefined)),
    );
  return [...reached.filter(isDataStore).map(storeOfServer), ...externals];
}

function storeOfServer(server: WorkloadObject): Store {
  const ports = server.template.spec.containers.flatMap(({ ports }) =>
    ports.map(({ containerPort }) => containerPort),
  );
  return factsOfStore(storeNamedIn(programOf(server)) ?? storeOnPorts(ports));
}

/** A chart can install its store in any namespace. */
function missingStoresNear(client: WorkloadObject, reported: readonly Omission[]): Store[] {
  return reported
    .filter(
      ({ holdsData, affectsVerdict, standing }) => holdsData && (affectsVerdict || standing !== undefined),
    )
    .filter(
      ({ type, subject }) =>
        type === "source" || parseSubject(subject).namespace === client.metadata.namespace,
    )
    .map((gap) => ({ ...gap, category: categoryOf(gap) }));
}

function mayBeSame(a: Store, b: Store): boolean {
  return a.product !== undefined && b.product !== undefined
    ? a.product === b.product
    : a.category === b.category;
}
