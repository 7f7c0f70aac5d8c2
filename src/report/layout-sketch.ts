/** Describes where a layout has its nodes, its etcd members and the copies of its data. */
import { durationText } from "../base/units/duration-text.js";
import { countText, nameText } from "../base/words.js";
import type { ReplicationModel } from "../cluster/applications/rules/model.js";
import type { Model } from "../cluster/model/model.js";
import { hasUnpricedControlPlane, pricePerHour } from "../cluster/model/prices.js";
import { centreAt } from "../cluster/network/rules/locations.js";
import type { Centre } from "../topology/topology.js";
import type { LayoutSketch, SketchCentre } from "./layouts-view.js";

export function sketchOf(model: Model): LayoutSketch {
  const { sites, centres } = model.topology;
  const price = pricePerHour(model);
  return {
    ...(price !== undefined && { pricePerHour: price }),
    ...(price !== undefined && hasUnpricedControlPlane(model) && { omitsControlPlane: true }),
    ...(model.clusters && {
      clusterCentres: model.clusters.map((one) => one.centres.map((id) => centres[id]?.name ?? "")),
    }),
    sites: sites.map(({ id, name }) => ({
      name,
      centres: centres.filter(({ site }) => site === id).map((centre) => centreSketch(model, centre)),
    })),
    replication: (model.applications ?? [])
      .filter(({ serves }) => serves === "primary")
      .map(({ name, members, replication }) => ({
        of: name,
        pods: members.reduce((sum, { replicas }) => sum + replicas, 0),
        mode: modeText(replication),
      })),
  };
}

function modeText({ confirmations, timeoutUs }: ReplicationModel): string {
  if (confirmations === 0) return "asynchronous";
  const replicas = confirmations === "majority" ? "a majority" : countText(confirmations, "replica");
  return `waits ${timeoutUs === Infinity ? "" : `up to ${durationText(timeoutUs)} `}for ${replicas}`;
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
