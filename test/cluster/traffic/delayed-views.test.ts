import { expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { DelayedViews } from "../../../src/cluster/traffic/delayed-views.ts";
import { Harness } from "../workload-harness.ts";

it("reports a change once if its update was cancelled and scheduled again for the same time", () => {
  const harness = new Harness({ objects: [] });
  const views = new DelayedViews(harness, "entry-point-view");
  harness.start([{ "entry-point-view": () => views.applyDue() }]);
  let changes = 0;
  const view = views.add(() => changes++);
  for (const isUp of [false, true, false]) views.setActual(view, isUp, () => SECOND);
  harness.runFor(2 * SECOND);
  expect(changes).toBe(1);
});
