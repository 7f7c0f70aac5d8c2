/** Fixes for the entries of `spec.external` and `spec.storage`, whose members no manifest shows. */
import { parseSubject, withNamespace } from "../../base/metrics/subject.ts";
import { durationText } from "../../base/units/duration-text.ts";
import { valueAt } from "../../base/units/plain-data.ts";
import { nameText } from "../../base/words.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import { APPLICATION_DEFAULTS } from "../../scenario/defaults.ts";
import { EXTERNAL_PRESETS, offersStandby, standbyLimit } from "../../scenario/external/presets.ts";
import { durationUs } from "../../scenario/scalars.ts";
import type { ExternalInput } from "../../scenario/schema/external.ts";
import { type Change, defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { changeTo, sparedCentres } from "./store.ts";

/** The smallest maxLifetime that HikariCP allows, according to its README. */
const LIFETIME_MIN = "30s";
/** The TTL of the addresses of RDS. A preset's own TTL replaces it, because only the provider can change that. */
const DNS_TTL_MIN = "5s";

/** An entry as it is written, with its path. One of `spec.storage` has only some of these fields. */
export type PlacedEntry = Partial<ExternalInput> & { readonly path: YamlPath };

/** A runbook must still promote it. */
const STANDBY = eachOf(
  ofEntry(({ path, centres = [], standby, price, preset = "" }, situation) => {
    const spared = sparedCentres(situation);
    const home = situation.model.topology.centres.find(({ name }) => name === centres[0]);
    if (standby || home === undefined || spared.some(({ name }) => centres.includes(name))) return undefined;
    const product = EXTERNAL_PRESETS[preset];
    const centre = spared.find(({ site }) => !product || offersStandby(product, home.site, site))?.name;
    if (centre === undefined)
      return product && spared.length > 0
        ? {
            obstacle: `No standby of ${nameText(situation.subject)} survives, because ${standbyLimit(preset, product)}.`,
          }
        : undefined;
    const { lag } = APPLICATION_DEFAULTS;
    const members = {
      standby: { centres: [centre], lag },
      ...pricedFor(price, centres.length, centres.length + 1),
    };
    const change = changeTo(
      situation.subject,
      `a standby in ${centre}`,
      situation.files.set(path, members),
      `The standby is one more instance${price ? "" : ", which is not priced"}. Its promotion loses the last writes.`,
    );
    return change && { ...change, assumes: `the standby lags by ${lag}` };
  }),
);

const DNS_TTL = eachOf(
  ofEntry(({ path, dnsTtl, preset = "" }, { files, subject }) => {
    const product = EXTERNAL_PRESETS[preset];
    const ttl = product?.dnsTtl ?? DNS_TTL_MIN;
    if (dnsTtl === undefined || durationUs(dnsTtl) <= durationUs(ttl)) return undefined;
    const change = changeTo(
      subject,
      `dnsTtl ${durationText(durationUs(dnsTtl))} -> ${ttl}`,
      files.set(path, { dnsTtl: ttl }),
      "Callers look the address up more often.",
    );
    const name = nameText(subject);
    const manualSteps = [
      ...(product?.dnsTtl ? [] : [`Set the TTL of the DNS record of ${name} to ${ttl}.`]),
      `Limit the DNS caches of the callers of ${name} to ${ttl}, as with a JVM's networkaddress.cache.ttl.`,
    ];
    return change && { ...change, manualSteps };
  }),
);

const CONNECTION_LIFETIME = eachOf(
  ofEntry(({ name = "", service = name }, { files, subject }) => {
    const longer = Object.entries({ calls: "to", traffic: "service" }).flatMap(([list, key]) =>
      [files.field(["workload", list]) ?? []].flat().flatMap((caller, index) => {
        const old = valueAt(caller, ["connectionLifetime"]);
        const isOwn = withNamespace(String(valueAt(caller, [key]))) === withNamespace(service);
        return isOwn && typeof old === "string" && durationUs(old) > durationUs(LIFETIME_MIN)
          ? { path: ["workload", list, index], us: durationUs(old) }
          : [];
      }),
    );
    if (longer.length === 0) return undefined;
    const change = changeTo(
      subject,
      `connectionLifetime ${durationText(Math.max(...longer.map(({ us }) => us)))} -> ${LIFETIME_MIN} for its callers`,
      longer.flatMap(({ path }) => files.set(path, { connectionLifetime: LIFETIME_MIN })),
      "Callers reconnect more often.",
    );
    const step = `Limit the lifetime of pooled connections to ${nameText(subject)} to ${LIFETIME_MIN}, as with HikariCP's maxLifetime.`;
    return change && { ...change, manualSteps: [step] };
  }),
);

export const FIXES = defineFixes({
  placedReplicas: { rank: RANK.setting, alternatives: eachOf(ofEntry(witness), ofEntry(replicas)) },
  standby: { rank: RANK.setting, alternatives: STANDBY },
  semiSync: {
    rank: RANK.setting,
    alternatives: eachOf(
      placedMode(
        "sync",
        "semiSync",
        "The primary then continues without a lost replica, and a second failure can lose writes.",
      ),
    ),
  },
  dnsTtl: { rank: RANK.setting, alternatives: DNS_TTL },
  connectionLifetime: { rank: RANK.setting, alternatives: CONNECTION_LIFETIME },
});

/** Only a mode that the scenario states is changed, because that of a preset or a product is fixed. */
export function placedMode(from: string, to: string, cost: string): Proposal {
  return ofEntry(({ path, replication }, { files, subject }) =>
    replication?.mode === from
      ? changeTo(
          subject,
          `replication.mode: ${to}`,
          files.set([...path, "replication"], { mode: to, timeout: undefined }),
          cost,
          "mode",
        )
      : undefined,
  );
}

/** Two replicas that need a quorum get a third vote in another centre. */
function witness(
  { path, centres = [], witness: old, preset }: PlacedEntry,
  situation: Situation,
): Change | undefined {
  const { files, model, subject, cause } = situation;
  const election = model.placedStores?.find(({ name }) => name === subject)?.election;
  if (preset !== undefined || election !== "quorum" || centres.length !== 2 || centres[0] === centres[1])
    return undefined;
  const centre =
    cause?.facts?.storage?.witnessIn ??
    sparedCentres(situation).find(({ name }) => !centres.includes(name))?.name;
  if (centre === undefined || files.original.field([...path, "witness"]) !== old) return undefined;
  const summary = old ? `witness ${old} -> ${centre}` : `a witness in ${centre}`;
  return changeTo(
    subject,
    summary,
    files.set(path, { witness: centre }),
    `The witness needs a host in ${centre}, and links to both replicas.`,
  );
}

/** Gives each replica a centre of its own, and a single instance its product's standbys. The primary stays where it is. */
function replicas(
  { path, centres = [], witness: voter, preset, price, election }: PlacedEntry,
  situation: Situation,
): Change | undefined {
  const { files, model, subject } = situation;
  const product = EXTERNAL_PRESETS[preset ?? ""];
  const kept = [...new Set(centres)];
  const count = product
    ? product.zoneCount - (voter ? 1 : 0)
    : Math.max(centres.length, election === "quorum" && !voter ? 3 : 2);
  const site = model.topology.centres.find(({ name }) => name === centres[0])?.site;
  const spared = sparedCentres(situation);
  const others = model.topology.centres
    .filter((one) => ![...kept, voter].includes(one.name) && (product === undefined || one.site === site))
    .sort(
      (a, b) =>
        Number(spared.includes(b)) - Number(spared.includes(a)) ||
        Number(b.site === site) - Number(a.site === site),
    );
  const added = others.slice(0, Math.max(0, count - kept.length));
  if (site === undefined || kept.length + added.length < count || !added.some((one) => spared.includes(one)))
    return undefined;
  const all = [...kept, ...added.map(({ name }) => name)];
  const cost =
    count > centres.length
      ? `It runs ${count} instances instead of ${centres.length}${price ? "" : ", which is not priced"}. `
      : "";
  return changeTo(
    subject,
    `centres ${centres.join("+")} -> ${all.join("+")}${product ? ` (${preset})` : ""}`,
    files.set(path, { centres: all, ...pricedFor(price, centres.length, count) }),
    `${cost}Writes that wait for another centre are slower.`,
  );
}

function pricedFor(price: number | undefined, before: number, after: number): { price?: number } {
  return price ? { price: Number(((price * after) / before).toPrecision(6)) } : {};
}

export function ofEntry(
  changeFor: (entry: PlacedEntry, situation: Situation) => ReturnType<Proposal>,
): Proposal {
  return (situation) => {
    const { kind, name } = parseSubject(situation.subject);
    if (kind !== "external" && kind !== "storageclass") return undefined;
    const [list, key] = kind === "external" ? ["external", "name"] : ["storage", "class"];
    const entries = [situation.files.field([list]) ?? []].flat();
    const index = entries.findIndex((one) => valueAt(one, [key]) === name);
    if (index < 0) return undefined;
    // The scenario may call them zones.
    const path = [list, index];
    const centres = situation.files.field([...path, "centres"]);
    return changeFor({ ...(entries[index] as object), centres, path } as PlacedEntry, situation);
  };
}
