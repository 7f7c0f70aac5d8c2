/** Checks that the comparison with the control plane can fail. CI runs `npm run validate:control-plane` on the recordings. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  readCentres,
  rebuildCentres,
  simulateCentres,
} from "../../../tools/validation/control-plane/centres-run.ts";
import { validate } from "../../../tools/validation/control-plane/main.ts";
import { UnusableRecording } from "../../../tools/validation/control-plane/recording.ts";
import { median, quantileOf, ranksApart, spread } from "../../../tools/validation/control-plane/samples.ts";

const FOLDER = "tools/recordings/control-plane-1.36";

function recorded(name: string): string {
  return readFileSync(join(FOLDER, `${name}.json`), "utf8");
}

describe("control plane recordings", () => {
  it.each([
    ["single-default", 10],
    ["single-tuned", 10],
    ["zones-full", 10],
    ["zones-partial", 10],
    ["notready", 3],
    ["zones-kcm", 3],
    ["failover-term", 3],
    ["kcm-pause-act", 3],
    ["apiserver-kill", 3],
    ["rollout", 3],
    ["workloads", 3],
    ["../three-centres-1.36/centre-loss", 10],
  ])("%s gives more than %i checks", (name, count) => {
    const { checks } = validate(recorded(name), 0);
    expect(checks.length).toBeGreaterThan(count);
  });

  it("a changed node monitor grace period is detected", () => {
    const changed = {
      ...JSON.parse(recorded("single-default")),
      kcm_flags: ["--node-monitor-grace-period=40s"],
    };
    const missed = validate(JSON.stringify(changed), 1).checks.filter((check) => !check.pass);
    expect(missed.map((check) => check.quantity)).toContain("crash → Unknown, mean");
  });

  it("a changed node eviction rate is detected", () => {
    const changed = { ...JSON.parse(recorded("zones-full")), kcm_flags: ["--node-eviction-rate=0.2"] };
    const missed = validate(JSON.stringify(changed), 1).checks.filter((check) => !check.pass);
    expect(missed.map((check) => check.quantity)).toContain("zone za: NoExecute taints");
  });

  it("a node that returns during a monitor pass is not marked Unknown again", () => {
    const recording = readCentres(
      JSON.parse(readFileSync("tools/recordings/three-centres-1.36/remote-loss.json", "utf8")),
    );
    // In this replication, a pass sees a node's status before its kubelet has the response.
    const { rows } = simulateCentres(recording, rebuildCentres(recording, "validation"), 6);
    const conditions = rows.filter(({ ms, kind }) => ms > recording.healMs && kind === "node");
    expect(conditions.map(({ what }) => what)).toEqual(Array.from({ length: 20 }, () => "Ready=True"));
  });

  it("an unknown injected action is reported by name", () => {
    const recording = JSON.parse(recorded("notready"));
    recording.timeline.push([300000, "inj", "za-00", "flood"]);
    expect(() => validate(JSON.stringify(recording), 1)).toThrow("unsupported action: flood");
  });
});

describe("invalid recordings are rejected", () => {
  it.each([
    ["invalid JSON", "{", "expected JSON"],
    ["a list", "[]", "expected the file to have fields"],
    ["no timeline", '{"parameters": {}, "fake_kubelet": {}}', "expected timeline to be a list"],
  ])("%s", (_, text, message) => {
    expect(() => validate(text, 1)).toThrow(UnusableRecording);
    expect(() => validate(text, 1)).toThrow(message);
  });
});

describe("samples", () => {
  it("interpolate quantiles between ranks", () => {
    expect(quantileOf([0, 10, 20], 0.5)).toBe(10);
    expect(quantileOf([0, 10], 0.25)).toBe(2.5);
    expect(median([30, 10, 20, 40])).toBe(25);
    expect(spread([1000, 3000, 2000])).toBe("1.00 / 2.00 / 3.00 s (3)");
  });

  it("are compared by the largest difference at any rank", () => {
    expect(ranksApart([1, 2, 3], [[3, 2, 1]], "every rank")).toBe(0);
    expect(ranksApart([1, 2, 9], [[1, 2, 3]], "every rank")).toBe(6);
    expect(ranksApart([1, 2, 9], [[1, 2, 3]], [0.5])).toBe(0);
    expect(ranksApart([1], [[], []], "every rank")).toBe(Number.POSITIVE_INFINITY);
  });
});
