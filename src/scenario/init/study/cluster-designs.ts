/** Divides a study's centres and nodes among several clusters: one with a warm standby, or one in each centre. */

import { present } from "../../../base/assert.js";
import { canPerform, recoverySteps } from "../../../cluster/applications/rules/recovery-steps.js";
import { isScalable, subjectOf } from "../../../kube/rules/workload-kinds.js";
import { joinedParts, storePart } from "../../applications/runbook-steps.js";
import { STANDALONE } from "../../applications/single-stores.js";
import {
  clustersPerCentre,
  equalWeights,
  type Following,
  globalServicesOf,
  hasSingleStandby,
  isPlaceable,
  isReduced,
  lossOfCluster,
  type PlacedReplicas,
  running,
  standbyNameOf,
  storesIn,
  WARM_FRACTION,
} from "../../cluster-layouts.js";
import { actionOf, INHERIT, timedAs } from "../../extends/inherited-times.js";
import type { StepInput } from "../../schema/actors.js";
import type { DataInput } from "../../schema/data.js";
import type { ScenarioFields } from "../../schema/scenario.js";
import { estimateLayout } from "../nodes.js";
import { type Contribution, combined } from "../part.js";
import { inline } from "../text.js";
import type { Alternative, Study } from "./alternatives.js";
import { nodePools, spreadMembers } from "./infrastructure.js";
import { itemPaths, marked, onOneLine } from "./placeholder.js";
import { PLACEHOLDERS } from "./placeholder-table.js";
import { actors, lossesOf, type Runbook, runbooksOf, TIMES, withFenceTimes } from "./runbooks.js";
import { centresOf, type Site } from "./sites.js";
import { BACKUP, backupMarks, hasWriteLog, LAG, type Store } from "./stores.js";
import { DNS_NAME } from "./users.js";

type Follower = Store & { readonly following: Following | undefined };

export function clusterDesigns(study: Study): Alternative[] {
  const [home, ...remote] = study.sites;
  if (home === undefined || centresOf(study.sites).length < 2) return [];
  return [...(remote.length > 0 ? [standby(study, home, remote)] : []), clusterPerCentre(study, home)];
}

function standby(study: Study, home: Site, remote: readonly Site[]): Alternative {
  const [name, centres] = [standbyNameOf(remote), centresOf(remote)];
  const stores = followers(study, false);
  const placed = placedIn(home.centres, stores, study);
  const clusters = [
    { name: home.name, centres: [...home.centres], ...storesIn(placed) },
    { name, centres, ...running(isReducible(study) ? WARM_FRACTION : 1), ...storesIn(placed, centres) },
  ];
  const lost = { ...home, left: centres, successor: name, hasPrimary: true };
  const runbooks = [
    takeover(lost, isReducible(study) ? [name] : [], stores),
    ...runbooksOf([home], spreadMembers([home]), stores).map((one) => ({ ...one, cluster: home.name })),
  ];
  const spec = {
    clusters,
    network: { entryPoints: [{ name: DNS_NAME, kind: "dns" as const, prefer: [home.name] }] },
  };
  return {
    name: "standby",
    subject: `a cluster in ${home.name} and a warm standby`,
    ...design(spec, stores, runbooks, study),
  };
}

function clusterPerCentre(study: Study, home: Site): Alternative {
  const centres = centresOf(study.sites);
  // Writes wait only for a cluster in the same site, and only if another can take its place.
  const stores = followers(study, home.centres.length > 1 && centres.length > 2);
  const placed = placedIn(centres.slice(0, 1), stores, study);
  const clusters = clustersPerCentre(centres, placed, () => (isReducible(study) ? 0 : 1));
  const runbooks = lossesOf(study.sites)
    .filter(({ hasPrimary }) => hasPrimary)
    .map((loss) => {
      const reduced = loss.centres.length > 1 && isReducible(study) ? loss.left : [];
      return takeover({ ...loss, successor: loss.left[0] ?? loss.successor }, reduced, stores);
    });
  const shared = stores.flatMap(({ application, following }) => (following ? application : []));
  const network = {
    entryPoints: [{ name: DNS_NAME, kind: "dns" as const, weights: equalWeights(centres) }],
    ...globalServicesOf(shared),
  };
  const { parts, ...rest } = design({ clusters, network }, stores, runbooks, study);
  return {
    name: "cluster-per-centre",
    subject: "a cluster in each centre",
    parts: [nodesForStores(placed, study), ...parts],
    ...rest,
  };
}

