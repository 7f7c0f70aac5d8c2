/**
 * Shortens a failover or a replication lag that the scenario states. These are measured values and no settings, so each change is
 * work by hand. Its result says which value would be enough.
 */
import { present } from "../../../base/assert.ts";
import { durationText } from "../../../base/units/duration-text.ts";
import { nameText } from "../../../base/words.ts";
import { mean } from "../../../engine/variates.ts";
import type { YamlPath } from "../../../kube/read/yaml-document.ts";
import { EXTERNAL_PRESETS } from "../../../scenario/external/presets.ts";
import { durationUs } from "../../../scenario/scalars.ts";
import { itemOf } from "../data.ts";
import { type Change, defineFixes, eachOf, type Proposal, RANK, type Situation } from "../fix.ts";
import { ofEntry, type PlacedEntry } from "../placed-stores.ts";

/** The times that the model assumes for a storage array, and for the replicated disks of the cloud providers. */
const FAILOVERS = ["30s", "10s"];
/** A failover that is hardly longer than one of these is left as it is. */
const GAIN_FACTOR_MIN = 1.1;
const LAGS = ["10s", "1s"];

export const FIXES = defineFixes({
  placedFailover: {
    rank: RANK.setting,
    alternatives: eachOf(ofEntry(fasterProduct), ...FAILOVERS.map(shorterFailover)),
  },
  shorterLag: { rank: RANK.setting, alternatives: eachOf(...LAGS.map(shorterLag)) },
});

function fasterProduct(
  { path, preset, centres = [], standby, failover }: PlacedEntry,
  { files, model, subject }: Situation,
): Change | undefined {
  const faster = EXTERNAL_PRESETS[preset ?? ""]?.faster;
  if (faster === undefined || standby !== undefined || failover !== undefined) return undefined;
  const { title, zoneCount } = present(EXTERNAL_PRESETS[faster.preset], "the faster preset exists");
  const site = model.topology.centres.find(({ name }) => name === centres[0])?.site;
  const others = model.topology.centres.flatMap((centre) => (centre.site === site ? centre.name : []));
  const all = [...new Set([...centres, ...others])].slice(0, zoneCount);
  if (all.length < zoneCount) return undefined;
  return {
    of: nameText(subject),
    summary: `move it to ${title}`,
    topic: "failover",
    edits: files.set(path, { preset: faster.preset, centres: all }),
    isWorkByHand: true,
    assumes: faster.assumes,
    caveats: [`The cluster runs ${zoneCount} instances, which is not priced.`],
  };
}

/** The time of a managed product is the provider's, unless the scenario has measured another. */
function shorterFailover(failover: string): Proposal {
  return ofEntry(({ path, preset, failover: stated }, { files, model, subject }) => {
    const store = model.placedStores?.find(({ name }) => name === subject);
    if (store === undefined || (preset !== undefined && stated === undefined)) return undefined;
    const oldUs = mean(store.detectionUs) + mean(store.promotionUs);
    if (oldUs <= durationUs(failover) * GAIN_FACTOR_MIN) return undefined;
    return {
      of: nameText(subject),
      summary: `shorten its failover to ${failover}, and measure it`,
      topic: "failover",
      edits: files.set(path, { failover }),
      isWorkByHand: true,
      assumes: "the product can fail over that fast",
      caveats: ["Shorter timeouts also react to short glitches."],
    };
  });
}

function shorterLag(lag: string): Proposal {
  const changeAt = (path: YamlPath, { files, subject }: Situation): Change | undefined => {
    const [old, now] = [files.original, files].map((version) => version.field([...path, "lag"]));
    if (typeof now !== "string" || durationUs(now) <= durationUs(lag)) return undefined;
    return {
      of: nameText(subject),
      summary: `reduce the lag of its standby${typeof old === "string" ? ` from ${durationText(durationUs(old))}` : ""} to ${lag}`,
      topic: "lag",
      edits: files.set(path, { lag }),
      isWorkByHand: true,
      assumes: "the link and the standby keep up with the writes",
      caveats: ["The lag needs monitoring, because it grows with the rate of writes."],
    };
  };
  const ofPlacedStore = ofEntry(({ path }, situation) => changeAt([...path, "standby"], situation));
  return (situation) => {
    const item = itemOf(situation.files, situation.subject);
    return ofPlacedStore(situation) ?? (item && changeAt([...item, "acrossClusters"], situation));
  };
}
