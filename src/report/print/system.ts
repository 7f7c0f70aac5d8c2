/** Describes the simulated system for its drawing: what each centre holds, and the links between the centres. */

import { amountText } from "../../base/metrics/metric-text.ts";
import type { CompactRun } from "../../base/metrics/replication.ts";
import { sumOf } from "../../base/units/lists.ts";
import { milliValue } from "../../base/units/quantity.ts";
import { countText, listText, nameText } from "../../base/words.ts";
import { backupCentresOf } from "../../cluster/applications/rules/model.ts";
import { storeRulesOf } from "../../cluster/applications/rules/places.ts";
import type { Model } from "../../cluster/model/model.ts";
import { mean } from "../../engine/variates.ts";
import { isScalable, subjectOf } from "../../kube/rules/workload-kinds.ts";
import { firstFailureUs } from "../../outages/recovery-time.ts";
import { sketchOf } from "../layout-sketch.ts";
import { delayText } from "./inputs.ts";

export interface SystemDrawing {
  readonly sites: readonly {
    readonly name: string;
    readonly centres: readonly { readonly name: string; readonly lines: readonly string[] }[];
  }[];
  /** `from` and `to` count the centres from the left. */
  readonly links: readonly { readonly from: number; readonly to: number; readonly text: string }[];
  readonly caption: string;
}

/** Those of five centres. The table of inputs has all. */
const LINKS_MAX = 10;
const WORKLOADS_MAX = 24;

/** The members of the stores are where `run` had them before its failure. */
export function systemOf(model: Model, run: CompactRun | undefined): SystemDrawing {
  const { topology, traffic } = model;
  const { sites, clusters = [] } = sketchOf(model);
  const order = sites.flatMap(({ centres }) => centres.map(({ name }) => name));
  const columnOf = (id: number): number => order.indexOf(topology.centres[id]?.name ?? "");
  const copies = copiesOf(model, run);
  // Each of several clusters has its own numbers.
  const workloads = (clusters.length > 1 ? [] : model.objects)
    .filter(isScalable)
    .map((one) => `${nameText(subjectOf(one))} (${one.replicas})`);
  const hasEtcd = clusters.some(({ voters }) => voters > 0);
  const links = topology.links
    .filter(({ from, to }) => columnOf(from) < columnOf(to))
    .sort((a, b) => a.to - a.from - (b.to - b.from));
  return {
    sites: sites.map((site) => ({
      name: site.name,
      centres: site.centres.map(({ name, nodes, voters, learners, isStandby, data }) => {
        const isHere = ({ centre }: { readonly centre: number }) => order[columnOf(centre)] === name;
        const own = topology.nodes.filter((one) => isHere(one) && one.joinsAtUs === undefined);
        const cores = sumOf(own, ({ allocatable }) => milliValue(allocatable.cpu ?? 0n)) / 1000;
        const cluster = clusters.length > 1 && clusters.find(({ centres }) => centres.includes(name));
        const held = [
          ...copies.filter(isHere),
          ...data.map(({ of, role }) => ({ of, role: ROLE_TEXTS[role] })),
        ];
        const lines = [
          cluster && `Cluster ${cluster.name}`,
          isStandby && "A standby cluster, not simulated",
          `${countText(nodes, "node")}, ${amountText(cores, "")} cores`,
          voters > 0 && `● etcd: ${countText(voters, "member")}`,
          learners > 0 && `○ etcd: ${countText(learners, "learner")}`,
          ...Array.from(
            Map.groupBy(held, ({ of }) => nameText(of)),
            ([store, all]) => {
              const roles = [...Map.groupBy(all, ({ role }) => role)];
              return `■ ${store}: ${roles.map(([role, { length }]) => (role === "member" || length > 1 ? countText(length, role) : role)).join(", ")}`;
            },
          ),
        ];
        return { name, lines: lines.filter((line) => typeof line === "string") };
      }),
    })),
    links: links.slice(0, LINKS_MAX).map(({ from, to, oneWayUs, bytesPerSecond }) => ({
      from: columnOf(from),
      to: columnOf(to),
      text: `${order[columnOf(from)]} to ${order[columnOf(to)]}: ${delayText(mean(oneWayUs))}${bytesPerSecond ? `, ${amountText(bytesPerSecond / 125e6, "")} Gbit/s` : ""}`,
    })),
    caption: [
      traffic.length > 0 &&
        `Users call ${listText([...new Set(traffic.map((one) => nameText(`service/${one.namespace}/${one.service}`)))], 8)}.`,
      workloads.length > 0 && `The workloads and their replicas are ${listText(workloads, WORKLOADS_MAX)}.`,
      clusters.length === 1 && order.length > 1 && "There is one cluster.",
      !hasEtcd && "Its etcd is not simulated, and is assumed to keep working.",
      copies.some(({ role }) => role === "member") &&
        "The members of the stores are shown as one run placed them.",
      links.length > 0 &&
        `${links.length > LINKS_MAX ? `The first ${LINKS_MAX} links are shown, with their` : "Each link has its"} one-way delay.`,
    ]
      .filter(Boolean)
      .join(" "),
  };
}

const ROLE_TEXTS = {
  primary: "primary",
  replica: "replica",
  sync: "synchronous replica",
  semiSync: "semi-synchronous replica",
  async: "asynchronous replica",
};

function copiesOf(model: Model, run: CompactRun | undefined): { of: string; centre: number; role: string }[] {
  const atUs = run?.failures.length ? firstFailureUs(run) : model.warmUpUs;
  const stores = storeRulesOf(model);
  const names = new Set([
    ...stores.flatMap(({ members }) => members.map(({ workload }) => workload)),
    ...(model.singleStores ?? []).map(({ of }) => of),
  ]);
  const placed = (of: string, role: string, centres: readonly number[] = []) =>
    centres.map((centre) => ({ of, centre, role }));
  return [
    ...(run?.facts.dataPods ?? [])
      .filter(
        ({ workload, readyUs, endedUs }) =>
          names.has(workload) && readyUs <= atUs && (endedUs ?? atUs) >= atUs,
      )
      .flatMap(({ workload, centre }) => placed(workload, "member", [centre])),
    ...(model.placedStores ?? []).flatMap(({ name, centres, witnesses, standby }) => [
      ...placed(name, "primary", centres.slice(0, 1)),
      ...placed(name, "replica", centres.slice(1)),
      ...placed(name, "voter", witnesses),
      ...placed(name, "standby", standby?.centres),
    ]),
    ...stores.flatMap(({ name, recovery }) =>
      placed(name, "delayed replica", recovery?.delayedReplica?.centres),
    ),
    ...stores.flatMap(({ name, recovery }) => placed(name, "backup", backupCentresOf(recovery))),
  ];
}