/**
 * A centre of the study has nodes for its part of a store after the loss of another centre, but here it has all members.
 * The further nodes are pools of their own, so that the study's counts still apply.
 */
function nodesForStores(placed: readonly PlacedReplicas[], { objects, sites }: Study): Contribution {
  const centres = centresOf(sites);
  const furtherOf = (members: number, { replicas }: PlacedReplicas): number =>
    members - Math.floor(replicas / (centres.length - 1));
  const further = objects.filter(isScalable).flatMap((one) => {
    const store = placed.find(({ of }) => of === subjectOf(one));
    const replicas = store && store.replicas > 1 ? furtherOf(store.replicas, store) : 0;
    return replicas > 0 ? { ...one, replicas } : [];
  });
  if (further.length === 0) return {};
  const pools = estimateLayout(further, 1, { zones: centres.slice(0, 1) }).pools;
  const areAllFull = placed.some((one) => one.replicas > 1 && furtherOf(one.standbyReplicas, one) > 0);
  const first = sites.slice(0, 1).map(({ name }) => ({ name, centres: centres.slice(0, 1) }));
  return combined([
    nodePools(
      pools.map((pool, index) => ({ ...pool, name: index === 0 ? "stores" : `stores-${index + 1}` })),
      areAllFull ? sites : first,
    ),
    {
      comments: { topology: "further nodes, because a cluster has all members of its stores in one centre" },
    },
  ]);
}

/** Whether a cluster can run less than the whole workload. */
function isReducible({ objects, stores }: Study): boolean {
  const applications = stores.map(({ application }) => application);
  return objects.filter(isScalable).some((one) => one.replicas > 1 && isReduced(one, applications));
}

/** Each cluster has its own caches and shards. A product that cannot promote a standby cluster is restored there. */
function followers({ stores, objects }: Study, maySync: boolean): Follower[] {
  return stores.map((store) => {
    const { application, replicas, replication } = store;
    if (store.isCache || application.shards) return { ...store, following: undefined };
    const isSync = maySync && (replication?.mode === "sync" || replication?.mode === "semiSync");
    const mode = !canPerform(application, "promoteCluster") ? "none" : isSync ? "sync" : "async";
    const across = { mode, promoteAfter: undefined } as const;
    const isSingle = isPlaceable(application, objects) && hasSingleStandby(application, across);
    return { ...store, following: { ...across, standbyReplicas: isSingle ? 1 : replicas } };
  });
}

function placedIn(
  centres: readonly string[],
  stores: readonly Follower[],
  { objects }: Study,
): PlacedReplicas[] {
  return stores
    .filter(({ application }) => isPlaceable(application, objects))
    .map(({ of, replicas, following }) => ({
      of,
      centres,
      replicas,
      standbyReplicas: following?.standbyReplicas ?? replicas,
    }));
}

/** The runbook for the loss of the primary cluster. The `reduced` clusters get all their replicas first. */
function takeover(loss: Runbook["loss"], reduced: readonly string[], stores: readonly Follower[]): Runbook {
  const parts = stores.flatMap((store) => {
    const { of, application, following } = store;
    if (following === undefined) return [];
    const damage = lossOfCluster(following, store.replication?.mode === "sync");
    const hasBackup = store.mayHaveBackup && hasWriteLog(store);
    const recovery = recoverySteps(application, { ...damage, hasBackup });
    return recovery
      ? storePart(recovery, of, { lost: loss.name, successor: loss.successor }, TIMES.promote)
      : [];
  });
  const { steps } = joinedParts([{ steps: reduced.map((scaleUp) => ({ scaleUp })), wayBack: [] }, ...parts]);
  return { loss, steps: withFenceTimes(steps), wayBack: [], stuck: [] };
}

