/** The values that Settings and the inspector show at a time of a run. */
import { describe, expect, it } from "vitest";
import type { Changeable } from "../../../src/app/web/changeable.ts";
import { withCurrentValues } from "../../../src/app/web/current-values.ts";
import type { Playback } from "../../../src/report/playback/playback.ts";
import { partly, WEB } from "../../hand-made.ts";

const CLUSTER = {
  timerSeconds: { nodeMonitorGracePeriod: 50 },
  workloads: [{ subject: WEB, replicas: 20, scalings: [] }],
};
const SCALINGS = [30, 10].map((replicas) => ({ atSeconds: 200, replicas }));

/** In the second cluster, web is scaled twice at 200 s, and an autoscaler sets it to 12 at 300 s. */
const CHANGEABLE = partly<Changeable>({
  clusters: [CLUSTER, { ...CLUSTER, workloads: [{ subject: WEB, replicas: 20, scalings: SCALINGS }] }],
  reconfigurers: [
    {
      name: "ops",
      steps: [
        { cluster: 1, graceSeconds: 20 },
        { cluster: 1, policy: "BestFit" },
      ],
    },
  ],
});

const PLAYBACK = partly<Playback>({
  policy: "default",
  clusters: [{ name: "main" }, { name: "dr" }],
  workloads: [WEB],
  changes: {
    workloads: {
      states: [null, 30, 10, 12],
      seconds: [200.01, 200.02, 300],
      subject: [1, 1, 1],
      state: [1, 2, 3],
    },
  },
  log: [
    { seconds: 100, name: "ops", text: "drain" },
    { seconds: 200, name: "ops", text: "reconfigure" },
    { seconds: 250, name: "ops", text: "reconfigure" },
  ],
});

describe("the current values", () => {
  it.each([
    [199, [20, 50, "default"]],
    [200, [10, 20, "default"]],
    [250, [10, 20, "BestFit"]],
    [undefined, [12, 20, "BestFit"]],
  ])("at %s s are %j, in the cluster that was changed", (seconds, expected) => {
    const values = withCurrentValues(CHANGEABLE, PLAYBACK, seconds).clusters.map(
      ({ workloads, timerSeconds, policy }) => [
        workloads[0]?.replicas,
        timerSeconds.nodeMonitorGracePeriod,
        policy,
      ],
    );
    expect(values).toEqual([[20, 50, "default"], expected]);
  });
});
