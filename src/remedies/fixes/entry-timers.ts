/** Remedies that make the entry points move users sooner. Each is a ladder, from the mildest value to the shortest usual one. */

import { durationText } from "../../base/units/duration-text.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { formatDuration, type Micros, SECOND } from "../../base/units/time.ts";
import { hasOnlyShortShifts } from "../../cluster/entry-points/dns-shifts.ts";
import type {
  CloudLoadBalancerModel,
  DnsEntryPointModel,
  EntryPointModel,
  HealthCheck,
} from "../../cluster/entry-points/rules/model.ts";
import type { Model } from "../../cluster/model/model.ts";
import { usesEntryFailover } from "../../cluster/model/network.ts";
import { mean } from "../../engine/variates.ts";
import type { CloudProvider } from "../../kube/api/cloud-providers.ts";
import { ENTRY_POINT_DEFAULTS, NETWORK_DEFAULTS } from "../../scenario/defaults.ts";
import { EXTERNAL_DNS_PREFIXES } from "../../scenario/evidence/external-dns.ts";
import { timerUs } from "../../scenario/evidence/manifests.ts";
import { durationUs, variateUs } from "../../scenario/scalars.ts";
import type { Edit } from "../manifests/edits.ts";
import { itemsAt, setMembers } from "../workloads/remedy.ts";
import { annotate, annotationsOf, cloudFront, statedEntry, writtenObjects } from "./entry-settings.ts";
import type { EditedFiles } from "./files.ts";
import { type Change, defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { TRAFFIC_EDITS } from "./products.ts";

type Check = Partial<Record<"every" | "timeout" | "failures", number>>;

interface Ttl {
  readonly us: Micros;
  readonly isInManifests: boolean;
  set(seconds: number): Edit[];
}

const TTL_SECONDS = [60, 30, 10] as const;
/** Route 53 gives an alias the TTL of its target (ResourceRecordSet in its API Reference), which is 60 s for a load balancer. */
const ALIAS_TTL = {
  seconds: 60,
  obstacle: "An alias record of an AWS load balancer has a fixed TTL of 60s.",
};
/** The `ttl` of a DNS record in Cloudflare's API. Enterprise zones allow 30 s. Azure DNS allows 1 s. */
const CLOUDFLARE_TTL = {
  seconds: 60,
  obstacle: "Cloudflare allows a TTL below 60s only in Enterprise zones.",
};
const FAILOVER_SECONDS = [60, 30, 20] as const;
/**
 * The times are in seconds. Route 53 and Azure Traffic Manager check every 30 s or 10 s. At 10 s, Traffic Manager allows a timeout
 * of 5 s to 9 s ("Traffic Manager endpoint monitoring"). A load balancer beside its backends can afford more.
 */
const CHECKS = {
  dns: [
    { every: 10, timeout: 9, failures: 3 },
    { every: 10, timeout: 5, failures: 2 },
  ],
  loadBalancer: [
    { every: 2, timeout: 2, failures: 3 },
    { every: 1, timeout: 1, failures: 2 },
  ],
} as const;
/** The checks of Cloud DNS have `sourceRegions`, with which the Compute Engine API allows no shorter interval. */
const CLOUD_DNS_EVERY_SECONDS = 30;
/**
 * AWS allows no interval below 5 s, no threshold below 2 and no timeout as long as the interval (CreateTargetGroup). Azure Load
 * Balancer allows no interval below 5 s (cloud-provider-azure), and Google no timeout above the interval (HealthCheck).
 */
const CLOUD_CHECKS: Readonly<Record<CloudProvider, Check>> = {
  aws: { every: 6, timeout: 5, failures: 2 },
  google: { every: 5, timeout: 5, failures: 2 },
  azure: { every: 5, timeout: 5, failures: 2 },
};
const CHECK_COST = "Faster checks also react to short glitches.";

export const FIXES = defineFixes({
  shorterTtl: {
    rank: RANK.timer,
    alternatives: eachOf(...TTL_SECONDS.map(shorterTtl), ...FAILOVER_SECONDS.map(shorterEntryFailover)),
  },
  /** Each entry point waits for those behind it, so the one that loses the requests is not the only one to blame. */
  fasterChecks: {
    rank: RANK.timer,
    alternatives: eachOf(...[0, 1, 2].flatMap((nth) => [0, 1].map((rung) => fasterChecks(nth, rung)))),
  },
});

function shorterEntryFailover(seconds: number): Proposal {
  const usIn = (files: EditedFiles): Micros =>
    mean(
      variateUs(files.edited().parsed.scenario.spec.network?.entryFailover ?? NETWORK_DEFAULTS.entryFailover),
    );
  return ({ files, model }) => {
    if (!usesEntryFailover(model.network) || usIn(files) <= seconds * SECOND) return undefined;
    if (itemsAt(files.field(["network", "entryPoints"]), []).some(({ kind }) => kind !== "ingress"))
      return undefined;
    return {
      summary: `entryFailover ${durationText(usIn(files.original))} -> ${durationText(seconds * SECOND)}`,
      topic: "entryFailover",
      edits: files.set(["network"], { entryFailover: `${seconds}s` }),
      caveats: [CHECK_COST],
      manualSteps: [
        `Shorten the health checks and the TTL in front of the cluster to ${durationText(seconds * SECOND)} together.`,
      ],
    };
  };
}

function shorterTtl(seconds: number): Proposal {
  return ({ files, model }) => {
    const dns = model.network.entryPoints?.find((entry) => entry.kind === "dns");
    if (dns === undefined || statedEntry(files, dns.name).stated.kind === undefined) return undefined;
    const isAlias = hasLoadBalancerOf("aws", model);
    const longer = ttlsOf(files, dns, isAlias).filter(({ us }) => us > seconds * SECOND);
    if (longer.length === 0) return undefined;
    const least = isAlias ? ALIAS_TTL : usesCloudflare(files) ? CLOUDFLARE_TTL : undefined;
    if (least !== undefined && seconds < least.seconds) return { obstacle: least.obstacle };
    const oldUs = Math.max(...ttlsOf(files.original, dns, isAlias).map(({ us }) => us));
    const ttl = durationText(seconds * SECOND);
    const isInManifests = longer.some((record) => record.isInManifests);
    // The provider is unknown here.
    const limit =
      seconds < CLOUDFLARE_TTL.seconds ? " Cloudflare needs 60s, or 30s in an Enterprise zone." : "";
    const step = isInManifests
      ? limit && `Check that your DNS provider accepts a TTL of ${ttl}.`
      : `Set the TTL of ${dns.name} to ${ttl} at your DNS provider.`;
    return {
      of: dns.name,
      summary: `ttl ${durationText(oldUs)} -> ${ttl}`,
      topic: "ttl",
      edits: [
        ...longer.flatMap(({ set }) => set(seconds)),
        ...(hasOnlyShortShifts(dns, model.actors)
          ? files.set(statedEntry(files, dns.name).path, { stepsIncludeTtl: false })
          : []),
      ],
      caveats: ["A shorter TTL means more DNS queries, and some clients ignore it."],
      manualSteps: step === "" ? [] : [step + limit],
    };
  };
}

/** The DNS name in front of a provider's load balancer is taken to be that provider's too. */
function hasLoadBalancerOf(provider: CloudProvider, { network }: Model): boolean {
  return (network.entryPoints ?? []).some(
    (entry) => entry.kind === "cloudLoadBalancer" && entry.provider === provider,
  );
}

/** An annotation or a flag of external-dns shows it. */
function usesCloudflare(files: EditedFiles): boolean {
  return writtenObjects(files).some((source) => {
    const containers = itemsAt(source.manifest, ["spec", "template", "spec", "containers"]);
    return (
      EXTERNAL_DNS_PREFIXES.some((prefix) => `${prefix}cloudflare-proxied` in annotationsOf(source)) ||
      containers.some(({ args }) => /--provider[= ]cloudflare\b/.test([args].flat().join(" ")))
    );
  });
}

/** Lists the TTLs of the records of external-dns, and that of the scenario unless it leaves the TTL to them. An alias has none. */
function ttlsOf(files: EditedFiles, { name, ttlUs }: DnsEntryPointModel, isAlias: boolean): Ttl[] {
  const ofManifests = (isAlias ? [] : writtenObjects(files)).flatMap((source) => {
    const records =
      source.manifest.kind === "DNSEndpoint" ? itemsAt(source.manifest, ["spec", "endpoints"]) : [];
    const fields = [
      ...EXTERNAL_DNS_PREFIXES.map((prefix) => ({
        path: ["metadata", "annotations"],
        key: `${prefix}ttl`,
        written: String,
      })),
      ...records.map((_, index) => ({
        path: ["spec", "endpoints", index],
        key: "recordTTL",
        written: Number,
      })),
    ];
    return fields.flatMap(({ path, key, written }) => {
      const us = timerUs(String(valueAt(source.manifest, [...path, key]) ?? ""));
      return us > 0
        ? {
            us,
            isInManifests: true,
            set: (seconds: number) => setMembers(source, path, { [key]: written(seconds) }),
          }
        : [];
    });
  });
  const { path, stated } = statedEntry(files, name);
  if (stated.ttl === undefined && ofManifests.length > 0) return ofManifests;
  const us = stated.ttl ? durationUs(stated.ttl) : Math.max(ttlUs, durationUs(ENTRY_POINT_DEFAULTS.ttl));
  return [
    { us, isInManifests: false, set: (seconds) => files.set(path, { ttl: `${seconds}s` }) },
    ...ofManifests,
  ];
}

/** The blamed entry point is the first. */
function fasterChecks(nth: number, rung: number): Proposal {
  return (situation) => {
    const { files, model, subject } = situation;
    const isBlamed = ({ name }: EntryPointModel): number => Number(subject === `entryPoint/${name}`);
    const entry = model.network.entryPoints?.toSorted((a, b) => isBlamed(b) - isBlamed(a))[nth];
    if (entry === undefined) return undefined;
    const { path, stated } = statedEntry(files, entry.name);
    if (stated.kind === undefined) return undefined;
    if (entry.kind === "bgp") return entry.bfd ? undefined : withBfd(files, entry.name);
    if (entry.kind === "cloudLoadBalancer") return fasterCloudChecks(situation, entry);
    if (entry.kind !== "dns" && entry.kind !== "loadBalancer") return undefined;
    const defaults = entry.kind === "dns" ? ENTRY_POINT_DEFAULTS.nameCheck : ENTRY_POINT_DEFAULTS.check;
    const checkIn = (one: EditedFiles): Check => {
      const {
        every = defaults.every,
        timeout,
        failures = defaults.failures,
      } = statedEntry(one, entry.name).stated.check ?? {};
      return {
        every: durationUs(every) / SECOND,
        failures,
        ...(timeout && { timeout: durationUs(timeout) / SECOND }),
      };
    };
    const isCloudDns = entry.kind === "dns" && hasLoadBalancerOf("google", model);
    const wanted = { ...CHECKS[entry.kind][rung], ...(isCloudDns && { every: CLOUD_DNS_EVERY_SECONDS }) };
    const edits = files.set([...path, "check"], asStated(below(checkIn(files), wanted)));
    const where = entry.kind === "dns" ? "at your DNS provider" : "in its configuration";
    return checkChange(entry.name, checkIn(files.original), wanted, edits, where);
  };
}

function fasterCloudChecks(situation: Situation, entry: CloudLoadBalancerModel): ReturnType<Proposal> {
  const { files } = situation;
  const front = cloudFront(situation, entry);
  if (front === undefined || entry.provider === undefined) return undefined;
  const { product, settings, sources } = front;
  if (product.checkAnnotations === undefined && product.checkFrom === undefined)
    return { obstacle: `The health checks of the ${product.label} have no settings.` };
  const { path, stated } = statedEntry(files, entry.name);
  const old = inSeconds(settings.check);
  const edits = Object.entries(below(old, CLOUD_CHECKS[entry.provider])).flatMap(([name, value]) => {
    const setting = name as keyof Check;
    const key = sources.length > 0 ? product.checkAnnotations?.[setting] : undefined;
    const isStated = key === undefined || stated.check?.[setting] !== undefined;
    return [
      ...(key === undefined ? [] : annotate(sources, key, String(value))),
      ...(isStated ? files.set([...path, "check"], asStated({ [setting]: value })) : []),
    ];
  });
  const isAnnotated = product.checkAnnotations !== undefined && sources.length > 0;
  const where = product.checkAnnotations
    ? "at your cloud provider"
    : "in a BackendConfig or a HealthCheckPolicy";
  return checkChange(entry.name, old, CLOUD_CHECKS[entry.provider], edits, isAnnotated ? undefined : where);
}

function withBfd(files: EditedFiles, name: string): Change | undefined {
  const { path, stated } = statedEntry(files, name);
  if (stated.bfd !== undefined) return undefined;
  const [onNodes] = stated.nodes ? TRAFFIC_EDITS.flatMap((product) => product.bfd?.(files, name) ?? []) : [];
  const requirements = TRAFFIC_EDITS.flatMap(({ bfdRequirement }) => bfdRequirement ?? []);
  const byHand = [`Enable BFD on the hosts of ${name} and on their routers.`, ...requirements].join(" ");
  return {
    of: name,
    summary: "bfd off -> on",
    edits: [...files.set(path, { bfd: {} }), ...(onNodes?.edits ?? [])],
    caveats: ["BFD also gives up a host after a short glitch."],
    manualSteps: [onNodes?.step ?? byHand],
  };
}

/** `where` names the place in which a person must set the check, unless the edits do that. */
function checkChange(
  of: string,
  old: Check,
  wanted: Check,
  edits: readonly Edit[],
  where: string | undefined,
): Change | undefined {
  if (edits.length === 0) return undefined;
  const [before, after] = [asStated(old), Object.entries(asStated(below(old, wanted)))];
  const summary = `check ${after.map(([key, value]) => `${key} ${before[key]} -> ${value}`).join(", ")}`;
  const values = after.map(([key, value]) => `${key} ${value}`).join(", ");
  const manualSteps = where === undefined ? [] : [`Set the health check of ${of} ${where} (${values}).`];
  return { of, summary, topic: "check", edits, caveats: [CHECK_COST], manualSteps };
}

/** Returns the wanted settings that are lower than the present ones. */
function below(present: Check, wanted: Check): Check {
  const lower = Object.entries(wanted).filter(
    ([key, value]) => value < (present[key as keyof Check] ?? value),
  );
  return Object.fromEntries(lower);
}

function inSeconds({ everyUs, timeoutUs, failures }: HealthCheck): Check {
  return { every: everyUs / SECOND, timeout: timeoutUs / SECOND, failures };
}

function asStated(check: Check): Record<string, string | number> {
  return Object.fromEntries(
    Object.entries(check).map(([key, value]) => [
      key,
      key === "failures" ? value : formatDuration(value * SECOND),
    ]),
  );
}
