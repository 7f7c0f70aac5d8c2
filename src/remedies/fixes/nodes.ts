/** More nodes in the pools of `spec.topology`. Each unit is one node, and its subject is `nodepool/CENTRE/POOL`. */
import { formatSubject, parseSubject } from "../../base/metrics/subject.ts";
import { counted } from "../../base/text-table.ts";
import { placeText, termFor } from "../../base/topology-terms.ts";
import type { YamlPath } from "../../kube/read/yaml-document.ts";
import type { NodePoolInput } from "../../scenario/schema/topology.ts";
import { itemsAt } from "../workloads/remedy.ts";
import type { EditedFiles } from "./files.ts";
import { defineFixes, eachOf, type Proposal, RANK, type Situation } from "./fix.ts";
import { BEFORE, scenarioOnlyStep } from "./manual-steps.ts";
import { missingNodes, type Pool } from "./missing-nodes.ts";

export const FIXES = defineFixes({
  /** A higher limit of an autoscaler costs nothing until the failure, so it comes before nodes that always run. */
  nodes: {
    rank: RANK.costly,
    alternatives: eachOf(higherMaximum, oneMoreNode),
    units: (situation) => {
      const missing = missingNodes(situation, poolsOf(situation.files));
      const subjects = missing.map(({ centre, name }) =>
        formatSubject({ kind: "nodepool", namespace: centre, name }),
      );
      return subjects.length > 0 ? subjects : [situation.subject];
    },
  },
});

function higherMaximum(situation: Situation): ReturnType<Proposal> {
  const { files, run } = situation;
  const [now, original] = [files, files.original].map((one) => poolIn(one, situation.subject));
  const isAtLimit = run.conditions?.some(({ condition }) => condition === "noNewNode");
  if (!isAtLimit || now?.pool === undefined || original?.pool === undefined) return undefined;
  const max = (now.pool.max ?? now.pool.count) + 1;
  return {
    of: poolText(situation),
    summary: `max ${original.pool.max ?? original.pool.count} -> ${max} nodes`,
    topic: "max",
    edits: files.set(now.path, { max }),
    caveats: ["The autoscaler's nodes are paid for while they run."],
    manualSteps: [
      scenarioOnlyStep(`Raise the autoscaler's maximum for ${poolText(situation)} to ${max} nodes`),
    ],
  };
}

function oneMoreNode(situation: Situation): ReturnType<Proposal> {
  const { files, subject } = situation;
  const [now, original] = [files, files.original].map((one) => poolIn(one, subject));
  if (now === undefined)
    return {
      obstacle:
        "More nodes need a node pool in spec.topology that survives the failure and can run the pods.",
    };
  const { pool, path } = now;
  const count = (pool?.count ?? 0) + 1;
  // A new pool is a copy of the one in another centre.
  const like =
    pool ??
    centresOf(files)
      .flatMap(({ pools }) => pools)
      .find(({ name }) => name === parseSubject(subject).name);
  const members = {
    ...(pool === undefined && like),
    count,
    // The autoscaler would remove a node above its minimum.
    ...(like?.min !== undefined && { min: pool ? like.min + 1 : count }),
    ...(like?.max !== undefined && { max: Math.max(like.max, count) }),
  };
  const place = poolText(situation);
  const minimum = members.min === undefined ? "" : `, with a minimum of ${members.min} for its autoscaler`;
  return {
    of: place,
    summary: `${original?.pool?.count ?? 0} -> ${counted(count, "node")}`,
    topic: "count",
    edits: pool
      ? files.set(path, members)
      : files.set(path.slice(0, -2), { nodePools: [...now.pools, members] }),
    caveats: [],
    manualSteps: [
      scenarioOnlyStep(`${BEFORE} grow ${place} to ${counted(count, "node")}${minimum}`),
      ...(original?.pool?.count
        ? []
        : [
            `Once the nodes of ${place} are Ready, restart the pods that should use them. Running pods do not move.`,
          ]),
    ],
  };
}

/** For example `centre c`, or `pool web in zone c` if there are several pools. */
function poolText({ files, model, subject }: Situation): string {
  const { namespace: centre = "", name } = parseSubject(subject);
  const place = placeText(termFor("centre", model.terms), centre);
  return centresOf(files).every(({ pools }) => pools.every((one) => one.name === name))
    ? place
    : `pool ${name} in ${place}`;
}

/** Returns every pool in every centre, except for those whose size `--nodes` overrides. */
function poolsOf(files: EditedFiles): Pool[] {
  const centres = centresOf(files);
  const names = new Set(centres.flatMap(({ pools }) => pools.map(({ name }) => name)));
  const fixed = (files.opened.options.nodes ?? []).map(({ pool }) => pool);
  return centres.flatMap(({ centre, pools }) =>
    [...names]
      .filter((name) => !fixed.includes(name) && !fixed.includes(`${centre}/${name}`))
      .map((name) => ({ centre, name, count: pools.find((one) => one.name === name)?.count })),
  );
}

/** Returns undefined unless the subject is a pool. `pool` is undefined if the centre lacks it. */
function poolIn(files: EditedFiles, subject: string) {
  const { kind, namespace, name } = parseSubject(subject);
  const own = centresOf(files).find(({ centre }) => kind === "nodepool" && centre === namespace);
  const index = own?.pools.findIndex((one) => one.name === name) ?? -1;
  return own && { pools: own.pools, pool: own.pools[index], path: [...own.path, index] };
}

export function centresOf(
  files: EditedFiles,
): { centre: string; path: YamlPath; pools: readonly NodePoolInput[] }[] {
  // An earlier change can have added a site or a centre.
  const itemsOf = (path: YamlPath) => itemsAt(files.field(path), []);
  return itemsOf(["topology", "sites"]).flatMap((_, site) =>
    itemsOf(["topology", "sites", site, "centres"]).map(({ name }, centre) => {
      const path = ["topology", "sites", site, "centres", centre, "nodePools"];
      return { centre: String(name), path, pools: (files.field(path) ?? []) as NodePoolInput[] };
    }),
  );
}
