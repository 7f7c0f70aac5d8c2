/**
 * Takes the timers that a scenario leaves open from the manifests of external-dns, MetalLB and kube-vip. The scenario
 * has precedence, but gets a warning where it is more optimistic than its manifests.
 */

import { durationText } from "../../base/units/duration-text.ts";
import { formatDuration, MILLISECOND, type Micros, SECOND } from "../../base/units/time.ts";
import { listText } from "../../base/words.ts";
import { groupOf } from "../../kube/read/api-groups.ts";
import { itemsOf } from "../../kube/read/api-rules/rule.ts";
import type { Field } from "../../kube/read/field.ts";
import type { Topology } from "../../topology/topology.ts";
import { addAssumption, KEY } from "../assumptions.ts";
import type { ObjectContext, WrittenObjects } from "../compile/objects.ts";
import { ENTRY_POINT_DEFAULTS } from "../defaults.ts";
import { durationUs } from "../scalars.ts";
import type { EntryPointInput } from "../schema/entry-points.ts";
import { addProblem, placeBelow } from "../shape.ts";
import type { AddressLease } from "./announcement.ts";
import { externalDnsNames, externalDnsTtls } from "./external-dns.ts";
import { addressLease } from "./leases.ts";
import { manifestsOf, nameIn, selectorIn, textIn, timerUs } from "./manifests.ts";

/** `place` is the location of the mapping that has the timer. */
export type TimerContext = Pick<ObjectContext, "place" | "problems">;

export interface Timer {
  readonly us: Micros;
  /** The setting and its object. */
  readonly source: string;
}

/** The defaults of a BFDProfile. */
const BFD = { intervalMs: 300, multiplier: 3 };
/** A VRRP backup takes over after about this many missed advertisements. */
const MISSED_ADVERTS = 3;
/** MetalLB's documentation of layer 2 mode expects a failover within 10s. Three of these intervals take about that long. */
const METALLB_ADVERT = { us: 3 * SECOND, source: "MetalLB's failover within about 10s" };

const SIMULATED_KINDS: Partial<Record<EntryPointInput["kind"], readonly string[]>> = {
  bgp: ["IPAddressPool", "BGPPeer", "BFDProfile", "BGPAdvertisement", "Community"],
  vrrp: ["IPAddressPool", "L2Advertisement", "CiliumLoadBalancerIPPool", "CiliumL2AnnouncementPolicy"],
};

export function isMetalLbObject(object: Field, kind: string): boolean {
  return (
    groupOf(object.at("apiVersion").value) === "metallb.io" &&
    Object.values(SIMULATED_KINDS).some((kinds) => kinds.includes(kind))
  );
}

/** Whether one of the entry points simulates this object of MetalLB or Cilium. */
export function isEntryPointObject(object: Field, kind: string, chain: readonly EntryPointInput[]): boolean {
  // Without either field, such a policy announces nothing.
  const announces = (key: string): boolean => object.in("spec", key).value === true;
  if (kind === "CiliumL2AnnouncementPolicy" && !["loadBalancerIPs", "externalIPs"].some(announces))
    return false;
  return (
    groupOf(object.at("apiVersion").value) === (kind.startsWith("Cilium") ? "cilium.io" : "metallb.io") &&
    chain.some((one) => one.nodes !== undefined && SIMULATED_KINDS[one.kind]?.includes(kind))
  );
}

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
    if (entryPoint.kind === "dns" && !isAlias)
      return withTimer(entryPoint, "ttl", recordTtls(entryPoint.name, written), context);
    if (entryPoint.nodes === undefined || SIMULATED_KINDS[entryPoint.kind] === undefined) return entryPoint;
    checkSpeakers(entryPoint, written, topology, context);
    return entryPoint.kind === "bgp"
      ? withPeerTimers(entryPoint, written, context)
      : withHolderTimers(entryPoint, addressLease(written), written, context);
  });
}

/** The longest of the timers applies. */
export function withTimer<Key extends string, Input extends { [_ in Key]?: string | undefined }>(
  input: Input,
  key: Key,
  timers: readonly Timer[],
  context: TimerContext,
): Input {
  const [timer] = timers.filter(({ us }) => us > 0).sort((a, b) => b.us - a.us);
  if (timer === undefined) return input;
  const [stated, length] = [input[key], durationText(timer.us)];
  if (stated === undefined) {
    addAssumption(context.place, [key], `${key} is ${length}, from ${timer.source}`, context.problems, KEY);
    return { ...input, [key]: formatDuration(timer.us) };
  }
  if (durationUs(stated) < timer.us)
    warnOfOptimism(key, `${key} is simulated as ${stated}, but ${timer.source} makes it ${length}`, context);
  return input;
}

