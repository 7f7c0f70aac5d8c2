/**
 * Finds pods that cannot start because another workload uses their ReadWriteOnce volume on another node. The replicas
 * of one workload that share a volume belong to the rule `single-volume` instead.
 */
import { NO_HARM } from "../../base/check/result.ts";
import type { ConditionRow } from "../../base/metrics/conditions.ts";
import { sortTexts } from "../../base/units/lists.ts";
import { formatDuration, type Micros } from "../../base/units/time.ts";
import { listText, nameText, subjectText } from "../../base/words.ts";
import type { ScenarioFields } from "../../scenario/schema/scenario.ts";
import { exclusiveClaims } from "../detection/workload-facts.ts";
import { outageTitle, type TitleParts } from "../titles.ts";
import { separatedPlacement } from "../trials/placement.ts";
import type { TrialSetup } from "../trials/setup.ts";
import type { Simulator, TrialRun } from "../trials/simulator.ts";
import { coversServices, type Symptom } from "../trials/types.ts";
import type { Detected, Explanation, Impact, Rule } from "./rule.ts";

export const sharedVolume: Rule = {
  summary: "Workloads that need one volume on different nodes",
  help: {
    description:
      "Several workloads use one ReadWriteOnce claim. Its disk attaches to one node at a time, but the scheduler does not keep their pods on one node. A pod that lands on another node stays in ContainerCreating with a Multi-Attach error for as long as the other pod runs. That can happen at the first start, or whenever a drain or rollout replaces a pod. The finding is critical if the pods' own rules keep them apart and a Service is down, or in a snapshot. Otherwise it is a warning.",
    remedy:
      "Use a ReadWriteMany volume or an object store, or give each workload its own claim. A required pod affinity also keeps the pods on one node, but they then fail together. If the storage needs no attachment, add its StorageClass to the manifests.",
    example:
      "kind: PersistentVolumeClaim\nspec:\n  accessModes: [ReadWriteMany]\n  storageClassName: example-nfs",
  },
  detect: { outage: volumeHeldElsewhere, atStart: unattachedAtStart, atUnluckyStart: unattachedIfSeparated },
  title,
  treatment: {
    candidates: [],
    advice:
      "Use a ReadWriteMany volume, give each workload its own claim, or keep the pods on one node with a required pod affinity.",
  },
};

function title(parts: TitleParts): string {
  const { trial, figures, name, object, isAvoidable } = parts;
  if (trial.kind !== "start") return outageTitle(parts);
  if (!figures.untilRepair)
    return `the pods that share the claim ${object} ${isAvoidable ? "may not" : "cannot"} all start`;
  return `${name} ${isAvoidable ? "can be down" : "cannot start"} while another node has its volume`;
}

/** Finds the pods that never start, even without a failure. */
function unattachedAtStart(setup: TrialSetup): Detected<Symptom>[] {
  const { job, start, warmUpUs } = setup;
  return coversServices(job) ? unattachedIn(setup, start, { horizon: formatDuration(warmUpUs) }) : [];
}

/** Finds the pods that do not start if the scheduler puts them on different nodes. */
function unattachedIfSeparated(setup: TrialSetup, simulator: Simulator): Detected<Symptom>[] {
  const claims = [...setup.workloads.keys()].flatMap((name) => [...new Set(sharedClaims(setup, name))]);
  if (new Set(claims).size === claims.length) return [];
  const replay = {
    ...separatedPlacement(setup, simulator).fields,
    horizon: formatDuration(setup.warmUpUs),
  };
  return unattachedIn(setup, simulator.run(simulator.compile(replay)), replay);
}

function unattachedIn(setup: TrialSetup, run: TrialRun, replay: ScenarioFields): Detected<Symptom>[] {
  return multiAttachErrors(run, run.model.horizonUs).flatMap((row): Detected<Symptom>[] => {
    const explanation = explain(setup, row);
    if (explanation === undefined || setup.job.supporting.includes(row.of)) return [];
    const down = [...run.histories].flatMap(([service, { successRates }]) =>
      (successRates.at(-1) ?? 0) === 0 && run.result.backends?.[service]?.includes(row.of) ? service : [],
    );
    const symptom: Detected<Symptom> = {
      ...explanation,
      severity: "warning",
      trial: { kind: "start", target: "" },
      figures: { ...NO_HARM, missingPods: row.amount },
      involved: explanation.workloads,
      replay,
    };
    const figures = { ...symptom.figures, lowestSuccessRate: 0, untilRepair: true };
    if (down.length === 0) return [symptom];
    return down.map((service) => ({ ...symptom, severity: "critical", service, figures }));
  });
}

function sharedClaims(setup: TrialSetup, workload: string): string[] {
  return exclusiveClaims(setup, workload).flatMap(({ shared }) => shared ?? []);
}

/** Explains an outage that lasts because the trial has moved such pods apart. */
function volumeHeldElsewhere({ setup, run, timed, target, figures }: Impact): Explanation | undefined {
  if (!figures.untilRepair) return undefined;
  const row = multiAttachErrors(run, timed.untilUs).find(({ of }) => target.backends.includes(of));
  return row && explain(setup, row);
}

/** Returns the errors that begin before a time, and last at least until then. */
function multiAttachErrors({ result }: TrialRun, atUs: Micros): ConditionRow[] {
  return (result.conditions ?? []).filter(
    ({ cause, fromUs, untilUs }) => cause === "multiAttach" && fromUs < atUs && (untilUs ?? atUs) >= atUs,
  );
}

function explain(setup: TrialSetup, { facts }: ConditionRow): Explanation | undefined {
  const object = `persistentvolumeclaim/${facts?.claim}`;
  const workloads = sortTexts(
    [...setup.workloads.keys()].filter((name) => sharedClaims(setup, name).includes(object)),
  );
  if (workloads.length < 2) return undefined;
  return {
    workloads,
    object,
    why: `${listText(workloads.map(subjectText))} use the ReadWriteOnce claim ${nameText(object)}, which attaches to one node at a time. The scheduler can put their pods on different nodes, as it did here, and the later pod then cannot start (Multi-Attach error).`,
    field: { object, setting: "accessModes" },
    path: ["spec", "accessModes"],
  };
}
