/** Shows that each kind of value in a recording can make `npm run validate:routing` fail. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { checkRecording, missesOf } from "../../../tools/validation/routing/compare.ts";
import { readRecording } from "../../../tools/validation/routing/recording.ts";
import { Workspace } from "../../app/cli/harness.ts";

const MAIN = "tools/validation/routing/main.ts";
const FOLDER = "tools/recordings/routed-wan";
const TEXT = readFileSync(`${FOLDER}/bgp-180-bfd-300x3-silent-frr.json`, "utf8");

/** Compares the first trial with three etcd members, after replacing a text in it or in the file's settings. */
function missesWith(pattern: string | RegExp, replacement: string): string[] {
  const file = JSON.parse(TEXT) as { trials: { etcd: string | null }[] };
  const text = JSON.stringify({ ...file, trials: [file.trials.find(({ etcd }) => etcd === "1+1+1")] });
  expect(text).toMatch(pattern);
  return missesOf(checkRecording(readRecording(text.replace(pattern, replacement)))).map(({ kind }) => kind);
}

describe("the comparison with routed networks", () => {
  it("passes an unchanged recording", () => {
    expect(missesWith("silent", "silent")).toEqual([]);
  });

  it.each([
    ["a later rerouting", "rerouted", '"reroutedMs":951', '"reroutedMs":1200.0007'],
    ["a later rerouting of one direction", "rerouted", /"eachWayMs":\[\d+/, '"eachWayMs":[1200'],
    ["a rerouting at the edge of the range", "median", '"reroutedMs":951', '"reroutedMs":570'],
    ["other timers", "rerouted", '"intervalMs":300', '"intervalMs":600'],
    ["another kind of failure", "rerouted", '"failure":"silent"', '"failure":"carrier"'],
    ["a longer TCP gap", "tcpGap", /"tcpGapMs":\d+/, '"tcpGapMs":4500'],
    ["a longer TCP gap", "connectionGap", /"tcpGapMs":\d+/, '"tcpGapMs":4500'],
    ["a longer write gap", "writeGap", "[279,1867,280]", "[279,5000,280]"],
    ["slower writes", "writeMs", "[32,93,63]", "[32,110,63]"],
    ["a new leader", "exact", '"newLeaders":[]', '"newLeaders":["m1"]'],
    ["a failed write at the leader", "exact", '"failedWrites":[0,', '"failedWrites":[1,'],
    ["a loss at the repair", "exact", '"lossMs":[0,', '"lossMs":[25,'],
    ["a loss on another link", "exact", '"lostOnOtherLinks":0', '"lostOnOtherLinks":1'],
    ["a broken connection", "exact", '"tcpBroken":false', '"tcpBroken":true'],
  ])("fails a recording with %s in the check %s", (_, kind, pattern, replacement) => {
    expect(missesWith(pattern, replacement)).toContain(kind);
  });

  it("allows one gap of a few to be a retransmission apart, but no further", () => {
    const text = readFileSync(`${FOLDER}/ospf-40-bfd-300x3-silent-bird.json`, "utf8");
    const misses = (gapMs: number) => {
      const doctored = text.replace("[279,1847,279]", `[279,${gapMs},279]`);
      return missesOf(checkRecording(readRecording(doctored))).map(({ kind }) => kind);
    };
    expect([misses(1847), misses(12_000)]).toEqual([[], ["writeGap"]]);
  });

  it("gives BIRD no allowance for its hold timer if another event finds the failure", () => {
    const file = JSON.parse(readFileSync(`${FOLDER}/bgp-90-carrier-bird.json`, "utf8")) as {
      trials: { etcd: null }[];
    };
    const text = JSON.stringify({ ...file, trials: [file.trials.find(({ etcd }) => etcd === null)] });
    const checks = checkRecording(readRecording(text.replace(/"reroutedMs":\d+/, '"reroutedMs":3000')));
    expect(missesOf(checks).map(({ kind }) => kind)).toContain("rerouted");
  });

  it("reads a file with a byte order mark and with its keys in another order", () => {
    const file = JSON.parse(TEXT) as { trials: { etcd: string | null }[] };
    const trials = [file.trials.find(({ etcd }) => etcd === "1+1+1")];
    const text = JSON.stringify({ ...file, oneWayMs: { "M-R": 15, "P-M": 1, "P-R": 15 }, trials });
    const workspace = new Workspace();
    workspace.write("windows.json", `\uFEFF${text}\r\n`);
    const { status } = spawnSync("node", [MAIN, `${workspace.folder}/windows.json`]);
    workspace.remove();
    expect(status).toBe(0);
  });

  it("names each invalid field", () => {
    expect(() =>
      readRecording(TEXT.replace('"bgp"', '"rip"').replace('"link":"P-M"', '"link":"P-X"')),
    ).toThrow(/routing.protocol: expected one of.*\ntrials\[0\].link: expected two centres/);
  });

  it("exits with 2 for a folder without recordings", () => {
    const { status, stderr } = spawnSync("node", [MAIN, "docs/validation"]);
    expect([status, String(stderr)]).toEqual([2, expect.stringContaining("expected a JSON file")]);
  });
});
