/** Takes the timers of the entry points from the manifests of external-dns and of the products that announce addresses. */
import { listText } from "../../base/words.ts";
import type { EntryPointModel } from "../../cluster/entry-points/rules/model.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Topology } from "../../topology/topology.ts";
import type { AddressKind, AddressLease } from "../balancers/announcer.ts";
import { ANNOUNCERS } from "../balancers/registry.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";
import { placeBelow } from "../shape.ts";
import { externalDnsNames, externalDnsTtls } from "./external-dns.ts";
import { manifestsOf, nameIn, selectorIn, textIn, timerUs } from "./manifests.ts";
import { type Timer, type TimerContext, warnOfOptimism, withTimer } from "./timers.ts";

/** A VRRP backup takes over after about this many missed advertisements. */
const MISSED_ADVERTS = 3;

export function withManifestTimers(
  chain: readonly EntryPointInput[],
  written: WrittenObjects,
  topology: Topology,
  { place, problems }: TimerContext,
): EntryPointInput[] {
  // The record of an AWS load balancer is an alias, which has no TTL of its own.
  const isAlias = chain.some(({ provider }) => provider === "aws");
  return chain.map((entryPoint, index) => {
    const context = { place: placeBelow(place, index), problems };
    const { kind, nodes } = entryPoint;
    if (kind === "dns" && !isAlias)
      return withTimer(entryPoint, "ttl", recordTtls(entryPoint.name, written), context);
    if (nodes === undefined || (kind !== "vrrp" && kind !== "bgp")) return entryPoint;
    checkAnnouncingNodes(kind, nodes, written, topology, context);
    if (kind === "vrrp") return withHolderTimers(entryPoint, addressLease(written), written, context);
    return ANNOUNCERS.reduce(
      (input, announcer) => announcer.withBgpTimers?.(input, written, context) ?? input,
      entryPoint,
    );
  });
}

/** Another node takes the address of a Service when the Lease of its holder has expired, or when its peers miss the holder. */
export function withHolderTimers(
  input: EntryPointInput,
  lease: AddressLease | undefined,
  written: WrittenObjects,
  context: TimerContext,
): EntryPointInput {
  if (lease === undefined) {
    if (input.advert !== undefined) return input;
    const adverts = ANNOUNCERS.flatMap((announcer) => announcer.advert?.(written) ?? []);
    return withTimer(input, "advert", adverts, context);
  }
  const advert = { us: Math.round(lease.durationUs / MISSED_ADVERTS), source: `a third of ${lease.source}` };
  return {
    ...(lease.ignoresEndpoints && input.check === undefined && { followsEndpoints: false }),
    ...withTimer(input, "advert", [advert], context),
  };
}

export function withLease(entry: EntryPointModel, written: WrittenObjects): EntryPointModel {
  if (entry.kind !== "vrrp" || entry.hosts.some(({ node }) => node < 0)) return entry;
  const lease = addressLease(written);
  return lease === undefined ? entry : { ...entry, renewDeadlineUs: lease.renewDeadlineUs };
}

/** Whether one of the entry points simulates this object of an announcer. */
export function isEntryPointObject(object: Field, kind: string, chain: readonly EntryPointInput[]): boolean {
  return ANNOUNCERS.flatMap((announcer) => announcer.simulatedBy?.(object, kind) ?? []).some((addressKind) =>
    chain.some((entryPoint) => entryPoint.kind === addressKind && entryPoint.nodes !== undefined),
  );
}

/** Finds the Lease that elects the node which holds the address of a Service. */
function addressLease(written: WrittenObjects): AddressLease | undefined {
  return ANNOUNCERS.values()
    .map((announcer) => announcer.lease?.(written))
    .find((lease) => lease !== undefined);
}

/** If records have the entry point's name, only those count. */
function recordTtls(name: string, { objects, rawManifests }: WrittenObjects): Timer[] {
  const annotated = objects.flatMap((object) => {
    const { annotations } = object.metadata;
    const ttls = externalDnsTtls(annotations);
    if (ttls.length === 0) return [];
    const hosts = object.kind === "Ingress" || object.kind === "HTTPRoute" ? object.rules : [];
    const names = [...externalDnsNames(annotations, "hostname"), ...hosts.map(({ host }) => host)];
    const source = `the external-dns annotation of ${object.kind} ${object.metadata.name}`;
    return ttls.map((ttl) => ({ names, us: timerUs(ttl), source }));
  });
  const listed = manifestsOf(rawManifests, "DNSEndpoint").flatMap((manifest) =>
    itemsOf(manifest.in("spec", "endpoints"))
      .filter((record) => ["A", "AAAA", "CNAME"].includes(textIn(record, "recordType")))
      .map((record) => ({
        names: [textIn(record, "dnsName")],
        us: timerUs(textIn(record, "recordTTL")),
        source: `the recordTTL of DNSEndpoint ${nameIn(manifest)}`,
      })),
  );
  const all = [...annotated, ...listed];
  const named = all.filter(({ names }) => names.includes(name) || names.includes(`${name}.`));
  return named.length > 0 ? named : all;
}

function checkAnnouncingNodes(
  kind: AddressKind,
  nodes: readonly string[],
  written: WrittenObjects,
  topology: Topology,
  context: TimerContext,
): void {
  const selections = ANNOUNCERS.flatMap((announcer) => announcer.nodeSelections?.(kind, written) ?? []);
  for (const { objectKind, selectorsByObject } of selections) {
    if (selectorsByObject.length === 0 || selectorsByObject.some((list) => list.length === 0)) continue;
    const tests = selectorsByObject.flat().map(selectorIn);
    const silent = topology.nodes
      .filter(({ name, labels }) => nodes.includes(name) && !tests.some((selects) => selects(labels)))
      .map(({ name }) => name);
    const message = `the nodeSelectors of the ${objectKind} exclude ${listText(silent)}, which can take over the address only in the simulation`;
    if (silent.length > 0) warnOfOptimism("nodes", message, context);
  }
}
