/**
 * Writes two designs of the generator as files that extend the study: a warm standby, and a cluster in each centre. A file
 * has only what the design changes. The times that the study has too are inherited, and the others are placeholders.
 */

import { present } from "../../../base/assert.ts";
import { isScalable, subjectOf } from "../../../kube/rules/workload-kinds.ts";
import { ETCD_DEFAULTS } from "../../defaults.ts";
import { type Arrangement, inTurn, primaryCluster } from "../../designs/arrangement.ts";
import { designClusters } from "../../designs/clusters.ts";
import { designApplications, designData, designNetwork, designOverrides } from "../../designs/fields.ts";
import { type DesignInput, designInputOf } from "../../designs/input.ts";
import { acrossClustersOf } from "../../designs/replication.ts";
import type { DesignRunbook } from "../../designs/runbooks.ts";
import { type StoreChoice, storesOf } from "../../designs/stores.ts";
import { guaranteeingChoice } from "../../designs/synchronous.ts";
import { actionOf, INHERIT, timedAs } from "../../extends/inherited-times.ts";
import type { ActorInput, StepInput } from "../../schema/actors.ts";
import type { DataInput } from "../../schema/data.ts";
import { estimateLayout } from "../nodes.ts";
import { type Contribution, combined } from "../part.ts";
import { inline } from "../text.ts";
import { actors } from "./actors.ts";
import type { Alternative, Study } from "./alternatives.ts";
import { guaranteeNotes } from "./guarantees.ts";
import { nodePools } from "./infrastructure.ts";
import { itemPaths, marked, onOneLine } from "./placeholder.ts";
import { PLACEHOLDERS } from "./placeholder-table.ts";
import { backupPlaceOf, goalOf, runbooksWithBackups } from "./recovery.ts";
import { centresOf, homeOf } from "./sites.ts";
import { BACKUP, backupMarks, LAG } from "./stores.ts";

const ABOUT_NODES =
  "It keeps the nodes of that file. `seatrial plan --layouts` sizes them for this design, so its price can differ.";

export function clusterAlternatives(study: Study): Alternative[] {
  const { spec, model, sites } = study;
  if (centresOf(sites).length < 2) return [];
  const input = designInputOf(spec, model, homeOf(sites).name, storesOf(model));
  const alternative = (
    layout: "warmStandby" | "clusterPerCentre",
    name: string,
    subject: string,
  ): Alternative => {
    const design = {
      layout,
      etcd: layout === "warmStandby" ? inTurn(ETCD_DEFAULTS.membersCount, input.home) : undefined,
      stores: input.stores.map((store) => guaranteeingChoice(store, layout, input)),
      addsNodes: false,
    };
    return { name, subject, remark: ABOUT_NODES, ...changesOf(design, input, study) };
  };
  return [
    ...(sites.length > 1
      ? [alternative("warmStandby", "standby", `a cluster in ${input.homeSite} and a warm standby`)]
      : []),
    alternative("clusterPerCentre", "cluster-per-centre", "a cluster in each centre"),
  ];
}

function changesOf(
  design: Arrangement,
  input: DesignInput,
  study: Study,
): Pick<Alternative, "parts" | "patch"> {
  const goal = goalOf(study.sites);
  const clusters = present(designClusters(design, input, goal), "the design has several clusters");
  const runbooks = runbooksWithBackups(design, input, goal, study.stores);
  const inherited = study.spec.actors ?? [];
  const people = actors(withInheritedTimes(runbooks, inherited), {
    ...(inherited.length > 0 && { waits: { for: INHERIT, after: INHERIT } }),
    wayBackComment: "the way back, after the repair",
  });
  const patched = actorPatches(people.spec?.actors ?? [], inherited);
  const example = {
    sites: [
      { name: input.homeSite, centres: [{ name: input.home[0], nodePools: [{ name: "POOL", count: 9 }] }] },
    ],
  };
  return {
    parts: [
      nodesForStores(design, input, study),
      {
        spec: { clusters },
        comments: {
          controlPlane: "each cluster has three etcd members in its own centres",
          clusters: `if pods stay Pending, add nodes here, as in topology: ${inline(example)}`,
        },
      },
      onOneLine("controlPlane"),
      networkChanges(design, input),
      ruleChanges(design, input),
      replicaChanges(design, input),
      dataChanges(design, input, runbooks, study),
      people,
    ],
    patch: { controlPlane: { etcd: { members: null } }, ...(patched.length > 0 && { actors: patched }) },
  };
}

