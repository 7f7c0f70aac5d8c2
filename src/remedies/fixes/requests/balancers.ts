/** Changes to the load balancers and DNS names in front of the cluster. Most are made on devices that no manifest describes. */

import { qualifiedName } from "../../../base/metrics/subject.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { SECOND } from "../../../base/units/time.ts";
import { listText } from "../../../base/words.ts";
import type { EntryPointModel } from "../../../cluster/entry-points/rules/model.ts";
import type { Mapping } from "../../../kube/read/operators/manifest.ts";
import { ENTRY_POINT_DEFAULTS } from "../../../scenario/defaults.ts";
import { durationUs, ratePerSecond } from "../../../scenario/scalars.ts";
import { itemsAt } from "../../workloads/remedy.ts";
import { cloudFront, statedEntry } from "../entry-settings.ts";
import { type Change, defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { TRAFFIC_EDITS } from "../products.ts";
import { sparedCentres } from "../store.ts";

const ENTRY_POINTS = ["network", "entryPoints"];
const UNPRICED = "The price leaves out these hosts.";
const GLITCHES = "A short glitch then moves the address too.";
const BROKEN_BACKEND = "A broken backend then gets more requests.";
const CAPACITY_FACTORS = [1.5, 2, 4] as const;
const EJECTION_SECONDS = [10, 2] as const;
/** The default of Envoy's outlier detection. */
const EJECTION_FAILURES = 5;

const HEALTH_CHECKS = eachOf(
  ofBlamedEntry((entry, situation) => {
    const { files, model } = situation;
    const { path, stated } = statedEntry(files, entry.name);
    const { every, failures } = ENTRY_POINT_DEFAULTS.check;
    const assumes = `it drops a node after ${failures} failed checks, ${every} apart`;
    const [replacement] = TRAFFIC_EDITS.flatMap((product) => product.activeChecks?.(stated) ?? []);
    if (replacement !== undefined)
      return {
        summary: replacement.summary,
        edits: files.set(path, { kind: "loadBalancer", ejection: undefined, connectTimeout: undefined }),
        assumes,
        caveats: replacement.caveats,
      };
    if (stated.kind !== "nodePort" || entry.kind !== "nodePort") return undefined;
    const centres = model.topology.centres.filter(
      ({ id }) => entry.centres.includes(id) && model.topology.nodes.some(({ centre }) => centre === id),
    );
    const names = centres.map(({ name }) => name);
    // One centre gets a pair of hosts, so that the loss of one is survived.
    const hosts = names.length === 1 ? [...names, ...names] : names;
    const isInOneCluster = new Set(centres.map(({ cluster }) => cluster)).size === 1;
    const balancer = {
      name: entry.name,
      kind: "loadBalancer",
      in: hosts,
      ...(isInOneCluster && { to: names }),
    };
    const entries = itemsAt(files.field(ENTRY_POINTS), []);
    const index = entries.findIndex(({ name }) => name === entry.name);
    // A virtual IP moves only within one network.
    const isInOneSite = isInOneCluster && new Set(centres.map(({ site }) => site)).size === 1;
    const address = {
      name: `${entry.name}-address`,
      ...(isInOneSite ? { kind: "vrrp", in: hosts } : { kind: "dns", in: names }),
    };
    const added: Mapping[] = index === 0 ? [address, balancer] : [balancer];
    const behind =
      index > 0 ? "" : `, behind ${isInOneSite ? "a virtual IP" : "a DNS name with health checks"}`;
    return {
      summary: `a load balancer with health checks in ${listText(names)}${behind}`,
      edits: files.set(["network"], { entryPoints: entries.toSpliced(index, 1, ...added) }),
      assumes:
        index === 0 && isInOneSite && names.length > 1
          ? `${assumes}, and its hosts share a network`
          : assumes,
      caveats: [UNPRICED, "The clients must use the new address."],
    };
  }),
);

const ENTRY_CAPACITY = eachOf(
  ...CAPACITY_FACTORS.map((factor) =>
    ofBlamedEntry(({ name }, { files }) => {
      const rateIn = (version: typeof files) =>
        ratePerSecond(statedEntry(version, name).stated.hostCapacity ?? "0/s");
      const rate = Math.ceil(factor * rateIn(files.original));
      if (rate <= rateIn(files)) return undefined;
      return {
        summary: "larger hosts",
        topic: "hostCapacity",
        edits: files.set(statedEntry(files, name).path, { hostCapacity: `${rate}/s` }),
        assumes: `a host forwards ${rate} requests per second`,
        caveats: [UNPRICED],
      };
    }),
  ),
);

/** The timers of BGP without BFD, and those of health checks, are in ../entry-timers.ts. */
const FASTER_TAKEOVER = eachOf(
  ofBlamedEntry((entry, { files }) => {
    const { path } = statedEntry(files, entry.name);
    const { advert, bfdInterval } = ENTRY_POINT_DEFAULTS;
    if (entry.kind === "vrrp" && entry.advertUs > durationUs(advert))
      return {
        summary: `advert ${durationText(entry.advertUs)} -> ${advert}`,
        edits: files.set(path, { advert }),
        assumes: "another host takes over after three missed advertisements, or after a Lease of that length",
        caveats: [GLITCHES],
      };
    if (entry.kind !== "bgp" || entry.bfd === undefined || entry.bfd.intervalUs <= durationUs(bfdInterval))
      return undefined;
    return {
      summary: `bfd.interval ${durationText(entry.bfd.intervalUs)} -> ${bfdInterval}`,
      edits: files.set([...path, "bfd"], { interval: bfdInterval }),
      caveats: [GLITCHES],
    };
  }),
);

const DNS_FALLBACK = eachOf(
  ofEntryOfKind("dns", (entry, situation) => {
    const { files, model } = situation;
    const { path, stated } = statedEntry(files, entry.name);
    const fallback = sparedCentres(situation).find(
      ({ id }) => entry.centres.includes(id) && model.topology.nodes.some(({ centre }) => centre === id),
    )?.name;
    if (fallback === undefined || typeof stated.whenAllUnhealthy === "object") return undefined;
    return {
      summary: `whenAllUnhealthy: a fallback to ${fallback}`,
      edits: files.set(path, { whenAllUnhealthy: { fallback } }),
      caveats: [`While all checks fail, users go to ${fallback} even if it is down.`],
      questions: [{ text: "Does your DNS provider offer a fallback, as Cloudflare does?" }],
    };
  }),
);

/** The subject is the Service whose users the present check does not move. */
const OTHER_SERVICE_CHECK = eachOf(
  ofEntryOfKind("dns", ({ name, checkedService }, { files, subject }) => {
    const service = qualifiedName(subject);
    if (checkedService === undefined || checkedService === service) return undefined;
    return {
      summary: `check.service ${checkedService} -> ${service}`,
      edits: files.set([...statedEntry(files, name).path, "check"], { service }),
      assumes: `the health endpoint of ${service} makes the same calls as its requests`,
      caveats: [`A failure of ${checkedService} alone then moves no users.`],
    };
  }),
);

const SOONER_HEALTHY = eachOf(
  ofEntryOfKind("dns", ({ name, check }, { files }) =>
    check.successes > 1
      ? {
          summary: `check successes ${check.successes} -> 1`,
          edits: files.set([...statedEntry(files, name).path, "check"], { successes: 1 }),
          caveats: ["Users then return to a location that has passed only one check."],
          questions: [{ text: "Does your DNS provider have a threshold of its own for successes?" }],
        }
      : undefined,
  ),
);

/** The subject is the Service whose pods were ejected, by a mesh or by an entry point. */
const MILDER_EJECTION = eachOf(
  ...EJECTION_SECONDS.map(shorterMeshEjection),
  ...EJECTION_SECONDS.map((seconds) =>
    ofEjection((ejection) =>
      durationUs(String(ejection.for ?? ENTRY_POINT_DEFAULTS.failTimeout)) > seconds * SECOND
        ? { topic: "ejection.for", summary: `ejection for ${seconds}s`, members: { for: `${seconds}s` } }
        : undefined,
    ),
  ),
  ofEjection((ejection) =>
    Number(ejection.failures ?? ENTRY_POINT_DEFAULTS.failures) < EJECTION_FAILURES
      ? {
          topic: "ejection.failures",
          summary: `ejection after ${EJECTION_FAILURES} errors`,
          members: { failures: EJECTION_FAILURES },
        }
      : undefined,
  ),
);

const READINESS_GATE = eachOf(
  ofEntryOfKind("cloudLoadBalancer", (entry, situation) => {
    const settings = cloudFront(situation, entry)?.settings;
    if (settings?.targets !== "pods" || settings.isGated) return undefined;
    const { files } = situation;
    return {
      summary: "a readiness gate for its pods",
      edits: files.set(statedEntry(files, entry.name).path, { readinessGate: true }),
      assumes: "the load balancer's controller adds the gate to every new pod",
      caveats: ["Rollouts take longer, and wait while the provider registers no targets."],
    };
  }),
);

export const FIXES = defineFixes({
  healthChecks: { rank: RANK.setting, alternatives: HEALTH_CHECKS },
  entryCapacity: { rank: RANK.costly, alternatives: ENTRY_CAPACITY },
  fasterTakeover: { rank: RANK.timer, alternatives: FASTER_TAKEOVER },
  dnsFallback: { rank: RANK.setting, alternatives: DNS_FALLBACK },
  otherServiceCheck: { rank: RANK.setting, alternatives: OTHER_SERVICE_CHECK },
  soonerHealthy: { rank: RANK.timer, alternatives: SOONER_HEALTHY },
  milderEjection: { rank: RANK.setting, alternatives: MILDER_EJECTION },
  readinessGate: { rank: RANK.setting, alternatives: READINESS_GATE },
});

function shorterMeshEjection(seconds: number): Proposal {
  return ({ files, subject }) => {
    const [change] = TRAFFIC_EDITS.flatMap(
      (product) => product.ejectionTime?.(files, subject, seconds) ?? [],
    );
    return change && { ...change, caveats: [BROKEN_BACKEND] };
  };
}

type EntryChange<Entry> = (entry: Entry, situation: Situation) => Change | undefined;

function ofBlamedEntry(changeFor: EntryChange<EntryPointModel>): Proposal {
  return (situation) => {
    const entries = situation.model.network.entryPoints;
    const entry = entries?.find(({ name }) => situation.subject === `entryPoint/${name}`);
    return entry && byHand(entry, changeFor, situation);
  };
}

function ofEntryOfKind<Kind extends EntryPointModel["kind"]>(
  kind: Kind,
  changeFor: EntryChange<EntryPointModel & { readonly kind: Kind }>,
): Proposal {
  return (situation) => {
    const entry = situation.model.network.entryPoints?.find(
      (candidate): candidate is EntryPointModel & { readonly kind: Kind } => candidate.kind === kind,
    );
    return entry && byHand(entry, changeFor, situation);
  };
}

function ofEjection(
  settingFor: (ejection: Mapping) => { topic: string; summary: string; members: Mapping } | undefined,
): Proposal {
  return (situation) => {
    const entry = situation.model.network.entryPoints?.findLast((candidate) => "passive" in candidate);
    if (entry === undefined) return undefined;
    const { path, stated } = statedEntry(situation.files, entry.name);
    const setting = settingFor(stated.ejection ?? {});
    if (setting === undefined) return undefined;
    const { members, ...words } = setting;
    const edits = situation.files.set([...path, "ejection"], members);
    return byHand(entry, () => ({ ...words, edits, caveats: [BROKEN_BACKEND] }), situation);
  };
}

/** An entry point that only the manifests show has no fields in the scenario. */
function byHand<Entry extends EntryPointModel>(
  entry: Entry,
  changeFor: EntryChange<Entry>,
  situation: Situation,
): Change | undefined {
  if (statedEntry(situation.files, entry.name).stated.kind === undefined) return undefined;
  const change = changeFor(entry, situation);
  return change && { of: entry.name, isWorkByHand: true, ...change };
}
