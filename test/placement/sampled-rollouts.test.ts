import { expect, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { HISTORIES } from "../../src/placement/sampling/histories.ts";
import { partly } from "../hand-made.ts";

// A digit is a new pod, `-` the deletion of an old one, and `.` a pass of the scheduler.
it.each([
  [{ surge: 1, unavailable: 0 }, "0.-1.-2.-."],
  [{ surge: 0, unavailable: 1 }, "-0.-1.-2.."],
  [{ surge: 1, unavailable: 1 }, "-01.--2.."],
  [{ surge: 0, unavailable: 3 }, "---012.."],
  [undefined, "-2-1-0"],
])("a sampled rollout of three pods with %j has the steps %s", (rollout, expected) => {
  const steps: string[] = [];
  const failedOver: string[] = [];
  const replicas = ["0", "1", "2"].map((key) => ({ key, revisions: [] }));
  HISTORIES.rollout(
    partly({
      started: { workloads: [{ replicas, rollout }] },
      random: new RandomStreams("test").stream("rollout"),
      cluster: { pod: () => partly({ node: "a" }) },
      podOf: ({ key }) => partly({ metadata: { name: key } }),
      failOver: (lost) => failedOver.push(...lost.map(({ key }) => key)),
      create: ({ key }) => steps.push(key),
      replace: (some) => steps.push(...some.map(({ key }) => `-${key}`)),
      delete: () => steps.push("-"),
      schedule: () => steps.push("."),
    }),
    0,
  );
  expect(steps.join("")).toBe(expected);
  expect(failedOver.sort()).toEqual(["0", "1", "2"]);
});