/** A step inherits its time if the study has the same one for that action. */
function withInheritedTimes(
  runbooks: readonly DesignRunbook[],
  inherited: readonly ActorInput[],
): DesignRunbook[] {
  const keyOf = (step: StepInput): string => JSON.stringify([timedAs(actionOf(step)), step.duration]);
  const known = new Set(inherited.flatMap((actor) => actor.do.map(keyOf)));
  return runbooks.map((runbook) => ({
    ...runbook,
    steps: runbook.steps.map((step) => (known.has(keyOf(step)) ? { ...step, duration: INHERIT } : step)),
  }));
}

function actorPatches(written: readonly ActorInput[], inherited: readonly ActorInput[]): object[] {
  const isAmong = (all: readonly ActorInput[], name: string): boolean =>
    all.some((actor) => actor.name === name);
  return [
    ...written.map(({ name, ...actor }) => ({
      name,
      ...(isAmong(inherited, name) && { $patch: "replace" }),
      ...actor,
    })),
    ...inherited.flatMap(({ name }) => (isAmong(written, name) ? [] : { name, $patch: "delete" })),
  ];
}

function networkChanges(design: Arrangement, input: DesignInput): Contribution {
  const { entryPoints = [], globalServices } = designNetwork(design, input) ?? {};
  const changed = entryPoints.flatMap((entry) => {
    if (entry.kind !== "dns") return [];
    const { name, kind, prefer, weights } = entry;
    return { name, kind, ...(prefer && { prefer }), ...(weights && { weights }) };
  });
  return { spec: { network: { entryPoints: changed, ...(globalServices && { globalServices }) } } };
}

/** The generator appends its rules to those of the study, which keep the lag and the choice of the replica to promote. */
function ruleChanges(design: Arrangement, input: DesignInput): Contribution {
  const added = designApplications(design, input)?.rules?.slice(input.spec.applications?.rules?.length) ?? [];
  const rules = added.map(({ replication, ...rule }) =>
    replication ? { ...rule, replication: { mode: replication.mode, replicas: replication.replicas } } : rule,
  );
  return combined([
    rules.length > 0 ? { spec: { applications: { rules } } } : {},
    guaranteeNotes(design, input, rules),
  ]);
}

function replicaChanges(design: Arrangement, input: DesignInput): Contribution {
  const overrides = designOverrides(design, input)?.slice(input.spec.workload?.overrides?.length) ?? [];
  if (overrides.length === 0) return {};
  return {
    spec: { workload: { overrides } },
    comments: {
      "workload.overrides": "a spare replica, so that the loss of a node stops no synchronous writes",
    },
  };
}

/** A standby cluster has the lag of the store's replicas, if the study has one. */
function dataChanges(
  design: Arrangement,
  input: DesignInput,
  runbooks: readonly DesignRunbook[],
  { stores }: Study,
): Contribution {
  const data = (designData(design, input) ?? []).flatMap(({ of, acrossClusters, backup }): DataInput | [] => {
    if (acrossClusters === undefined) return [];
    const { mode } = acrossClusters;
    const hasLag = stores.some((store) => store.of === of && store.replication !== undefined);
    const location = backup ? undefined : backupPlaceOf(of, runbooks, input);
    return {
      of,
      acrossClusters: { mode, ...(mode !== "none" && !hasLag && { lag: LAG }) },
      ...(location && { backup: { ...BACKUP, in: location } }),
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

/**
 * A centre of the study has nodes for its part of a store after the loss of another centre, but a cluster in one centre
 * has all members. The further nodes are pools of their own, so that the study's counts still apply.
 */
function nodesForStores(design: Arrangement, input: DesignInput, { model, sites }: Study): Contribution {
  if (primaryCluster(design, input).length > 1) return {};
  const centres = centresOf(sites);
  const placed = design.stores.filter((choice) => choice.centres !== undefined && choice.replicas > 1);
  const furtherOf = (members: number, { replicas }: StoreChoice): number =>
    members - Math.floor(replicas / (centres.length - 1));
  const further = model.objects.filter(isScalable).flatMap((workload) => {
    const choice = placed.find(({ store }) => store.of === subjectOf(workload));
    const replicas = choice ? furtherOf(choice.replicas, choice) : 0;
    return replicas > 0 ? { ...workload, replicas } : [];
  });
  if (further.length === 0) return {};
  const pools = estimateLayout(further, 1, { zones: centres.slice(0, 1) }).pools;
  const areAllFull =
    design.layout === "clusterPerCentre" &&
    placed.some(
      (choice) =>
        furtherOf(acrossClustersOf(choice, design, input)?.standbyReplicas ?? choice.replicas, choice) > 0,
    );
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
