/**
 * Lists the stores that workloads are configured with, but that the manifests do not show. They are assumed never to fail, so they
 * change no label. A reader must still see them first, because the main database often decides the real recovery.
 *
 * For example, `web` has POSTGRES_HOST=db.example.com. That gives an entry with the product PostgreSQL, until `spec.external`
 * describes the database. If `web` only imports a Secret that the input lacks, the entry is about that Secret.
 */

import { categoryOf } from "../../base/inventory.ts";
import { parseSubject, withNamespace } from "../../base/metrics/subject.ts";
import { newOmission, type Omission } from "../../base/problem.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Setting } from "../../kube/read/pod-configuration.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { storeAtAddress, storeNamedIn, storeOnPorts } from "../applications/store-products.ts";
import { addressesIn } from "../evidence/addresses.ts";
import type { CompiledInput } from "../evidence/compiled-input.ts";
import { type OutsideAddress, outsideAddressesIn } from "../evidence/outside-addresses.ts";
import { isApplication, isDataStore, programOf } from "../evidence/roles.ts";
import { nameOf } from "../evidence/service-graph.ts";
import { suspectedCalls } from "../evidence/suspected-calls.ts";
import { serviceRolesOf } from "../importance/service-roles.ts";
import type { ExternalInput } from "../schema/external.ts";
import { factsOfStore } from "./categories.ts";
import type { UnreadPart } from "./unread-part.ts";

type Store = Pick<Omission, "category" | "product">;

const REMEDY = "describe it in spec.external, and add the call to workload.calls";

/** `reported` are the other gaps. A store among them, such as an absent chart, is not named twice. */
export function hiddenStoresIn(input: CompiledInput, reported: readonly Omission[]): UnreadPart[] {
  const { graph, configuration } = input;
  const described = (input.spec.external ?? []).map(serviceOfExternal);
  const addresses = outsideAddressesIn(graph).filter(({ from, setting, line }) =>
    servicesNamedBy(from, { ...setting, text: line }, input).every((service) => !described.includes(service)),
  );
  const importers = [...graph.settings.keys()].filter(
    (workload) =>
      isApplication(workload) &&
      !isDataStore(workload) &&
      configuration.missingImportsOf(workload).length > 0,
  );
  if (addresses.length === 0 && importers.length === 0) return [];
  const frontEnds = frontEndsOf(input);
  const rankOf = ({ from }: OutsideAddress): number =>
    frontEnds.includes(from) ? frontEnds.indexOf(from) : frontEnds.length;
  const mayBeKnown = (store: Store, from: WorkloadObject): boolean =>
    [...storesNear(from, input), ...missingStoresNear(from, reported)].some((other) =>
      mayBeSame(store, other),
    );
  const outside = addresses
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .map((address) => ({ ...address, part: partOfAddress(address) }))
    .filter(({ from, line, part }) => hasDomain(line) || !mayBeKnown(part, from));
  const lacksDatabase = (workload: WorkloadObject): boolean =>
    !outside.some(({ from, part }) => from === workload && part.category === "database") &&
    !mayBeKnown({ category: "database" }, workload);
  const unknownSettings = frontEnds
    .filter((workload) => importers.includes(workload) && lacksDatabase(workload))
    .flatMap((workload) => partsOfImports(workload, input));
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

function partOfAddress({ from, setting, line }: OutsideAddress): UnreadPart {
  const store = storeAtAddress(line) ?? storeNamedIn(setting.name);
  const message = `it leads to ${store?.title ?? "a store"} outside the manifests`;
  const facts = { subject: subjectOf(from), kind: from.kind, key: setting.name, message, remedy: REMEDY };
  return { ...assumedPart(facts, setting.field, from), ...factsOfStore(store) };
}

function partsOfImports(workload: WorkloadObject, { configuration }: CompiledInput): UnreadPart[] {
  const { namespace } = workload.metadata;
  return configuration.missingImportsOf(workload).map(({ kind, name, field }) => {
    const facts = {
      subject: `${kind.toLowerCase()}/${namespace}/${name}`,
      kind,
      message: "its content is not in the input, and may name a database",
      remedy: "if it does, describe that in spec.external, and add the call to workload.calls",
    };
    return { ...assumedPart(facts, field, workload), category: "settings" };
  });
}

function assumedPart(
  facts: Pick<Omission, "subject" | "kind" | "key" | "message" | "remedy">,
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

/** Returns the workloads behind the Services that users call, the most important first. */
function frontEndsOf(input: CompiledInput): WorkloadObject[] {
  const backends = new Map(Array.from(input.graph.backends, ([service, pods]) => [subjectOf(service), pods]));
  return [...new Set(serviceRolesOf(input).entry.flatMap((service) => backends.get(service) ?? []))];
}

/** A host with a domain, or an IP address, is outside the cluster. Any other address may be that of a store in it. */
function hasDomain(line: string): boolean {
  const withoutCredentials = line.replace(/\/\/[^\s/]*@/, "//");
  return /\w\.[\w-]+\.\w/.test(withoutCredentials) && !/\.svc\b/.test(withoutCredentials);
}

/** Returns the simulated stores that the workload calls, directly or through others, is suspected to call, or has in its namespace. */
function storesNear(client: WorkloadObject, input: CompiledInput): Store[] {
  const { graph, model, spec } = input;
  const backends = new Map(Array.from(graph.backends, ([service, pods]) => [nameOf(service), pods]));
  const calls = [
    ...(model.discovery?.calls ?? []).map(({ from, namespace, service }) => ({
      from,
      to: `${namespace}/${service}`,
    })),
    ...suspectedCalls(input).map(({ from, needed }) => ({ from: subjectOf(from), to: nameOf(needed) })),
  ];
  const reached = new Set([client]);
  const called = new Set<string>();
  // The loop also visits the workloads that it adds.
  for (const workload of reached)
    for (const { to } of calls.filter(({ from }) => from === subjectOf(workload))) {
      called.add(to);
      for (const callee of backends.get(to) ?? []) reached.add(callee);
    }
  const servers = graph.running.filter(
    (workload) =>
      isDataStore(workload) &&
      (reached.has(workload) || workload.metadata.namespace === client.metadata.namespace),
  );
  const externals = (spec.external ?? [])
    .filter((external) => called.has(serviceOfExternal(external)))
    .flatMap(
      (external) =>
        storeOfExternal(external) ?? (isAddressed(external, input) ? [] : factsOfStore(undefined)),
    );
  return [...servers.map(storeOfServer), ...externals];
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
    .filter(({ holdsData }) => holdsData)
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
