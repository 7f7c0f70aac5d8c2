/** Tells from a model whether anything but its failures can disturb a cluster that has come to rest (../rest.ts). */

import { DURATION_ANNOTATION } from "../../kube/api/well-known.ts";
import type { RatePattern } from "../load/rules/demand.ts";
import type { LoadModel } from "../load/rules/model.ts";
import type { Model } from "./model.ts";

/** Whether the feature, if a model has it, can act at a time of its own. */
type ActsByItself<Key extends keyof Model> = boolean | ((feature: NonNullable<Model[Key]>) => boolean);

/** It has every field of a model, so that a new feature does not compile without a decision. */
const ACTS_BY_ITSELF: { readonly [Key in keyof Model]-?: ActsByItself<Key> } = {
  arrivals: (streams) => streams.length > 0,
  rollouts: (changes) => changes.length > 0,
  actors: (actors) => actors.some(({ trigger }) => trigger.kind === "at"),
  autoscaling: ({ horizontal, nodes }) => (horizontal ?? nodes?.autoscaler) !== undefined,
  // A database with a size can fill up.
  controlPlane: ({ etcd }) => etcd.database !== undefined,
  discovery: ({ later, denied }) =>
    later.length > 0 || denied.some(({ fromUs, untilUs }) => fromUs > 0 || untilUs < Infinity),
  load: changesOverTime,
  objects: (objects) =>
    objects.some(
      (object) =>
        object.kind === "Job" ||
        (object.kind === "Pod" && DURATION_ANNOTATION in object.metadata.annotations),
    ),
  topology: ({ nodes }) => nodes.some(({ joinsAtUs }) => Number.isFinite(joinsAtUs)),
  cronJobs: true,
  descheduler: true,
  disks: true,
  finishJobs: true,
  // The nodes of a snapshot that are not Ready still have their pods to evict.
  downNodes: true,
  // One cluster does not see what the others are waiting for.
  clusters: true,
  cluster: true,

  applications: false,
  data: false,
  displayNames: false,
  earlyEnd: false,
  exactPlacement: false,
  external: false,
  failures: false,
  homeClusters: false,
  horizonUs: false,
  isolation: false,
  kubelet: false,
  kubernetesVersion: false,
  linksAfterPowerUs: false,
  mesh: false,
  metrics: false,
  name: false,
  network: false,
  nodeUpgrades: false,
  onlyFailure: false,
  placedStores: false,
  placement: false,
  provider: false,
  providerOutage: false,
  recordedNodes: false,
  requirements: false,
  reseededUs: false,
  seed: false,
  shareManagers: false,
  singleStores: false,
  siteRepairs: false,
  started: false,
  storage: false,
  terms: false,
  traffic: false,
  undetectedStores: false,
  unreplicatedStores: false,
  updatedDaemonSets: false,
  warmUpUs: false,
};

export function staysAtRest(model: Model): boolean {
  return !(Object.keys(ACTS_BY_ITSELF) as (keyof Model)[]).some((key) => actsByItself(model, key));
}

function actsByItself<Key extends keyof Model>(model: Model, key: Key): boolean {
  const feature = model[key] as NonNullable<Model[Key]> | undefined;
  const acts = ACTS_BY_ITSELF[key] as ActsByItself<Key>;
  if (feature === undefined) return false;
  return typeof acts === "boolean" ? acts : acts(feature);
}

function changesOverTime({ memory, users }: LoadModel): boolean {
  return (
    [...memory.values()].some(({ growthBytesPerSecond }) => growthBytesPerSecond > 0) ||
    [...users.values()].some(({ demand, bursts }) => bursts !== undefined || !isConstant(demand))
  );
}

function isConstant({ daily, steps = [], bursts = [], heldAtUs }: RatePattern): boolean {
  return bursts.length === 0 && (heldAtUs !== undefined || (daily === undefined && steps.length === 0));
}
