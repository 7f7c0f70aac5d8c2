/** Every command tests an objective for a class on all its members, and exits with 0 only if it has tested something. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { parse } from "yaml";
import { nodePool, serviceOf, workloadOf, writeScenario } from "../../small-scenario.ts";
import { Workspace } from "./harness.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const SPARE = nodePool("spare", 1, { taints: [{ key: "spare", effect: "NoSchedule" }] });
const POOLS = { a: [nodePool("web", 1)], b: [nodePool("web", 1)], c: [nodePool("web", 1), SPARE] };
const ZONE = "topology.kubernetes.io/zone";
const IN_B = { nodeSelector: { [ZONE]: "b" } };
const SPREAD = {
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: ZONE,
      whenUnsatisfiable: "DoNotSchedule",
      matchLabelKeys: ["pod-template-hash"],
      labelSelector: { matchLabels: { app: "web" } },
    },
  ],
};
const RTO = { metric: "rto", of: "*", atMost: "2m", over: "worst", under: "anyCentre" };
const LOSS_OF_A = { name: "outage", kind: "power", scope: { centre: "a" }, at: "2m" };
const AVAILABILITY = { metric: "availability", of: "service/default/web" };

/** Two pods of `web` get traffic. The file loses only centre a. */
function shop(pod: object, spec: object = {}, name = "small"): string {
  const objects = [workloadOf("web", 2, pod), serviceOf("web")];
  const file = writeScenario(workspace, POOLS, [], {
    horizon: "10m",
    workload: { objects, defaultTraffic: { rate: "10/s" } },
    failures: [LOSS_OF_A],
    objectives: [RTO],
    ...spec,
  });
  const text = readFileSync(file, "utf8").replace('"small"', `"${name}"`);
  return join(workspace.folder, workspace.write(`${name}-${file.split("-").at(-1)}`, text));
}

let folders = 0;

async function answerOf(...args: string[]) {
  const out = `out-${++folders}`;
  const { code, stdout } = await workspace.inProcess(...args, "--json", "--out", out);
  const json = JSON.parse(stdout);
  const { verdict, judgement } = json.answer ?? json;
  const read = (file: string): string => readFileSync(join(workspace.folder, out, file), "utf8");
  const label: string = verdict?.label ?? verdict?.status.toUpperCase();
  return { code, label, reasons: judgement?.reasons, json, read, out };
}

