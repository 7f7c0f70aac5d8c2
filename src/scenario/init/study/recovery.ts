/**
 * Gets the runbooks of a study from the generator of designs. A plan has the times for people, the sizes and the backups
 * from the user's scenario. A study has none of them yet, so it assumes them all, and then writes a placeholder for each
 * one that a step uses.
 */

import { HOUR } from "../../../base/units/time.ts";
import type { Model } from "../../../cluster/model/model.ts";
import type { Arrangement, DesignGoal, LostPlace } from "../../designs/arrangement.ts";
import { type DesignInput, designInputOf } from "../../designs/input.ts";
import { type DesignRunbook, recoveriesOf } from "../../designs/runbooks.ts";
import { type DesignStore, designStoreOf } from "../../designs/stores.ts";
import { TIMES } from "./actors.ts";
import { centresOf, homeOf, type Site, spreadMembers } from "./sites.ts";
import { hasWriteLog, type Store } from "./stores.ts";

/** The steps depend on whether a store has a size and a backup, and not on their values. */
const ANY_COPY = { sizeBytes: 1, copyBytesPerSecond: 1 };
const ANY_BACKUP = { everyUs: HOUR, restoreUs: HOUR };

/** The study is one stretched cluster, in which the manifests place the stores. `model` has the stores' replication. */
export function studyRunbooks(
  model: Model,
  sites: readonly Site[],
  stores: readonly Store[],
): DesignRunbook[] {
  const sized = stores.map(({ application }) => designStoreOf({ ...application, recovery: ANY_COPY }, model));
  const input = designInputOf({}, model, homeOf(sites).name, sized);
  const design: Arrangement = {
    layout: "stretched",
    etcd: spreadMembers(sites),
    stores: sized.map((store) => ({
      store,
      centres: undefined,
      replicas: store.replicas,
      replication: "asToday",
    })),
    addsNodes: false,
    promotesByHand: true,
  };
  const goal = goalOf(sites);
  const places = goal.places.map((place) => ({ ...place, ...takeoverOf(place, sites) }));
  return runbooksWithBackups(design, input, { ...goal, places }, stores).map((runbook) => ({
    ...runbook,
    // The study's DNS fails back by itself.
    wayBack: runbook.wayBack.filter(({ restoreTrafficTo }) => restoreTrafficTo === undefined),
  }));
}

/** Every design of a study must recover all its pods from the loss of each site and centre. A site comes before its centres. */
export function goalOf(sites: readonly Site[]): DesignGoal {
  const places = sites.flatMap(({ name, centres }) => [
    { location: name, centres, site: name, needsRecovery: true },
    ...(centres.length > 1 ? centres : []).map((centre) => ({
      location: centre,
      centres: [centre],
      needsRecovery: true,
    })),
  ]);
  return { places, recovered: ["anyCentre", "anyIsolation", "anySite"], capacity: 1 };
}

/** A store without a backup gets one where the first runbook would restore it. The other runbooks use the same backup. */
export function runbooksWithBackups(
  design: Arrangement,
  input: DesignInput,
  goal: DesignGoal,
  stores: readonly Store[],
): DesignRunbook[] {
  const { sites, centres } = input.model.topology;
  const times = { ...input.times, decide: TIMES.decide, restoreEtcd: TIMES.etcd, promote: TIMES.promote };
  const needsBackup = ({ of, backupIn }: DesignStore): boolean =>
    backupIn.length === 0 &&
    stores.some((store) => store.of === of && store.mayHaveBackup && !store.isCache && hasWriteLog(store));
  const runbooksWith = (keepsBackup: (of: string, places: readonly string[]) => boolean): DesignRunbook[] => {
    const choices = design.stores.map((choice) => {
      const { store } = choice;
      if (!needsBackup(store)) return choice;
      const keepers = centres.filter(({ name, site }) =>
        keepsBackup(store.of, [name, sites[site]?.name ?? name]),
      );
      const recovery = {
        ...store.application.recovery,
        backups: [{ ...ANY_BACKUP, centres: keepers.map(({ id }) => id) }],
      };
      return { ...choice, store: { ...store, application: { ...store.application, recovery } } };
    });
    return recoveriesOf({ ...design, stores: choices }, { ...input, times }, goal);
  };
  const unrestricted = runbooksWith(() => true);
  return runbooksWith((of, places) =>
    places.some((place) => place === backupPlaceOf(of, unrestricted, input)),
  );
}

/** The site or centre in which the first runbook restores the store. It is undefined if none does. */
export function backupPlaceOf(
  of: string,
  runbooks: readonly DesignRunbook[],
  { model: { topology } }: DesignInput,
): string | undefined {
  for (const { steps, survivor } of runbooks) {
    const place = steps.find(({ restoreData }) => restoreData?.of === of)?.restoreData?.in;
    if (place === undefined) continue;
    // A step can also name a cluster, and a backup cannot.
    return [...topology.sites, ...topology.centres].some(({ name }) => name === place) ? place : survivor;
  }
  return undefined;
}

/** The primaries run in the first centre. A whole site takes over from another, because its replicas may be in any centre. */
function takeoverOf(
  { centres }: LostPlace,
  sites: readonly Site[],
): Pick<LostPlace, "successor" | "hasPrimaries"> {
  const site = sites.find((candidate) => candidate.centres.some((centre) => centres.includes(centre)));
  const successor =
    site?.centres.find((centre) => !centres.includes(centre)) ?? sites.find((other) => other !== site)?.name;
  return { ...(successor && { successor }), hasPrimaries: centres[0] === centresOf(sites)[0] };
}
