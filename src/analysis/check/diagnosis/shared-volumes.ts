/**
 * Finds pods that cannot start because another workload uses their ReadWriteOnce volume on another node. The replicas
 * of one workload that share a volume belong to the rule `single-volume` instead.
 */
import type { ConditionRow } from "../../../base/metrics/conditions.js";
import { sortTexts } from "../../../base/units/lists.js";
import { formatDuration, type Micros } from "../../../base/units/time.js";
import { listText, nameText, subjectText } from "../../../base/words.js";
import type { Fields } from "../../../scenario/init/part.js";
import { separatedPlacement } from "../trials/placement.js";
import type { TrialSetup } from "../trials/setup.js";
import type { Simulator, TrialRun } from "../trials/simulator.js";
import { coversServices, type Symptom } from "../trials/types.js";
import { NO_HARM } from "./cluster.js";
import type { Explanation, Observation } from "./diagnose.js";
import { exclusiveClaims } from "./workload-facts.js";

/** Finds the pods that never start, even without a failure. */
export function unattachedAtStart(setup: TrialSetup): Symptom[] {
  const { job, start, warmUpUs } = setup;
  return coversServices(job) ? unattachedIn(setup, start, { horizon: formatDuration(warmUpUs) }) : [];
}

/** Finds the pods that do not start if the scheduler puts them on different nodes. */
export function unattachedIfSeparated(setup: TrialSetup, simulator: Simulator): Symptom[] {
  const claims = [...setup.workloads.keys()].flatMap((name) => [...new Set(sharedClaims(setup, name))]);
  if (new Set(claims).size === claims.length) return [];
  const replay = {
    ...separatedPlacement(setup, simulator).fields,
    horizon: formatDuration(setup.warmUpUs),
  };
  return unattachedIn(setup, simulator.run(simulator.compile(replay)), replay);
}

function unattachedIn(setup: TrialSetup, run: TrialRun, replay: Fields): Symptom[] {
  return multiAttachErrors(run, run.model.horizonUs).flatMap((row): Symptom[] => {
    const explanation = explain(setup, row);
    if (explanation === undefined || setup.job.supporting.includes(row.of)) return [];
    const down = [...run.histories].flatMap(([service, { successRates }]) =>
      (successRates.at(-1) ?? 0) === 0 && run.result.backends?.[service]?.includes(row.of) ? service : [],
    );
    const symptom: Symptom = {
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
export function volumeHeldElsewhere({
  setup,
  run,
  timed,
  target,
  figures,
}: Observation): Explanation | undefined {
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
    rule: "shared-volume",
    workloads,
    object,
    why: `${listText(workloads.map(subjectText))} use the ReadWriteOnce claim ${nameText(object)}, which attaches to one node at a time. The scheduler can put their pods on different nodes, as it did here, and the later pod then cannot start (Multi-Attach error).`,
    field: ["spec", "accessModes"],
  };
}