export function warnOfOptimism(key: string, message: string, { place, problems }: TimerContext): void {
  addProblem(place, [key], { message, warning: "optimisticSetting" }, problems);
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

export function withPeerTimers(
  input: EntryPointInput,
  { rawManifests }: WrittenObjects,
  context: TimerContext,
): EntryPointInput {
  const peers = manifestsOf(rawManifests, "BGPPeer");
  const slow = peers.filter((peer) => textIn(peer, "spec", "bfdProfile") === "");
  if (slow.length > 0) {
    const message = `BFD is simulated, but BGPPeer ${listText(slow.map(nameIn))} has no bfdProfile, so a lost node gets traffic until the hold time ends`;
    if (input.bfd !== undefined) warnOfOptimism("bfd", message, context);
    const holds = slow.map((peer) => ({
      us: timerUs(textIn(peer, "spec", "holdTime")),
      source: `the holdTime of BGPPeer ${nameIn(peer)}`,
    }));
    return withTimer(input, "hold", holds, context);
  }
  const { multiplier = ENTRY_POINT_DEFAULTS.bfdMultiplier } = input.bfd ?? {};
  const intervals = manifestsOf(rawManifests, "BFDProfile")
    .filter((profile) => peers.some((peer) => textIn(peer, "spec", "bfdProfile") === nameIn(profile)))
    .map((profile) => {
      // The router waits for the speaker's multiplier times its transmit interval (RFC 5880, section 6.8.4).
      const intervalMs = Number(textIn(profile, "spec", "transmitInterval")) || BFD.intervalMs;
      const count = Number(textIn(profile, "spec", "detectMultiplier")) || BFD.multiplier;
      const us = Math.round((intervalMs * count) / multiplier) * MILLISECOND;
      return { us, source: `BFDProfile ${nameIn(profile)}` };
    });
  const below = { ...context, place: placeBelow(context.place, "bfd") };
  return intervals.length === 0
    ? input
    : { ...input, bfd: withTimer(input.bfd ?? {}, "interval", intervals, below) };
}

function checkSpeakers(
  { kind, nodes = [] }: EntryPointInput,
  { rawManifests }: WrittenObjects,
  topology: Topology,
  context: TimerContext,
): void {
  for (const owner of kind === "bgp"
    ? (["BGPPeer", "BGPAdvertisement"] as const)
    : (["L2Advertisement", "CiliumL2AnnouncementPolicy"] as const)) {
    const lists = manifestsOf(rawManifests, owner).map((one) =>
      owner === "CiliumL2AnnouncementPolicy"
        ? [one.in("spec", "nodeSelector")]
        : itemsOf(one.in("spec", "nodeSelectors")),
    );
    if (lists.length === 0 || lists.some((list) => list.length === 0)) continue;
    const tests = lists.flat().map(selectorIn);
    const silent = topology.nodes
      .filter(({ name, labels }) => nodes.includes(name) && !tests.some((selects) => selects(labels)))
      .map(({ name }) => name);
    const message = `the nodeSelectors of the ${owner} exclude ${listText(silent)}, which can take over the address only in the simulation`;
    if (silent.length > 0) warnOfOptimism("nodes", message, context);
  }
}

/** Another node takes the address of a Service when the Lease of its holder has expired, or when MetalLB misses that node. */
export function withHolderTimers(
  input: EntryPointInput,
  lease: AddressLease | undefined,
  { rawManifests }: WrittenObjects,
  context: TimerContext,
): EntryPointInput {
  if (lease === undefined) {
    const isOpen = input.advert === undefined && manifestsOf(rawManifests, "L2Advertisement").length > 0;
    return isOpen ? withTimer(input, "advert", [METALLB_ADVERT], context) : input;
  }
  const advert = { us: Math.round(lease.durationUs / MISSED_ADVERTS), source: `a third of ${lease.source}` };
  return {
    ...(lease.ignoresEndpoints && input.check === undefined && { followsEndpoints: false }),
    ...withTimer(input, "advert", [advert], context),
  };
}
