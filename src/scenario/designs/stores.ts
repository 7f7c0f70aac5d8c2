/** The databases and brokers of a scenario, and what a design can decide about them. */

import { type ApplicationModel, backupCentresOf, ROLES } from "../../cluster/applications/rules/model.ts";
import { evenSpread, majorityOf } from "../../cluster/applications/rules/quorum.ts";
import type { Model } from "../../cluster/model/model.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { STANDALONE, standaloneApplication } from "../applications/single-stores.ts";
import { fullReference } from "../scalars.ts";
import type { LayoutsInput, ReplicationChoice } from "../schema/layouts.ts";

export interface DesignStore {
  readonly application: ApplicationModel;
  readonly of: string;
  readonly replicas: number;
  /** Whether a design decides where its replicas run. Otherwise they keep the rules in the manifests. */
  readonly isPlaced: boolean;
  /** Whether it is a database with one pod, to which no design can add replicas. */
  readonly isStandalone: boolean;
  /** Whether it needs a quorum of its own members. */
  readonly votes: boolean;
  /** Whether a design decides which replicas confirm a write. */
  readonly choosesSync: boolean;
  /** The centres that keep its backups. */
  readonly backupIn: readonly string[];
  /** The settings of this store that the user has fixed for all designs. */
  readonly fixed: NonNullable<LayoutsInput["stores"]>[number] | undefined;
}

/** What one design does with a store. */
export interface StoreChoice {
  readonly store: DesignStore;
  /** The centres of its replicas in the primary cluster. They are undefined if the design does not place the store. */
  readonly centres: readonly string[] | undefined;
  readonly replicas: number;
  readonly replication: ReplicationChoice;
}

/** No step of a runbook acts on the shards of Redis Cluster, so it is left out. */
export function storesOf(model: Model, { stores: fixed = [] }: LayoutsInput = {}): DesignStore[] {
  // No run shows the loss of a database that declares no storage, so an empty one in another cluster would seem to have its data.
  const undeclared = (model.singleStores ?? [])
    .filter(({ storage, reportsData, isCache }) => storage === "none" && reportsData && !isCache)
    .map((store) => standaloneApplication(store, model.objects));
  return [...(model.applications ?? []), ...undeclared]
    .filter(({ shards }) => shards === undefined)
    .map((application) => ({
      ...designStoreOf(application, model),
      fixed: fixed.find(({ of }) =>
        application.members.some(({ workload }) => workload === fullReference(of)),
      ),
    }));
}

export function designStoreOf(application: ApplicationModel, { objects, topology }: Model): DesignStore {
  const { name: of, serves, election, isAsyncOnly, replication, recovery } = application;
  const members = application.members.filter(({ role }) => ROLES[role].votes || ROLES[role].holdsData);
  const isStandalone = application.profile === STANDALONE.name;
  // A Deployment replaces a lost pod elsewhere, which a required spread would prevent.
  const keepsItsPods = objects.some(
    (object) => isScalable(object) && object.kind !== "Deployment" && subjectOf(object) === of,
  );
  return {
    application,
    isStandalone,
    of,
    replicas: members.reduce((sum, { replicas }) => sum + replicas, 0),
    isPlaced: !isStandalone && members.length === 1 && keepsItsPods,
    votes: serves !== "primary" || election === "members",
    choosesSync: serves === "primary" && !isAsyncOnly && replication.confirmations !== "majority",
    backupIn: backupCentresOf(recovery).flatMap((id) => topology.centres[id]?.name ?? []),
    fixed: undefined,
  };
}

/** Spreads the store's present replicas over as many of the centres as they can fill. */
export function spreadOver(
  { isPlaced, replicas }: DesignStore,
  centres: readonly string[],
): Pick<StoreChoice, "centres" | "replicas"> {
  return { centres: isPlaced ? centres.slice(0, Math.max(1, replicas)) : undefined, replicas };
}

/** The fewest and the most replicas that an even spread can put into these centres. */
export function replicasIn(
  { centres = [], replicas }: StoreChoice,
  place: readonly string[],
): [least: number, most: number] {
  const inside = centres.filter((centre) => place.includes(centre)).length;
  return evenSpread(replicas, inside, centres.length);
}

/** Whether this number of members is a quorum. */
export function isQuorum({ store, replicas }: StoreChoice, members: number): boolean {
  const stated = replicas === store.replicas ? store.application.quorum : undefined;
  return members >= (stated ?? majorityOf(replicas));
}
