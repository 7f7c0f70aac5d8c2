import { describe, expect, it } from "vitest";
import { RolloutTracker } from "../../../src/cluster/results/rollout-progress.ts";
import type { StatefulSetRecord } from "../../../src/cluster/store/records.ts";
import { partly, podRecord, seconds, WEB } from "../../hand-made.ts";

/** A rollout of three pods begins at 100s, and the run ends at 1000s. */
function rolloutOf(partition = 0) {
  const old = [0, 1, 2].map((ordinal) => podRecord(ordinal, { ordinal }));
  const record = partly<StatefulSetRecord>({
    workload: WEB,
    revision: 1,
    replicas: 3,
    partition,
    pods: new Set(old),
  });
  const waits: unknown[] = [];
  const tracker = new RolloutTracker(
    partly({}),
    partly({ report: (_, fact) => waits.push(fact?.reason) }),
    partly({ watch: () => {} }),
  );
  const change = (fields: object): void => {
    Object.assign(record, fields);
    tracker.workloadChanged(WEB, seconds(100));
  };
  const replaceAt = (...times: number[]): void => {
    for (const second of times) {
      tracker.podChanged(
        "deleting",
        Object.assign(old.pop() ?? podRecord(-1), { removed: true }),
        seconds(second),
      );
      tracker.podChanged("ready", podRecord(second, { revision: 2 }), seconds(second));
    }
  };
  tracker.requested(0, record, seconds(100));
  change({ revision: 2 });
  return { tracker, record, waits, change, replaceAt, rows: () => tracker.rows([], seconds(1000)) };
}

describe("a rollout", () => {
  it("ends with its last pod, and keeps its longest stall", () => {
    const { replaceAt, rows } = rolloutOf();
    replaceAt(200, 600, 900);
    const facts = {
      rollout: { progressUs: seconds(200), resumedUs: seconds(600) },
      stall: { atUs: seconds(400) },
    };
    expect(rows()).toMatchObject([{ amount: 3, untilUs: seconds(900), facts }]);
  });

  it("leaves out the pods below its partition", () => {
    const { replaceAt, rows } = rolloutOf(2);
    replaceAt(101);
    expect(rows().map(({ amount, untilUs, facts }) => [amount, untilUs, facts])).toEqual([
      [1, seconds(101), undefined],
    ]);
  });

  it.each([
    [{}, ["underWay: 2 of 3"]],
    [{ paused: true }, ["paused: 2 of 3"]],
    [{ revision: 1 }, ["undone: 2 of 3"]],
    [{ replicas: 1 }, ["underWay: 2 of 2"]],
    [{ replicas: 0 }, []],
  ])("that is unfinished after the change %j is %j", (fields, expected) => {
    const { replaceAt, change, rows } = rolloutOf();
    replaceAt(110, 120);
    change(fields);
    expect(rows().map(({ cause, detail }) => `${cause}: ${detail}`)).toEqual(expected);
  });

  it("reports its controller's waits until it is complete", () => {
    const { tracker, record, waits, rows } = rolloutOf();
    for (const result of [{ waitsFor: "newPods" }, "progress", "complete", "progress"] as const)
      tracker.synced(record, result, seconds(200));
    expect(waits).toEqual([
      ...["api", "controller", "newPods", "controller"].map((waitsFor) => ({ kind: "rollout", waitsFor })),
      undefined,
    ]);
    expect(rows()).toEqual([]);
  });
});
