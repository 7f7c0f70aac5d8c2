import { expect, it } from "vitest";
import { MINUTE } from "../../../src/base/units/time.ts";
import { TriggerCauses } from "../../../src/cluster/manual-actions/trigger-causes.ts";
import type { ActorModel } from "../../../src/cluster/model/manual-actions.ts";

const TRIGGERS = {
  serviceDown: { kind: "outage", state: { kind: "serviceDown", namespace: "shop", name: "web" }, forUs: 0 },
  unreachable: { kind: "outage", state: { kind: "unreachable", centres: [0] }, forUs: 0 },
  nodeNotReady: { kind: "nodeNotReady", forUs: 0 },
  podPending: { kind: "podPending", forUs: 0 },
  rolloutFailed: { kind: "rolloutFailed", of: "deployment/shop/web" },
} satisfies Record<string, ActorModel["trigger"]>;

/** In minutes. The trigger's condition holds from minute 20 on. */
interface History {
  readonly failure: number;
  readonly repair?: number;
  readonly rollout?: number;
  readonly step?: number;
}

it.each<[keyof typeof TRIGGERS, History, boolean]>([
  ["serviceDown", { failure: 20 }, true],
  ["serviceDown", { failure: 3 }, true],
  ["serviceDown", { failure: 21 }, false],
  ["serviceDown", { failure: 3, repair: 18 }, true],
  ["serviceDown", { failure: 3, repair: 4 }, false],
  ["serviceDown", { failure: 3, rollout: 19 }, false],
  ["serviceDown", { failure: 3, step: 20 }, false],
  ["serviceDown", { failure: 19, rollout: 3 }, true],
  ["serviceDown", { failure: 19, rollout: 21 }, true],
  ["podPending", { failure: 3, step: 19 }, false],
  ["nodeNotReady", { failure: 18, rollout: 19 }, true],
  ["unreachable", { failure: 18, step: 19 }, true],
  ["rolloutFailed", { failure: 19 }, false],
])("%s after %j is due to the failure: %s", (trigger, { failure, repair, rollout, step }, expected) => {
  const causes = new TriggerCauses(rollout === undefined ? [] : [rollout * MINUTE]);
  causes.failureBegan(0, failure * MINUTE);
  if (repair !== undefined) causes.failureEnded(0, repair * MINUTE);
  if (step !== undefined) causes.changeBegan(step * MINUTE);
  expect(causes.isFailure(TRIGGERS[trigger], 20 * MINUTE)).toBe(expected);
});
