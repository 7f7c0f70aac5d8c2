/** Applies remedies of `--try-fixes` to the scenario of a design. They change settings that no design chooses, and no manifests. */
import type { Model } from "../../cluster/model/model.js";
import { DATA_METRICS } from "../../experiments/runner/objectives.js";
import { EditedFiles } from "../../remedies/improvements/files.js";
import { FAILSAFE, FASTER_FAILOVER, SYNCHRONOUS_COPIES } from "../../remedies/improvements/remedies/data.js";
import { PARALLEL_STEPS } from "../../remedies/improvements/remedies/parallel-steps.js";
import { REROUTING, SERVICE_CHECK } from "../../remedies/improvements/remedies/partitions.js";
import type { Change, Proposal, Remedy, Situation } from "../../remedies/improvements/remedies/remedy.js";
import {
  FASTER_ENTRY,
  SHORTER_DEFAULT_TOLERATIONS,
  SHORTER_GRACE_PERIOD,
} from "../../remedies/improvements/remedies/timers.js";
import { isOnLatency, type Objective } from "../../scenario/objectives.js";
import type { Scenario, ScenarioSpec } from "../../scenario/schema/scenario.js";
import type { Basis } from "./basis.js";
import type { Goal } from "./goal.js";

/** `model` is that of the design without fixes. */
export interface DesignFix extends Pick<Situation, "model" | "subjects"> {
  readonly proposal: Proposal;
}

/** The fixes that can affect the `wanted` objectives, or without any, the recovery. */
export function fixesFor(wanted: readonly Objective[], model: Model, { tested }: Goal): DesignFix[] {
  const { applications = [], data = [], actors, network, traffic } = model;
  const fixes = (remedy: Remedy, subjects: readonly string[] = []): DesignFix[] =>
    remedy.map((proposal) => ({ proposal, model, subjects }));
  const isOnData = ({ metric }: Objective): boolean => DATA_METRICS.includes(metric);
  const ofData = wanted.some(isOnData)
    ? fixes(
        SYNCHRONOUS_COPIES,
        data.map(({ of }) => of),
      )
    : [];
  if (wanted.length > 0 && wanted.every((one) => isOnData(one) || isOnLatency(one))) return ofData;
  const stores = applications.map(({ name }) => name);
  const services = traffic.map(({ namespace, service }) => `service/${namespace}/${service}`);
  const needsCheck =
    services.length > 0 &&
    (tested.includes("anyLink") || tested.includes("anyIsolation")) &&
    !network.entryPoints?.some((one) => one.kind === "dns" && one.checkedService);
  return [
    ...fixes(FASTER_ENTRY),
    ...fixes(
      PARALLEL_STEPS,
      actors.map(({ name }) => name),
    ),
    ...fixes(SHORTER_GRACE_PERIOD),
    ...fixes(SHORTER_DEFAULT_TOLERATIONS),
    ...fixes(FASTER_FAILOVER, stores),
    ...fixes(FAILSAFE, stores),
    ...(tested.includes("anyLink") ? fixes(REROUTING) : []),
    ...(needsCheck ? fixes(SERVICE_CHECK, services) : []),
    ...ofData,
  ];
}

/** A fix that does not apply makes no change. */
export function withFixes(
  scenario: Scenario,
  fixes: readonly DesignFix[],
  { opened }: Basis,
): { scenario: Scenario; changes: Change[] } {
  const document = { ...opened.parsed.document, data: scenario };
  let files = new EditedFiles({ ...opened, parsed: { ...opened.parsed, scenario, document } }, []);
  const changes: Change[] = [];
  for (const { proposal, ...situation } of fixes) {
    const change = proposal({ ...situation, files });
    if (change === undefined || "obstacle" in change) continue;
    changes.push(change);
    files = files.with(change.edits);
  }
  return { scenario: { ...scenario, spec: files.field([]) as ScenarioSpec }, changes };
}