describe("an objective for any centre", () => {
  it("fails on the centre that the file does not list, and passes if the pods are spread", async () => {
    expect(await answerOf("run", shop(IN_B))).toMatchObject({
      code: 1,
      label: "FAIL",
      reasons: expect.arrayContaining([
        expect.objectContaining({ kind: "objective", failure: "centre b lost" }),
      ]),
    });
    expect(await answerOf("run", shop(SPREAD))).toMatchObject({ code: 0, label: "PASS" });
  });

  it.each([["--no-challenge"], ["--failure", "outage"]])("is only MET with %s", async (...flags) => {
    expect(await answerOf("run", shop(IN_B), ...flags)).toMatchObject({ code: 0, label: "MET" });
  });

  it("changes neither the file's own run nor the objectives without `under`", async () => {
    // The loss of a centre fails half of the requests for 50s of 16m, which is 2.6 %. The spare node has no pod.
    const objectives = [RTO, { ...AVAILABILITY, atLeast: "99%" }];
    const failures = [{ name: "spare", kind: "power", scope: { node: "c-spare-0" }, at: "2m" }];
    const file = shop(SPREAD, { failures, objectives });
    const [whole, narrow] = [await answerOf("run", file), await answerOf("run", file, "--no-challenge")];
    const ofFirstRun = (text: string) => text.split("\n").filter((line) => line.startsWith("default,0,"));
    expect(whole).toMatchObject({ code: 0, label: "PASS", reasons: [] });
    expect(whole.json.answer.recovery.addedFailures).toEqual([
      "centre a lost",
      "centre b lost",
      "centre c lost",
    ]);
    expect(ofFirstRun(narrow.read("replications.csv")).length).toBeGreaterThan(10);
    expect(ofFirstRun(whole.read("replications.csv"))).toEqual(ofFirstRun(narrow.read("replications.csv")));
  });

  it("leaves the runs without a failure to those objectives, if the file lists none", async () => {
    const labelWith = async (objective: object) =>
      (await answerOf("run", shop(SPREAD, { failures: [], objectives: [RTO, objective] }))).label;
    expect(await labelWith({ ...AVAILABILITY, atLeast: "100%" })).toBe("PASS");
    expect(await labelWith({ metric: "podsReady", atLeast: 3 })).toBe("FAIL");
  });

  it("shows the figure of such an objective from its own runs", async () => {
    const objectives = [RTO, { ...AVAILABILITY, atLeast: "99%" }];
    const { json } = await answerOf("run", shop(SPREAD, { failures: [], objectives }));
    const facts: { metric?: { metric: string } }[] = json.answer.facts;
    expect(facts.find(({ metric }) => metric?.metric === "availability")).toMatchObject({
      number: { value: 1 },
    });
  });

  it("finds the pods that stay Pending after a listed loss which the run or a repair cuts short", async () => {
    const objectives = [{ metric: "podsPendingAtEnd", atMost: 0, under: "anyCentre" }];
    const lossOfB = { ...LOSS_OF_A, scope: { centre: "b" } };
    for (const failure of [
      { ...lossOfB, at: "8m" },
      { ...lossOfB, for: "7m" },
    ])
      expect((await answerOf("run", shop(IN_B, { failures: [failure], objectives }))).label).toBe("FAIL");
  });

  it("decides the choice of a layout", async () => {
    const { json } = await answerOf("compare", shop(IN_B, {}, "pinned"), shop(SPREAD, {}, "spread"));
    expect(json.answer.choice).toEqual({ chosen: ["spread"], passes: true });
  });

  it("decides the choice of a study's variant", async () => {
    const study = {
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Study",
      metadata: { name: "selectors" },
      spec: {
        base: shop(IN_B, { objectives: [] }),
        replications: 1,
        primary: AVAILABILITY,
        vary: {
          pods: {
            pinned: {},
            spread: { "spec.workload.objects": [workloadOf("web", 2, SPREAD), serviceOf("web")] },
          },
        },
        objectives: [RTO],
      },
    };
    const { code, json } = await answerOf("run", workspace.write("study.yaml", JSON.stringify(study)));
    expect({ code, choice: json.answer.choice }).toEqual({
      code: 1,
      choice: { chosen: [expect.stringContaining("spread")], passes: true },
    });
  });

  it("can be compared until the ranking is settled", async () => {
    const policies = ["--policy", "default", "--policy", "BestFit"];
    const { code, read } = await answerOf("compare", shop(IN_B), ...policies, "--until", "50%");
    expect(code).toBe(1);
    expect(read("recovery.csv")).toContain("centre b lost");
  });

  it("is left out of planned.yaml unless it was planned", async () => {
    const objectives = [
      { ...RTO, under: ["anyCentre", "anySite"] },
      { ...RTO, under: "anyLink" },
    ];
    const { read, out } = await answerOf("plan", shop(SPREAD, { objectives }), "--survive", "anyCentre");
    expect(parse(read("planned.yaml")).spec.objectives).toEqual([{ ...RTO, under: ["anyCentre"] }]);
    const planned = join(workspace.folder, out, "planned.yaml");
    expect(await answerOf("run", planned)).toMatchObject({ code: 0, label: "PASS" });
  });
});

describe("a run that tests no objective", () => {
  const withoutPods = (objectives: object[]) =>
    writeScenario(workspace, POOLS, [], { horizon: "10m", failures: [LOSS_OF_A], objectives });

  it("exits with 1, except under --failure or --shard", async () => {
    const file = withoutPods([RTO]);
    expect(await answerOf("run", file)).toMatchObject({ code: 1, label: "WARN" });
    expect((await answerOf("run", file, "--failure", "outage")).code).toBe(0);
    expect((await workspace.inProcess("run", file, "--shard", "1/2", "--out", "shard")).code).toBe(0);
  });

  it("does not count a bound on pods that only an empty cluster meets", async () => {
    const file = withoutPods([{ metric: "podsPendingAtEnd", atMost: 0 }]);
    expect(await answerOf("run", file)).toMatchObject({ code: 1, label: "WARN" });
  });

  it("exits with 0 if there is no objective, or if another one was tested", async () => {
    expect((await answerOf("run", withoutPods([]))).code).toBe(0);
    const objectives = [RTO, { ...RTO, under: "anyCluster" }];
    expect(await answerOf("run", shop(SPREAD, { objectives }))).toMatchObject({ code: 0, label: "WARN" });
  });
});
