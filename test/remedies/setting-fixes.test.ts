/** What each fix writes for a flawed setting, and that it leaves the sound one alone. */
import { afterAll, describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { changeText, questionsIn } from "../../src/remedies/fixes/change-set.ts";
import { kindOf } from "../../src/remedies/fixes/runbook-edits.ts";
import type { FixName } from "../../src/remedies/list/remedy.ts";
import { fixPatch } from "../../src/remedies/patch/fix-files.ts";
import { safetyOf } from "../../src/remedies/safety.ts";
import { Workspace } from "../app/cli/harness.ts";
import * as designs from "./setting-designs.ts";
import { candidatesIn } from "./situations.ts";
import { cloudNativePg, container, DB, object, scenario, statefulSet } from "./store-designs.ts";
import { WEB } from "./workload-scenarios.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

async function offered(fix: FixName, text: string, subject = WEB) {
  const { candidates } = await candidatesIn(workspace, text, { fix, subject });
  return candidates.map(({ candidate }) => ({
    candidate,
    text: candidate.shown().map(changeText).join("; "),
    safety: safetyOf(questionsIn(candidate.shown())),
    values: candidate.files.edits.map((edit) => (edit.op === "set" ? edit.value : edit.op)),
  }));
}

describe("a limit of the Cluster Autoscaler", () => {
  it.each([
    [["--max-nodes-total=3"], {}, ["--max-nodes-total=6"]],
    [["--cores-total", "4:12"], {}, ["4:24"]],
    [["--memory-total=0:48"], {}, ["--memory-total=0:96"]],
    [["--max-nodes-total=3"], { maxNodesTotal: 3 }, ["--max-nodes-total=6", 6]],
    [[], { maxMemoryTotal: "48Gi" }, ["96Gi"]],
  ])("in %j and %j is raised to what the node groups allow", async (args, nodes, values) => {
    const found = await offered("clusterLimit", designs.autoscaled(args, nodes));
    expect(found).toMatchObject([{ values, safety: "uncertain" }]);
  });

  it.each(["--max-nodes-total=6", "--max-nodes-total=0", "--cores-total=0:100"])("%s stays", async (flag) => {
    expect(await offered("clusterLimit", designs.autoscaled([flag]))).toEqual([]);
  });
});

describe("a Service that selects pods without its port", () => {
  const shared = { app: "web", tier: "index" };

  it("gets a label that only the serving pods have, and that no release changes", async () => {
    const found = await offered(
      "narrowSelector",
      designs.sharedLabel({ version: "2", tier: "front" }, shared),
    );
    expect(found).toMatchObject([{ values: ["front"], safety: "uncertain" }]);
  });

  it.each([
    ["serve another of its ports", { ports: [{ containerPort: 9090 }] }, "unsafe"],
    ["run another version of the same program", { image: "web:2" }, "unsafe"],
    ["run another program of the same image", { image: "web", args: ["index"] }, "uncertain"],
  ])("is narrowed with care if those pods %s", async (_, indexer, safety) => {
    const text = designs.sharedLabel({ tier: "front" }, shared, indexer);
    expect(await offered("narrowSelector", text)).toMatchObject([{ safety }]);
  });

  it.each([
    ["only a version separates them", { version: "2" }, shared],
    ["only the slot of a release does", { slot: "a" }, shared],
    ["only a role that a canary would lack does", { role: "stable" }, shared],
    ["it selects no such pods", { tier: "front" }, { app: "indexer" }],
  ])("stays if %s", async (_, own, other) => {
    expect(await offered("narrowSelector", designs.sharedLabel(own, other))).toEqual([]);
  });
});

it.each([
  [[{ port: 53 }], ["uncertain", "unsafe"]],
  [[{ port: 53, protocol: "TCP" }], ["unsafe"]],
  [[{ port: 9153 }], ["unsafe"]],
  [[{ port: 53, protocol: "UDP" }], []],
])("a policy with the ports %j is opened for DNS by changes that are %j", async (ports, safeties) => {
  const found = await offered("allowTraffic", designs.guardedDns(ports), designs.COREDNS);
  expect(found.map(({ safety }) => safety)).toEqual(safeties);
});

it("adds UDP only to the rule whose peers make the lookups", async () => {
  const forPartner = { from: [{ ipBlock: { cidr: "203.0.113.0/24" } }], ports: [{ port: 53 }] };
  const text = designs.guardedDns([{ port: 53 }], [forPartner]);
  const [found] = await offered("allowTraffic", text, designs.COREDNS);
  const rules = found?.candidate.files.edits.map((edit) => edit.op === "set" && edit.path.slice(0, 3));
  expect(rules).toEqual([["spec", "ingress", 1]]);
});

it.each([
  ["web:main", true],
  ["web:1.4.2", false],
])("%s, which is always pulled, must be pinned too: %s", async (image, isPinned) => {
  const text = designs.initImage("busybox", { image, imagePullPolicy: "Always" });
  const found = await offered("pullPolicy", text);
  expect(found.at(-1)?.text.includes("setup and web")).toBe(isPinned);
});

describe("synchronous_commit=local in a synchronous Cluster", () => {
  const synchronous = { method: "any", number: 1 };
  const withSpec = (parameters: object, spec: object = {}) =>
    scenario(cloudNativePg({ postgresql: { synchronous, parameters }, ...spec }), { service: "db-rw" });

  it("is corrected in its parameters", async () => {
    const found = await offered("confirmedWrites", withSpec({ synchronous_commit: "local" }), DB);
    expect(found).toMatchObject([{ values: ["on"], safety: "safe" }]);
  });

  it("is left to people in a script that has run already", async () => {
    const postInitSQL = ["ALTER ROLE app SET synchronous_commit = local"];
    const text = withSpec({}, { bootstrap: { initdb: { postInitSQL } } });
    expect(await offered("confirmedWrites", text, DB)).toEqual([]);
    const [found] = await offered("storeSetting", text, DB);
    expect(found?.text).toMatch(/^By hand.*synchronous_commit/);
    const { model } = (await present(found, "it is offered").candidate.files.compile()).compiled;
    expect(model.applications?.[0]?.replication.confirmations).toBe(1);
  });

  it.each(["confirmedWrites", "storeSetting"] as const)("is all that %s changes", async (fix) => {
    expect(await offered(fix, withSpec({ synchronous_commit: "remote_apply" }), DB)).toEqual([]);
  });
});

it("leaves the version of an image without a tag to people", async () => {
  const found = await offered("pullPolicy", designs.initImage("busybox"));
  expect(found.map(({ candidate, safety }) => (candidate.hasWorkByHand() ? "by hand" : safety))).toEqual([
    "unsafe",
    "by hand",
  ]);
  expect(await offered("pullPolicy", designs.initImage("busybox:1.37"))).toEqual([]);
});

it("offers an automatic unseal only to a Vault that has none", async () => {
  expect(await offered("storeSetting", designs.openBao(""), DB)).toMatchObject([
    { text: expect.stringMatching(/^By hand.*unseal/) },
  ]);
  expect(await offered("storeSetting", designs.openBao('seal "transit" {}'), DB)).toEqual([]);
});

it.each([
  ["db-0.db", true],
  ["admin:hunter2@db-0.db", false],
])("the quorum of a Sentinel for %s enters the patch: %s", async (host, isPatched) => {
  const data = { "sentinel.conf": `port 26379\nsentinel monitor main ${host} 6379 3\n` };
  const mounts = { volumeMounts: [{ name: "config", mountPath: "/etc/redis" }] };
  const pods = [
    container("bitnami/redis:7.4", {}, mounts),
    container("bitnami/redis-sentinel:7.4", {}, mounts),
  ];
  const objects = [
    ...statefulSet(3, pods, { volumes: [{ name: "config", configMap: { name: "config" } }] }),
    object("v1", "ConfigMap", "config", { data }),
  ];
  const [found] = await offered("redisQuorum", scenario(objects), DB);
  const { patch } = fixPatch(present(found, "the quorum is too high").candidate.files);
  expect(patch.includes(`${host} 6379 2`)).toBe(isPatched);
});

describe("the runbooks that restore a store with one pod", () => {
  async function stepsAfter(fix: FixName, text: string) {
    return (await offered(fix, text, DB)).map(({ candidate }) =>
      candidate.files.edited().parsed.scenario.spec.actors?.map((actor) => actor.do.map(kindOf).join(" ")),
    );
  }

  it.each([
    [
      "patroni",
      "fence promoteReplica relaxReplication waitUntil rebuildReplica switchover restoreReplication",
    ],
    ["mongodb", "fence forceQuorum waitUntil rebuildReplica switchover"],
  ])("use a replica once %s has some, and delete no claim", async (profile, siteLost) => {
    expect(await stepsAfter("replicatedStore", designs.statedStore(profile))).toEqual([
      [siteLost, "fence waitUntil rebuildReplica"],
    ]);
  });

  it("enter no patch without the replicas", async () => {
    const [found] = await offered("replicatedStore", designs.statedStore("patroni"), DB);
    expect(found?.candidate.withoutWorkByHand().files.edits).toEqual([]);
  });

  it("keep the restore for a loss that can take every replica", async () => {
    const text = designs.restoredStore(cloudNativePg({ instances: 1 }), { service: "db-rw" });
    const restores = (await stepsAfter("replicas", text)).map((steps) => steps?.[0]?.includes("restoreData"));
    expect(restores).toEqual([true, false]);
  });

  it("stay if the store has replicas already", async () => {
    expect(await offered("replicatedStore", designs.statedStore("patroni", 3), DB)).toEqual([]);
  });
});
