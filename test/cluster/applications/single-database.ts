/** A database with one pod, on two nodes in each of the zones a and b (the city) and c. It starts in the zone a. */

import { releasedKindOf } from "../../../src/assessment/released-reasons.ts";
import { present } from "../../../src/base/assert.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { objectiveContext } from "../../../src/experiments/runner/objective-context.ts";
import { evaluateObjectives } from "../../../src/experiments/runner/objectives.ts";
import { summarise } from "../../../src/experiments/statistics/summary.ts";
import { trialFactsOf } from "../../../src/outages/trial-facts.ts";
import { compileObjectives } from "../../../src/scenario/objectives.ts";
import { judgeRuns } from "../../assessment/judgement/judge-runs.ts";
import { compiledOf } from "../scenarios.ts";
import { scenarioText, service } from "./harness.ts";

const ZONE = "topology.kubernetes.io/zone";
const nodePools = [{ name: "w", count: 2, allocatable: { cpu: "8", memory: "32Gi" } }];
const TOPOLOGY = {
  sites: [
    { name: "city", centres: ["a", "b"].map((name) => ({ name, nodePools })) },
    { name: "remote", centres: [{ name: "c", nodePools }, { name: "control" }] },
  ],
};
const CLAIM = {
  storageClassName: "disk",
  accessModes: ["ReadWriteOnce"],
  resources: { requests: { storage: "1Gi" } },
};

export const VOLUMES = {
  none: [],
  emptyDir: [{ name: "data", emptyDir: {} }],
  hostPath: [{ name: "data", hostPath: { path: "/mnt/db" } }],
  claim: [{ name: "data", persistentVolumeClaim: { claimName: "db" } }],
};

export interface Database {
  readonly kind?: "Deployment" | "StatefulSet";
  readonly image?: string;
  readonly storage: keyof typeof VOLUMES;
  readonly pod?: object;
  /** Replaces fields of the class of its claim. */
  readonly storageClass?: object;
}

export const subjectOf = ({ kind = "Deployment" }: Database) => `${kind.toLowerCase()}/default/db`;

export function objectsOf({
  kind = "Deployment",
  image = "postgres:16",
  storage,
  pod,
  storageClass,
}: Database): object[] {
  const labels = { app: "db" };
  const hasTemplate = kind === "StatefulSet" && storage === "claim";
  const preference = { matchExpressions: [{ key: ZONE, operator: "In", values: ["a"] }] };
  const spec = {
    affinity: {
      nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] },
    },
    containers: [{ name: "main", image }],
    volumes: hasTemplate ? [] : VOLUMES[storage],
    ...pod,
  };
  return [
    {
      apiVersion: "apps/v1",
      kind,
      metadata: { name: "db" },
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec },
        ...(hasTemplate && { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: CLAIM }] }),
      },
    },
    service("db", labels),
    { apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "db" }, spec: CLAIM },
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: { name: "disk" },
      provisioner: "ebs.csi.aws.com",
      volumeBindingMode: "WaitForFirstConsumer",
      allowedTopologies: [{ matchLabelExpressions: [{ key: ZONE, values: ["a", "b", "c"] }] }],
      ...storageClass,
    },
  ];
}

type Objectives = Parameters<typeof compileObjectives>[0];
type Spec = Record<string, unknown> & { readonly objectives?: Objectives };

const NO_LOSS = { metric: "rpo", of: "*", atMost: "0s", over: "worst" } as const;
const ANY_OUTAGE = { metric: "availability", of: "*", atLeast: 0 } as const;

/** The users are in the zone c. Without `objectives`, every store has an RPO objective of 0s. */
export function compileDatabase(database: Database, { objectives = [NO_LOSS], ...spec }: Spec) {
  return compiledOf(scenarioText(objectsOf(database), { topology: TOPOLOGY, objectives, ...spec }, ["db"]));
}

export function runDatabase(database: Database, { objectives = [NO_LOSS], ...spec }: Spec) {
  const compiled = compileDatabase(database, { objectives, ...spec });
  const { model } = compiled;
  const run = simulate(model, present(compiled.policies[0], "a policy"), 0, { checkInvariants: true });
  const bounds = compileObjectives([...objectives, ANY_OUTAGE]);
  const policies = [run.policy];
  const { rows } = summarise(policies, [run]);
  const verdicts = evaluateObjectives(bounds, policies, rows, objectiveContext(model, [run]));
  const { result, reasons } = judgeRuns({ ...trialFactsOf(compiled), runs: [run], verdicts }, run.policy, {
    objectives: bounds,
  });
  const find = (name: string, of: string) => run.metrics.find((one) => one.metric === name && one.of === of);
  const rpo = find("rpo", subjectOf(database));
  return {
    model,
    result,
    reasons: reasons.map(releasedKindOf),
    rpo: rpo?.censored ? Infinity : rpo?.value,
    lostSeconds: present(find("requestsLost", "service/default/db"), "db has users").value / 10,
    refusals: run.runbooks?.flatMap(({ steps }) => steps.flatMap(({ refusal }) => refusal ?? [])),
  };
}

/** The steps that restore the database in the remote site, if it was in the city. */
export function restoreSteps(database: Database): object[] {
  const of = subjectOf(database);
  return [
    { fence: { of, in: "city" } },
    { cordon: { site: "city" } },
    { deletePods: { of, in: "city", force: true, claims: database.storage === "claim" } },
    { restoreData: { of, in: "remote" } },
  ];
}

export const backupOf = (database: Database, location = "remote") => [
  { of: subjectOf(database), writes: "10/s", backup: { every: "1m", in: location, restore: "1m" } },
];