function design(
  spec: ScenarioFields,
  stores: readonly Follower[],
  runbooks: readonly Runbook[],
  study: Study,
): Pick<Alternative, "parts" | "patch"> {
  const { name, centres } = present(study.sites[0], "a study has a site");
  const own = study.spec.actors ?? [];
  const timed = new Set(own.flatMap((actor) => actor.do.map((step) => timedAs(actionOf(step)))));
  const inheriting = (step: StepInput): StepInput =>
    timed.has(timedAs(actionOf(step))) ? { ...step, duration: INHERIT } : step;
  // The way back would need the size of each store, and no failure of the study ends.
  const people = actors(
    runbooks.map((one) => ({ ...one, steps: one.steps.map(inheriting), wayBack: [] })),
    own.length > 0 ? { for: INHERIT, after: INHERIT } : undefined,
  );
  const written = people.spec?.actors ?? [];
  const patched = [
    ...written.map(({ name, ...actor }) => ({
      name,
      ...(own.some((one) => one.name === name) && { $patch: "replace" }),
      ...actor,
    })),
    ...own.flatMap(({ name }) =>
      written.some((one) => one.name === name) ? [] : { name, $patch: "delete" },
    ),
  ];
  const rules = stores.flatMap(({ of, application, following }) =>
    following && application.profile === STANDALONE.name ? { of, ...STANDALONE.rule } : [],
  );
  return {
    parts: [
      { spec: { ...spec, ...(rules.length > 0 && { applications: { rules } }) } },
      {
        comments: {
          controlPlane: "each cluster has three etcd members in its own centres",
          clusters: `if pods stay Pending, add nodes here, as in topology: ${inline({ sites: [{ name, centres: [{ name: centres[0], nodePools: [{ name: "POOL", count: 9 }] }] }] })}`,
        },
      },
      onOneLine("controlPlane"),
      dataOf(stores, runbooks, study),
      people,
    ],
    patch: { controlPlane: { etcd: { members: null } }, ...(patched.length > 0 && { actors: patched }) },
  };
}

/** A standby cluster has the lag of the store's replicas, if it has one. */
function dataOf(stores: readonly Follower[], runbooks: readonly Runbook[], { spec }: Study): Contribution {
  const steps = runbooks.flatMap((one) => one.steps);
  const data = stores.flatMap((store): DataInput | [] => {
    const { of, following, replication } = store;
    if (following === undefined) return [];
    const { mode } = following;
    const location = steps.find(({ restoreData }) => restoreData?.of === of)?.restoreData?.in;
    const lacksBackup = !spec.data?.some((one) => one.of === of && one.backup);
    return {
      of,
      acrossClusters: { mode, ...(mode !== "none" && replication === undefined && { lag: LAG }) },
      ...(location && lacksBackup && { backup: { ...BACKUP, in: location } }),
    };
  });
  return combined([
    { spec: data.length > 0 ? { data } : {} },
    {
      comments: {
        data: "the other clusters follow the first (async), also confirm its writes (sync), or are empty (none)",
      },
    },
    marked(
      itemPaths("data", data, ({ acrossClusters }) => acrossClusters?.lag),
      PLACEHOLDERS.lag,
      {
        asks: "how far a standby cluster is behind",
        text: `a lag of ${LAG} between the clusters`,
        field: "data[].acrossClusters.lag",
        value: LAG,
      },
    ),
    backupMarks(itemPaths("data", data, ({ backup }) => backup)),
  ]);
}
