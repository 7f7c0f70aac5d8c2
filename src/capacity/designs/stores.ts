/** The databases and brokers of a scenario, and what a design can decide about them. */

import { termFor } from "../../base/topology-terms.js";
import { type ApplicationModel, ROLES } from "../../cluster/applications/rules/model.js";
import { evenSpread, majorityOf } from "../../cluster/applications/rules/quorum.js";
import type { Model } from "../../cluster/model/model.js";
import type { Problems } from "../../kube/read/problems.js";
import { STANDALONE } from "../../scenario/applications/single-stores.js";
import { isPlaceable, needsOwnQuorum } from "../../scenario/cluster-layouts.js";
import { fullReference } from "../../scenario/scalars.js";
import type { LayoutsInput, ReplicationChoice } from "../../scenario/schema/layouts.js";
import { addProblem, addUnknown, type Place } from "../../scenario/shape.js";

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
  /** What the user has fixed. */
  readonly fixed: NonNullable<LayoutsInput["stores"]>[number] | undefined;
}

/** What one design does with a store. */
export interface StoreChoice {
  readonly store: DesignStore;
  /** In the primary cluster. They are undefined if the store is not placed. */
  readonly centres: readonly string[] | undefined;
  readonly replicas: number;
  readonly replication: ReplicationChoice;
}

/** `place` is that of the user's list of stores. */
export function storesOf(
  model: Model,
  { stores: fixed = [] }: LayoutsInput,
  place: Place,
  problems: Problems,
): DesignStore[] {
  const centres = model.topology.centres.map(({ name }) => name);
  // No step of a runbook acts on the shards of Redis Cluster.
  const stores = (model.applications ?? [])
    .filter(({ shards }) => shards === undefined)
    .map((application): DesignStore => {
      const { name: of, serves, isAsyncOnly, replication, recovery } = application;
      const members = application.members.filter(({ role }) => ROLES[role].votes || ROLES[role].holdsData);
      const isStandalone = application.profile === STANDALONE.name;
      return {
        application,
        isStandalone,
        of,
        replicas: members.reduce((sum, { replicas }) => sum + replicas, 0),
        isPlaced: isPlaceable(application, model.objects),
        votes: needsOwnQuorum(application),
        choosesSync: serves === "primary" && !isAsyncOnly && replication.confirmations !== "majority",
        backupIn: recovery?.backup?.centres.flatMap((id) => centres[id] ?? []) ?? [],
        fixed: fixed.find((one) =>
          application.members.some(({ workload }) => workload === fullReference(one.of)),
        ),
      };
    });
  for (const [index, entry] of fixed.entries()) {
    const store = stores.find((one) => one.fixed === entry);
    const refuse = (field: string, message: string): void =>
      addProblem(place, [index, field], { message }, problems);
    if (store === undefined) {
      const unknown = {
        what: "a database or broker, each only once",
        value: entry.of,
        known: stores.map(({ of }) => of),
      };
      addUnknown(place, [index, "of"], unknown, problems);
    }
    for (const field of ["centres", "standbyReplicas"] as const)
      if (store?.isPlaced === false && entry[field] !== undefined)
        refuse(
          field,
          "expected a store whose members are one StatefulSet; place the others in their manifests",
        );
    if (store?.choosesSync === false && entry.replication !== undefined)
      refuse("replication", "expected a store with a primary that can wait for its replicas");
    for (const [nth, set] of (entry.centres ?? []).entries())
      for (const value of set.filter((name) => !centres.includes(name)))
        addUnknown(
          place,
          [index, "centres", nth],
          { what: `a ${termFor("centre", model.terms)}`, value, known: centres },
          problems,
        );
  }
  return stores;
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
