/** Explains measured data loss by the lag of the copy that took over. */
import type { Micros } from "../base/units/time.ts";
import { nameText } from "../base/words.ts";
import { storeRulesOf } from "../cluster/applications/rules/places.ts";
import { APPLICATION_DEFAULTS } from "../scenario/defaults.ts";
import { durationUs, fullReference } from "../scenario/scalars.ts";
import type { Calibration, CalibrationSources } from "./calibrate.ts";
import type { ComparedStage } from "./compare.ts";

type Lag = Pick<Calibration, "path" | "beforeUs">;

/** A drill that lost less may have met a quiet moment, so a lag only grows. */
export function replicationLag(
  { stage, observed, expected, differenceUs = 0 }: ComparedStage,
  sources: CalibrationSources,
): Calibration[] {
  if (stage.kind !== "dataLoss" || !observed || !expected?.expectedUs || differenceUs <= 0) return [];
  // The copy that takes over in the runs is the one whose lag they lose.
  const distanceUs = ({ beforeUs }: Lag): Micros => Math.abs(beforeUs - expected.expectedUs);
  return lagsOf(stage.of, sources)
    .sort((a, b) => distanceUs(a) - distanceUs(b))
    .slice(0, 1)
    .map(({ path, beforeUs }) => ({
      path,
      label: `${path.includes("backup") ? "interval of the backups" : "replication lag"} of ${nameText(stage.of)}`,
      beforeUs,
      valueUs: beforeUs + differenceUs,
      source: observed.source,
      explains: stage.id,
    }));
}

function lagsOf(of: string, { spec, model }: CalibrationSources): Lag[] {
  const store = storeRulesOf(model).find(({ name }) => name === of);
  const external = spec.external?.find(({ name }) => of === `external/${name}`);
  const storage = spec.storage?.find((one) => of === `storageclass/${one.class}`);
  const rule = spec.applications?.rules?.findLast((one) => [one.of].flat().map(fullReference).includes(of));
  const entry = external
    ? ["external", { name: external.name }]
    : storage
      ? ["storage", { class: storage.class }]
      : ["applications", "rules", { of: rule?.of ?? of }];
  const item = spec.data?.find((one) => one.of === of || fullReference(one.of) === of);
  const data = ["data", { of: item?.of }];
  const lag = (text: Parameters<typeof durationUs>[0] | undefined, ...path: Calibration["path"]): Lag[] =>
    text === undefined ? [] : [{ path, beforeUs: durationUs(text) }];
  const { copies = [], acrossClusters, backup } = item ?? {};
  return [
    ...lag((external ?? storage)?.standby?.lag, ...entry, "standby", "lag"),
    ...lag(acrossClusters?.lag, ...data, "acrossClusters", "lag"),
    ...(store ? [{ path: [...entry, "replication", "lag"], beforeUs: store.replication.lagUs }] : []),
    ...[copies]
      .flat()
      .flatMap((copy, index) =>
        copy.mode === "async"
          ? lag(
              copy.lag ?? APPLICATION_DEFAULTS.lag,
              ...data,
              "copies",
              ...(Array.isArray(copies) ? [index] : []),
              "lag",
            )
          : [],
      ),
    ...[backup ?? []].flat().flatMap(({ every, pointInTime }, index) => {
      const path = [...data, "backup", ...(Array.isArray(backup) ? [index] : [])];
      return pointInTime
        ? lag(pointInTime.archiveEvery, ...path, "pointInTime", "archiveEvery")
        : lag(every, ...path, "every");
    }),
  ];
}
