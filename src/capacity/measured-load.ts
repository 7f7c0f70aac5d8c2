/** Takes `busy` from the measurements of `--usage`, or warns where `workload.load` contradicts them. */

import { percentText } from "../base/metrics/metric-text.ts";
import { sumOf } from "../base/units/lists.ts";
import { listText, nameText } from "../base/words.ts";
import type { Model } from "../cluster/model/model.ts";
import { runningRequestCores } from "../cluster/model/pod-resources.ts";
import { BadInput } from "../experiments/input/bad-input.ts";
import { compileOpened, type OpenedScenario } from "../experiments/input/open-scenario.ts";
import { Problems } from "../kube/read/problems.ts";
import type { PodUsage } from "../kube/read/usage.ts";
import { isWorkload, subjectOf, workloadSize } from "../kube/rules/workload-kinds.ts";
import { calibrationOf, entriesFor } from "../scenario/busy/calibration.ts";
import { podsAtOnce } from "./autoscaled-replicas.ts";
import { loadUsage, usageByWorkload } from "./measured-use.ts";
import { measuredUse } from "./percentile.ts";
import type { PlanOptions } from "./plan-options.ts";
import { withScenario } from "./variant.ts";

/** A measurement contradicts the scenario if one is more than this multiple of the other. */
const DIFFERENCE_MAX = 1.25;

export function withMeasuredLoad(
  opened: OpenedScenario<PlanOptions>,
  warn: (line: string) => void,
): OpenedScenario<PlanOptions> {
  const { usage, busyFromUsage, percentile = 100 } = opened.options;
  const { scenario } = opened.parsed;
  const { load = [] } = scenario.spec.workload ?? {};
  if (busyFromUsage && usage === undefined) throw new BadInput(["--busy-from-usage: expected --usage too"]);
  if (usage === undefined || (load.length === 0 && !busyFromUsage)) return opened;
  // The plan reports the errors of the scenario and of the percentile.
  const model = compileOpened(opened, [], new Problems())?.compiled.model;
  if (model === undefined || !(percentile >= 50 && percentile <= 100)) return opened;
  const calibration = calibrationOf(model);
  const measured = measuredBusy(model, loadUsage(usage), percentile).filter(({ of }) => calibration.has(of));
  if (busyFromUsage && measured.length === 0)
    throw new BadInput([
      "--busy-from-usage: expected the CPU use of a workload that has CPU requests and gets traffic (workload.traffic)",
    ]);
  // An entry that names a workload is more specific than the flag.
  const taken = measured.filter(
    ({ of }) => busyFromUsage && !load.some((one) => one.of === of && (one.cpu ?? one.busy) !== undefined),
  );
  const conflicts = measured.flatMap((one) => {
    const cpuUs = model.load?.costs.get(one.of)?.cpuUs;
    if (cpuUs === undefined || taken.includes(one)) return [];
    const stated = cpuUs / (calibration.get(one.of)?.fullUs ?? 1);
    if (Math.max(stated, one.busy) <= DIFFERENCE_MAX * Math.min(stated, one.busy)) return [];
    return `${nameText(one.of)} (${percentText(stated)} busy, measured ${percentText(one.busy)})`;
  });
  if (conflicts.length > 0)
    warn(
      `${opened.file}: warning: workload.load contradicts --usage for ${listText(conflicts)}; correct it, or remove it and add --busy-from-usage`,
    );
  if (taken.length === 0) return opened;
  const added = taken.map(({ of, busy }) => {
    const entries = entriesFor(of, load);
    const { cpu, ...settings } = entries.cpu ?? entries.busy?.entry ?? {};
    return { ...settings, of, busy: `${Number((100 * busy).toFixed(2))}%` };
  });
  const workload = { ...scenario.spec.workload, load: [...load, ...added] };
  return withScenario(opened, { ...scenario, spec: { ...scenario.spec, workload } });
}

function measuredBusy({ objects, applications = [] }: Model, usage: readonly PodUsage[], percentile: number) {
  const cpu = usage.filter(({ resource }) => resource === "cpu");
  return [...usageByWorkload(objects, cpu).measured].flatMap(([object, own]) => {
    if (!isWorkload(object) || own.length === 0) return [];
    const [of, request] = [subjectOf(object), runningRequestCores(object.template.spec)];
    const uses = Array.from(
      Map.groupBy(own, ({ pod }) => pod).values(),
      (one) => measuredUse(one, percentile).use,
    );
    // `busy` refers to the replicas of the manifest, of which an autoscaler may have run more.
    const scale = Math.max(1, podsAtOnce(own, percentile) / (workloadSize(object) || Infinity));
    const hasPrimary = applications.some(
      (one) => one.serves === "primary" && one.members.some(({ workload }) => workload === of),
    );
    const cores = hasPrimary ? Math.max(...uses) : (scale * sumOf(uses, Number)) / uses.length;
    return request > 0 ? { of, busy: cores / request } : [];
  });
}
