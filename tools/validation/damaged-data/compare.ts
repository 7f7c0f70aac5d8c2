/** Simulates the setup of a recorded trial, and compares the copy that it restores with the best one in the recording. */
import { present } from "../../../src/base/assert.ts";
import type { CopySource } from "../../../src/base/metrics/damage-facts.ts";
import { runModel } from "../../../src/cluster/simulate.ts";
import { compileScenario } from "../recorded-scenarios.ts";
import type { DamageSetup, DamageTrial, RecordedCopy } from "./recording.ts";

const STORE = "statefulset/default/db";
const NOTICE_SECONDS = 60;
const TOLERANCE_SECONDS = 1;
const RECORDED_KINDS: Readonly<Record<CopySource["kind"], RecordedCopy["kind"]>> = {
  backup: "backup",
  pointInTime: "archivedLog",
  delayedReplica: "delayedReplica",
};

/** Returns each difference as a sentence. The list is empty if the model agrees. */
export function differencesFrom({ setup, copies }: DamageTrial, writesPerSecond: number): string[] {
  const [best] = copies
    .flatMap(({ kind, writesLost }) => (writesLost === undefined ? [] : [{ kind, writesLost }]))
    .sort((a, b) => a.writesLost - b.writesLost);
  const predicted = predict(setup, writesPerSecond);
  if (best === undefined || predicted.kind !== best.kind)
    return [`${setup.name}: the newest clean copy was ${best?.kind}, not ${predicted.kind}`];
  return Math.abs(predicted.writesLost - best.writesLost) <= writesPerSecond * TOLERANCE_SECONDS
    ? []
    : [`${setup.name}: ${best.writesLost} writes were lost, not ${predicted.writesLost}`];
}

function predict(setup: DamageSetup, writesPerSecond: number) {
  const { model, policy } = compileScenario(JSON.stringify(scenarioOf(setup, writesPerSecond)));
  const { metrics, conditions } = runModel(model, policy, 0, {}).results(0);
  const damage = conditions?.find(({ condition }) => condition === "dataDamaged")?.facts?.damage;
  const { copy } = present(damage, "the run records its damage");
  const lost = metrics.find(({ metric, of }) => metric === "writesLost" && of === STORE);
  return {
    kind: copy && RECORDED_KINDS[copy.source.kind],
    writesLost: present(lost, "a store with a rate of writes counts the lost ones").value,
  };
}

/** The times of the restores are made up, as they decide neither the copy nor the loss. */
function scenarioOf(setup: DamageSetup, writesPerSecond: number): object {
  const { backupEvery, archiveEvery, standbyDelay, unnoticedFor, decision } = setup;
  const labels = { app: "db" };
  const pointInTime = archiveEvery && { archiveEvery: `${archiveEvery}s`, replay: "1s" };
  const delayedReplica = standbyDelay && { in: "a", delay: `${standbyDelay}s`, restore: "1s" };
  const database = {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "db" },
    spec: {
      serviceName: "db",
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "db", image: "postgres:15" }] } },
    },
  };
  const nodePools = [{ name: "app", count: 1, allocatable: { cpu: "4", memory: "8Gi" } }];
  const spec = {
    horizon: "3m",
    topology: { sites: [{ name: "city", centres: [{ name: "a", nodePools }] }] },
    workload: { objects: [database] },
    data: [
      {
        of: STORE,
        writes: `${writesPerSecond}/s`,
        backup: { every: `${backupEvery}s`, in: "a", restore: "1s", retention: "1h", pointInTime },
        delayedReplica,
      },
    ],
    failures: [
      {
        kind: "dataDamage",
        scope: { data: STORE },
        at: `${NOTICE_SECONDS}s`,
        unnoticedFor: `${unnoticedFor}s`,
      },
    ],
    actors: [
      { name: "restore", at: `${NOTICE_SECONDS + decision}s`, do: [{ restoreData: { of: STORE, in: "a" } }] },
    ],
  };
  return { apiVersion: "seatrial.dev/v1alpha1", kind: "Scenario", metadata: { name: setup.name }, spec };
}
