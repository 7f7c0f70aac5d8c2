/** Describes where a layout has its clusters, its nodes, its etcd members and the copies of its data. */

import type {
  LayoutSketch,
  SketchCentre,
  SketchCluster,
} from "../assessment/choice/layouts/layout-sketch.ts";
import { durationText } from "../base/units/duration-text.ts";
import { countText, nameText } from "../base/words.ts";
import {
  type ApplicationModel,
  hasPods,
  instancesOf,
  type ReplicationModel,
} from "../cluster/applications/rules/model.ts";
import { type ClusterModel, clustersOf } from "../cluster/model/clusters.ts";
import type { Model } from "../cluster/model/model.ts";
import { hasUnpricedControlPlane, pricePerHour } from "../cluster/model/prices.ts";
import { centreAt } from "../cluster/network/rules/locations.ts";
import type { Centre } from "../topology/topology.ts";

export function sketchOf(model: Model): LayoutSketch {
  const { sites, centres } = model.topology;
  const price = pricePerHour(model);
  return {
    ...(price !== undefined && { pricePerHour: price }),
    ...(price !== undefined && hasUnpricedControlPlane(model) && { omitsControlPlane: true }),
    clusters: clustersOf(model).map((cluster, index) => clusterSketch(model, cluster, index)),
    sites: sites.map(({ id, name }) => ({
      name,
      centres: centres.filter(({ site }) => site === id).map((centre) => centreSketch(model, centre)),
    })),
    replication: (model.applications ?? [])
      .filter(({ serves }) => serves === "primary")
      .map((application) => ({
        of: application.name,
        pods: instancesOf(application)
          .flatMap(({ members }) => members)
          .reduce((sum, { replicas }) => sum + replicas, 0),
        mode: modeText(application.replication) + ACROSS_TEXTS[application.acrossClusters?.mode ?? "none"],
      })),
  };
}

const ACROSS_TEXTS = { none: "", async: "; async standby", sync: "; sync standby" } as const;

export function modeText({ confirmations, timeoutUs }: ReplicationModel): string {
  if (confirmations === 0) return "asynchronous";
  const replicas = confirmations === "majority" ? "a majority" : countText(confirmations, "replica");
  return `waits ${timeoutUs === Infinity ? "" : `up to ${durationText(timeoutUs)} `}for ${replicas}`;
}

function clusterSketch(
  model: Model,
  { name, centres, model: own }: ClusterModel,
  index: number,
): SketchCluster {
  return {
    name,
    centres: centres.flatMap((id) =>
      model.network.standby?.includes(id) ? [] : (model.topology.centres[id]?.name ?? ""),
    ),
    voters: own.controlPlane.etcd.members.filter(({ isLearner }) => !isLearner).length,
    data: (model.applications ?? []).flatMap((application) => {
      const role = roleIn(application, index);
      // The declared copies of a store are drawn in their centres.
      const hasCopies = model.data?.some(({ of, source }) => of === application.name && source !== undefined);
      return role === undefined || application.isCache || hasCopies
        ? []
        : { of: nameText(application.name), role };
    }),
  };
}

/** Returns undefined if the cluster holds none of the application's data when the run starts. */
function roleIn(
  application: ApplicationModel,
  cluster: number,
): SketchCluster["data"][number]["role"] | undefined {
  const running = instancesOf(application).filter(hasPods);
  if (running.every((one) => one.cluster !== cluster)) return undefined;
  if (application.acrossClusters === undefined) return running.length === 1 ? "primary" : "own";
  const { primary, mode } = application.acrossClusters;
  if (primary === cluster) return "primary";
  return mode === "none" ? undefined : mode;
}

function centreSketch(model: Model, { id, name }: Centre): SketchCentre {
  const members = model.controlPlane.etcd.members.filter(({ centre }) => centreAt(model, centre) === id);
  const learners = members.filter(({ isLearner }) => isLearner).length;
  return {
    name,
    nodes: model.topology.nodes.filter(({ centre, joinsAtUs }) => centre === id && joinsAtUs === undefined)
      .length,
    voters: members.length - learners,
    learners,
    isStandby: model.network.standby?.includes(id) === true,
    data: (model.data ?? []).flatMap(({ of, source }) => [
      ...(source?.centre === id ? [{ of: nameText(of), role: "primary" as const }] : []),
      ...(source?.copies ?? [])
        .filter(({ centre }) => centre === id)
        .map(({ mode }) => ({ of: nameText(of), role: mode })),
    ]),
  };
}
