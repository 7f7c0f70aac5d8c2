/** A fix may change how the application is written, and nothing else in the traffic, the calls, the load or the timings. */
import { expect, it } from "vitest";
import type { Situation } from "../../src/remedies/fixes/fix.ts";
import { changedQuestion } from "../../src/remedies/fixes/question.ts";
import { FIXES } from "../../src/remedies/fixes/table.ts";
import { Project } from "./patch/project.ts";
import { client, scenario } from "./store-designs.ts";

const POOL = { keepAliveFraction: 1, connectionLifetime: "30m" };
const ENTRIES = {
  traffic: { service: "shop/db", from: { eu: "1/s" }, ...POOL },
  calls: { from: "deployment/shop/app", to: "shop/db", ...POOL },
};

const project = () =>
  new Project({
    "scenario.yaml": scenario([client({})], {
      external: [{ name: "db", service: "shop/db", preset: "aurora", centres: ["a", "b", "c"] }],
      workload: { traffic: [ENTRIES.traffic], calls: [ENTRIES.calls] },
    }),
  });

it.each(["traffic", "calls"] as const)("allows only the settings of a connection in %s", async (list) => {
  const files = await project().open();
  const inEntry = (members: Record<string, unknown>) =>
    changedQuestion(files, files.set(["workload", list, 0], members));
  const asList = (...entries: object[]) =>
    changedQuestion(files, files.set(["workload"], { [list]: entries }));
  expect(inEntry({ connectionLifetime: "30s", deadConnectionTimeout: "30s" })).toBeUndefined();
  expect([
    inEntry({ connectionLifetime: "30s", keepAliveFraction: 0 }),
    inEntry({ keepAliveFraction: undefined }),
    asList(),
    asList(ENTRIES[list], { connectionLifetime: "30s" }),
  ]).toEqual(Array(4).fill(`workload.${list}`));
});

it("lets a call state only that it keeps all its connections, and only if that was open", async () => {
  const stated = await project().open();
  const call = ["workload", "calls", 0];
  const open = stated.with(stated.set(call, { keepAliveFraction: undefined }));
  const changed = (keepAliveFraction: number) => changedQuestion(open, open.set(call, { keepAliveFraction }));
  expect([changed(1), changed(0.5)]).toEqual([undefined, "workload.calls"]);
});

it("lets only clients inside the cluster retry, and no user wait longer", async () => {
  const files = await project().open();
  const inside = files.with(files.set(["workload", "traffic", 0], { inCluster: true }));
  const changed = (base: typeof files, list: string, members: Record<string, unknown>) =>
    changedQuestion(base, base.set(["workload", list, 0], members));
  expect([
    changed(files, "calls", { retries: 2, timeout: "1s", probes: [] }),
    changed(inside, "traffic", { retries: 2 }),
    changed(files, "traffic", { retries: 2 }),
    changed(inside, "traffic", { timeout: "1m" }),
    changed(files, "calls", { fraction: 0.5 }),
  ]).toEqual([undefined, undefined, "workload.traffic", "workload.traffic", "workload.calls"]);
});

it("allows a queue and a time to stop, but no cheaper request, faster start or more bandwidth", async () => {
  const of = "deployment/shop/app";
  const opened = await project().open();
  const files = opened.with(opened.set(["workload"], { load: [{ of, cpu: "10ms" }] }));
  expect(
    [
      files.set(["workload", "load", 0], { queue: 10 }),
      files.set(["workload"], { timings: [{ of, stop: "20s" }] }),
      files.set(["workload", "load", 0], { cpu: "1ms" }),
      files.set(["workload"], { timings: [{ of, stop: "20s", ready: "1s" }] }),
      files.set(["kubelet"], { pullsAtFullSpeed: 4 }),
    ].map((edits) => changedQuestion(files, edits)),
  ).toEqual([undefined, undefined, "workload.load", "workload.timings", "kubelet.pullsAtFullSpeed"]);
});

it("writes the lifetime of the traffic and the calls to a patch that applies", async () => {
  await project().fix((files) => {
    const situation = { files, subject: "external/db" } as Situation;
    const change = FIXES.connectionLifetime.alternatives[0]?.[0](situation);
    const edits = change && "edits" in change ? [...change.edits] : [];
    expect([edits.length, changedQuestion(files, edits)]).toEqual([2, undefined]);
    return edits;
  });
});
