/** Writes the scenario with which `seatrial run` repeats a shortage that placement has found. */
import { formatDuration } from "../base/units/time.ts";
import type { Model } from "../cluster/model/model.ts";
import type { PinnedShortage } from "../placement/pools/shortage.ts";
import type { Scenario } from "../scenario/schema/scenario.ts";
import { lossUs } from "./variant.ts";

/** `planned` has the counts. Of its actors, only those of the user's scenario `given` stay, and the shortage has its own drains. */
export function withShortage(
  planned: Scenario,
  { layout, loss, drained }: PinnedShortage,
  given: Scenario,
  model: Model,
): Scenario {
  const { spec } = planned;
  const own = (spec.actors ?? []).filter(({ name }) => given.spec.actors?.some((one) => one.name === name));
  const drains = drained.map((node) => ({
    name: `empty-${node}`,
    at: formatDuration(lossUs(model)),
    do: [{ drain: { node } }],
  }));
  const placement = Array.from(
    Map.groupBy(layout, ({ workload }) => workload),
    ([of, pods]) => ({ of, nodes: pods.map(({ node }) => node), exact: true }),
  );
  const failures = (spec.failures ?? [])
    .slice(0, 1)
    .flatMap(({ kind, at }) => (loss ? { name: "loss", kind, scope: { [loss.scope]: loss.of }, at } : []));
  const actors = [...own, ...drains];
  return {
    ...planned,
    spec: {
      ...spec,
      workload: { ...spec.workload, placement },
      failures,
      actors: actors.length > 0 ? actors : undefined,
    },
  };
}
