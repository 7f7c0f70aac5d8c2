/** What `run` and `compare` say about several clusters. Each node has 4 cores, and each pod of web requests one. */

import { afterAll, describe, expect, it } from "vitest";
import { MINUTE, SECOND } from "../../../src/base/units/time.ts";
import { pricePerHour } from "../../../src/cluster/model/prices.ts";
import { Workspace } from "../../app/cli/harness.ts";
import { outcomesOf } from "../../outages/trial-support.ts";
import { sentenceWith } from "../../printed-text.ts";
import { nodePool, workloadOf } from "../../small-scenario.ts";
import { compiledOf } from "../scenarios.ts";
import { DB, MAIN_LOST, PLAIN, specOf, step } from "./data-support.ts";
import {
  MAIN,
  metricOf,
  problemsOf,
  runOf,
  STANDBY,
  serviceOf,
  twoClusters,
  WEB,
  WORKLOAD,
} from "./support.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const FAILOVER = { entryPoints: [{ name: "gslb", kind: "dns", ttl: "30s", prefer: ["city"] }] };
const WARM = {
  network: FAILOVER,
  clusters: [MAIN, { ...STANDBY, replicas: "25%" }],
  failures: [{ name: "lost", kind: "power", scope: { site: "city" }, at: "2m" }],
};
const SCALE_UP = [{ name: "disaster", at: ["5m"], do: [{ scaleUp: "dr" }] }];

/** Centres a and b have two nodes each, and far has `farNodes`. A node costs 1 an hour. */
function priced(farNodes = 3): object {
  const centre = (name: string, count: number) => ({
    name,
    nodePools: count === 0 ? [] : [nodePool("app", count, { price: 1 })],
  });
  return {
    sites: [
      { name: "city", centres: [centre("a", 2), centre("b", 2)] },
      { name: "remote", centres: [centre("far", farNodes)] },
    ],
  };
}

function write(name: string, spec: object): string {
  return workspace.write(`${name}.yaml`, JSON.stringify({ ...twoClusters(spec), metadata: { name } }));
}

async function output(...args: string[]): Promise<string> {
  const { stdout, stderr } = await workspace.inFolder(...args, "--no-challenge");
  return stdout + stderr;
}

const oneLine = (text: string): string => text.replace(/\s+/g, " ");

describe("the files of several clusters", () => {
  it("have a column for the cluster, also after shards are merged", async () => {
    const file = write("files", { ...WARM, actors: SCALE_UP, replications: 2, horizon: "6m" });
    await output("run", file, "--out", "whole");
    for (const shard of [1, 2]) await output("run", file, "--shard", `${shard}/2`, "--out", `part${shard}`);
    await workspace.inFolder("merge", "part1", "part2", "--out", "merged");
    const clustersIn = (table: string): string[] => {
      const text = workspace.read(`whole/${table}.csv`);
      expect(workspace.read(`merged/${table}.csv`)).toBe(text);
      const cell = table === "runbooks" ? /[^,\n]*(?=,[^,\n]*\n)/g : /[^,\n]*(?=\n)/g;
      return [...new Set(text.match(cell))].filter(Boolean);
    };
    expect(["pods", "nodes", "conditions", "runbooks"].map(clustersIn)).toEqual([
      ["cluster", "main", "dr"],
      ["cluster", "main", "dr"],
      ["cluster", "main"],
      ["cluster", "dr"],
    ]);
  });

  it("keep the isolation audit of each cluster", () => {
    const spread = workloadOf("web", 4, { nodeSelector: { "kubernetes.io/os": "linux" } });
    const { isolation } = runOf({ workload: { ...WORKLOAD, objects: [spread, serviceOf("web")] } });
    expect(isolation?.rules.map(({ cluster }) => cluster)).toEqual(["main", "dr"]);
  });
});

describe("an objective", () => {
  it.each([
    ["podsPendingAtEnd", "cluster/dr", 0],
    ["podsPendingAtEnd", "cluster/other", 1],
    ["availability", "cluster/dr", 1],
  ])("on %s of %s has %i errors", (metric, of, errors) => {
    expect(problemsOf({ objectives: [{ metric, of, atMost: 1 }] }).problems).toHaveLength(errors);
  });
});

describe("the loss of a whole cluster", () => {
  it("needs no manual action for its etcd, but a standby that stays small gets a caveat", async () => {
    const text = await output("run", write("warm", WARM), "--out", "warm", "--details");
    const caveat = sentenceWith(text, "(25 %)");
    expect(caveat).toMatch(/\b1 .* 4 replicas .*cluster dr/);
    expect(caveat).toMatchSnapshot();
    expect(oneLine(text)).toContain("kept in dr");
    expect(oneLine(text)).not.toMatch(/needs manual action|had no leader|not replaced/);
  });

  it("does not take the Pending pods of the lost cluster for replicas of the standby", async () => {
    const clusters = [
      { ...MAIN, replicas: { [WEB]: 20 } },
      { ...STANDBY, replicas: "25%" },
    ];
    const text = await output(
      "run",
      write("pending", { ...WARM, clusters }),
      "--out",
      "pending",
      "--details",
    );
    expect(oneLine(text)).toMatch(/\b1 of the \d+ replicas [^.]*cluster dr/);
  });

  it("credits the switchover that users of a former primary cluster wait for, and blames no placement", () => {
    const run = runOf(
      specOf({
        horizon: "20m",
        data: { size: "10MB" },
        workload: { traffic: [{ service: "web", from: { a: "10/s" } }] },
        failures: [{ ...MAIN_LOST, for: "4m" }],
        runbooks: {
          "4m": [step("promoteReplica", "dr")],
          "15m": [step("rebuildReplica", "main"), step("switchover", "main")],
        },
      }),
    );
    const { users = [] } = run.failures.find(({ workload }) => workload === WEB) ?? {};
    expect(JSON.stringify(users)).toContain("switch db over to a");
    const leftOut = run.causes?.filter(({ facts }) => facts?.outage === "leftOutCluster");
    expect(leftOut?.map(({ facts }) => facts?.placement)).toEqual([undefined]);
  });

  it("does not count the quorum of an application of which each cluster has its own", () => {
    const cache = "statefulset/default/cache";
    const spec = {
      ...WARM,
      workload: { ...WORKLOAD, objects: [...WORKLOAD.objects, workloadOf("cache", 3, {}, "StatefulSet")] },
      applications: { rules: [{ of: cache, profile: "redis-sentinel" }] },
      data: [{ of: cache, cache: true }],
    };
    const [outcome] = outcomesOf(compiledOf(JSON.stringify(twoClusters(spec))));
    expect(outcome?.quorums.map(({ of, lostFor }) => [of, lostFor.course])).toEqual([
      ["etcd", "recovers"],
      [cache, "recovers"],
    ]);
  });

  it("ends for a workload when the standby has its full size", () => {
    const { failures, facts } = runOf({ ...WARM, actors: SCALE_UP });
    const capacity = failures.find(({ workload }) => workload === WEB)?.capacity;
    expect(capacity?.spans.map(({ stage }) => stage)).toEqual(["takenOver"]);
    expect(capacity?.fullUs).toBeGreaterThan(3 * MINUTE);
    expect(capacity?.fullUs).toBeLessThan(3 * MINUTE + 30 * SECOND);
    expect(facts?.remainingCapacity?.[0]?.fits.map(({ bottleneck }) => bottleneck)).toMatchObject([
      { resource: "pods", requested: 4, available: 1 },
      { resource: "cpu", requested: 4, available: 12 },
    ]);
  });

  it("is ended by the step that scales up a pilot light", () => {
    const { failures } = runOf({ ...WARM, clusters: [MAIN, { ...STANDBY, replicas: 0 }], actors: SCALE_UP });
    expect(failures[0]?.users?.flatMap(({ step }) => step ?? [])).toEqual([
      "scale up 1 workload in cluster dr",
    ]);
  });
});

describe("the loss of a part of a cluster", () => {
  const failures = [{ name: "a-lost", kind: "power", scope: { centre: "a" }, at: "2m" }];

  it("leaves its pods with only its own nodes", () => {
    const [loss] = runOf({ failures }).facts?.remainingCapacity ?? [];
    expect(loss?.fits).toMatchObject([{ bottleneck: { requested: 4, available: 8 }, clusters: ["main"] }]);
  });

  it("puts the load on the standby once the users have moved there", () => {
    const actors = [{ name: "move", at: "4m", do: [{ shiftTrafficFrom: "main" }] }];
    const [loss] = runOf({ ...WARM, failures, actors }).facts?.remainingCapacity ?? [];
    expect(loss?.fits).toMatchObject([
      { clusters: ["main"] },
      { bottleneck: { resource: "pods", available: 1 }, clusters: ["dr"] },
    ]);
  });

  it("does so after any failure, but measures nothing while the users stay", () => {
    const crash = { ...WARM, failures: [{ kind: "crash", scope: { controlPlane: "main" }, at: "2m" }] };
    const actors = [{ name: "move", at: ["4m"], do: [{ shiftTrafficFrom: "main" }] }];
    expect(runOf({ ...crash, actors }).facts?.remainingCapacity).toMatchObject([
      { fits: [{ bottleneck: { resource: "pods", requested: 4, available: 1 }, clusters: ["dr"] }] },
    ]);
    expect(runOf(crash).facts?.remainingCapacity).toEqual([]);
  });

  it("names the cluster whose etcd has no quorum", async () => {
    const text = await output("run", write("part", { ...WARM, failures }), "--out", "part", "--details");
    expect(oneLine(text)).toContain("lost in main");
    expect(oneLine(text)).toContain("In cluster main, etcd");
  });

  it("takes neither the election nor the pods of another cluster for its recovery", () => {
    const elsewhere = { kind: "crash", scope: { controlPlane: "dr" }, at: "2m10s", for: "1m" };
    const scale = { scale: { of: WEB, replicas: 6 }, cluster: "dr" };
    const spec = {
      network: FAILOVER,
      failures: [{ name: "b-lost", kind: "power", scope: { centre: "b" }, at: "2m" }],
      workload: { ...WORKLOAD, objects: [workloadOf("web", 14), serviceOf("web")] },
      clusters: [MAIN, { ...STANDBY, replicas: 1 }],
      horizon: "12m",
    };
    const actors = [{ name: "grow", at: ["10m"], do: [scale] }];
    const [alone, disturbed] = [spec, { ...spec, failures: [...spec.failures, elsewhere], actors }].map(
      (one) => runOf(one).failures.find(({ failure }) => failure === "b-lost")?.stages,
    );
    expect(alone?.replacementCreated).toBeGreaterThan(5 * MINUTE);
    expect({ ...disturbed, recovered: null }).toEqual({ ...alone, recovered: null });
  });
});

describe("the price of a layout", () => {
  const priceOf = (spec: object) =>
    pricePerHour(compiledOf(JSON.stringify(twoClusters({ topology: priced(), ...spec }))).model);
  const EACH = ["a", "b", "far"].map((name) => ({ name: `in-${name}`, centres: [name] }));
  const added = { addNodes: { like: "far-app-0", count: 5 }, duration: "1m", cluster: "dr" };

  it.each([
    [
      "one cluster with five members",
      7 + 5 * 0.25,
      { clusters: undefined, controlPlane: { price: 0.25, etcd: { members: { a: 2, b: 2, far: 1 } } } },
    ],
    [
      "three clusters with three members each",
      7 + 9 * 0.25,
      { clusters: EACH, controlPlane: { price: 0.25 } },
    ],
    [
      "three managed control planes",
      7 + 3 * 0.25,
      { clusters: EACH, controlPlane: { price: 0.25, managed: true } },
    ],
    ["nodes that a runbook adds", 7, { actors: [{ name: "more", at: ["5m"], do: [added] }] }],
  ])("with %s is %d an hour", (_, price, spec) => {
    expect(priceOf(spec)).toBe(price);
  });

  it("is also the cost of a run", () => {
    const run = runOf({ topology: priced(), controlPlane: { price: 0.5 }, horizon: "7m" });
    const costs = ["cluster", "cluster/main", "cluster/dr"].map((of) => metricOf(run, "cost", of) ?? 0);
    expect(costs.map((cost) => Math.round(100 * cost))).toEqual([100, 55, 45]);
  });

  it("does not make a standby win that stays too small", async () => {
    const objectives = [{ metric: "rto", of: WEB, atMost: "5m" }];
    const small = write("small", { ...WARM, topology: priced(1), objectives });
    const grown = write("grown", { ...WARM, topology: priced(2), objectives, actors: SCALE_UP });
    const text = await output("compare", small, grown, "--details", "--out", "layouts");
    expect(oneLine(text)).toMatch(/^WARN Choose grown: .*4,380 .* 25 % busy/);
    expect(sentenceWith(text, "Avoid small")).toMatchSnapshot();
    expect(text).toMatch(/^grown .* 2 \(a\+b, far\)/m);
    expect(text).toMatch(/^small .*\n(?: .*\n)*? +capacity 25 %/m);
    expect(sentenceWith(text, "prices")).toContain("control plane");
  });
});

describe("a comparison under the standard failures", () => {
  it("has one row for the loss of a cluster, whatever the clusters are called", async () => {
    const clusters = [
      { ...MAIN, name: "one" },
      { ...STANDBY, name: "two" },
    ];
    const files = [write("single", { clusters: undefined }), write("pair", { clusters })];
    const text = oneLine(
      await output("compare", ...files, "--each-failure", "--details", "--out", "standard"),
    );
    expect(text).toMatch(/a cluster lost [\dms ]+ until repair/);
    expect(text).toMatch(/Centre lost .* a cluster lost .* centre \w+ isolated .* link /);
    expect(text).not.toContain("cluster one lost");
    expect(workspace.read("standard/recovery.csv")).toContain("cluster two lost");
  });
});

describe("a comparison with a standby database", () => {
  const db = "statefulset/default/db";
  const spec = {
    ...WARM,
    workload: { ...WORKLOAD, objects: [...WORKLOAD.objects, workloadOf("db", 2, {}, "StatefulSet")] },
    applications: { rules: [{ of: db, profile: "patroni" }] },
  };

  it("says that it is not promoted, and blames neither a quorum nor the horizon", async () => {
    const data = [{ of: db, acrossClusters: { promoteAfter: "30s" } }];
    const files = [write("waits", spec), write("promotes", { ...spec, data })];
    const text = await output("compare", ...files, "--out", "promotion");
    expect(sentenceWith(text, "Avoid waits")).toMatchSnapshot();
    expect(text).toMatch(/^waits .*\n +no primary/m);
    expect(oneLine(text)).not.toContain("no quorum");
  });

  it("calls a recovery manual, also if the first cluster stays without its quorum", async () => {
    const manual = {
      ...spec,
      horizon: "12m",
      workload: {
        ...spec.workload,
        objects: [...spec.workload.objects, serviceOf("db")],
        calls: [{ from: WEB, to: "default/db" }],
      },
      failures: [{ name: "a-lost", kind: "power", scope: { centre: "a" }, at: "2m" }],
      actors: [
        {
          name: "move",
          at: ["5m"],
          do: [{ promoteReplica: { of: db, in: "dr" } }, { shiftTrafficFrom: "main" }],
        },
      ],
    };
    const text = await output("compare", write("one", manual), write("two", manual), "--out", "manual");
    expect(oneLine(text)).toMatch(/ manual .*etcd lost in main/);
    expect(sentenceWith(text, "manual action")).toContain("a-lost");
  });
});

describe("network.standby", () => {
  const spec = {
    ...WARM,
    clusters: undefined,
    topology: priced(0),
    network: { ...FAILOVER, standby: ["far"] },
  };

  it("has an unknown capacity and cost in a run and in a comparison", async () => {
    const file = write("stand-in", spec);
    expect(sentenceWith(await output("run", file, "--out", "stand-in"), "unknown")).toMatchSnapshot();
    const real = write("real", { ...WARM, topology: priced(), actors: SCALE_UP });
    const text = await output("compare", file, real, "--out", "stand-in-layouts");
    expect(sentenceWith(text, "are unknown")).toMatchSnapshot();
    expect(oneLine(text)).not.toMatch(/lowest price|2,920/);
  });

  it("does not win a study of the cost", async () => {
    write("base", spec);
    const vary = { standby: { path: "spec.network", values: [spec.network, FAILOVER] } };
    const study = { base: "base.yaml", replications: 2, vary, primary: { metric: "cost" } };
    const header = { apiVersion: "seatrial.dev/v1alpha1", kind: "Study", metadata: { name: "study" } };
    workspace.write("study.yaml", JSON.stringify({ ...header, spec: study }));
    const text = oneLine(await output("run", "study.yaml", "--out", "study"));
    expect(text).toMatch(/^WARN [^.]* 0\.6 [^.]*entryPoints\. .* unknown\./);
    expect(text).toMatch(/web [^.]*not recovered [^.]*8m/);
    expect(text).toContain("network.standby is unknown");
  });
});

describe("the advice on writes that a standby cluster lacks", () => {
  it.each([
    ["Patroni", {}, "Set `acrossClusters.mode: sync`"],
    ["a store without a leader", { rule: { of: DB, serves: "quorum" }, workload: PLAIN }, "Reduce the lag"],
  ])("fits %s", async (_, kind, advice) => {
    const file = write("advice", specOf({ ...kind, failures: [MAIN_LOST], horizon: "4m" }));
    expect(oneLine(await output("run", file, "--details"))).toContain(advice);
  });
});

describe("the summary", () => {
  it("fails a standby whose queue grows without end, whatever the timeout", async () => {
    const containers = [{ name: "web", image: "web", resources: { limits: { cpu: "1" } } }];
    const summaryWith = (users: object): Promise<string> => {
      const workload = {
        objects: [workloadOf("web", 4, { containers }), serviceOf("web")],
        traffic: [{ service: "web", from: { city: "105/s" }, ...users }],
        load: [{ of: WEB, cpu: "10ms" }],
      };
      const objectives = [{ metric: "rto", of: WEB, atMost: "5m" }];
      return output("run", write("slow", { ...WARM, workload, objectives })).then(oneLine);
    };
    expect(await summaryWith({})).toMatch(/^FAIL .*not recovered/);
    expect(await summaryWith({ timeout: "2m" })).toMatch(/^FAIL/);
    expect(await summaryWith({ from: { city: "90/s" } })).toMatch(/^MET/);
  });

  it.each([
    ["a DNS name", FAILOVER],
    ["no entry point", {}],
  ])("names the repair and the boot as the wait when all clusters are lost, with %s", async (_, network) => {
    const failures = [MAIN_LOST, { kind: "power", scope: { cluster: "dr" }, at: "3m", for: "3m" }];
    const text = await output(
      "run",
      write("all-lost", { network, failures, kubelet: { boot: "1m" }, horizon: "12m" }),
    );
    expect(oneLine(text)).toMatch(/ 4m until [a-z ]*repaired[a-z ]*booted/);
    expect(oneLine(text).includes("after 1m (network.entryFailover)")).toBe(network !== FAILOVER);
  });

  it("asks for no longer run once only a step can end the outage of a former primary cluster", () => {
    const outcomeAt = (horizon: string) => {
      const spec = specOf({
        horizon,
        workload: { traffic: [{ service: "web", from: { a: "10/s" } }] },
        failures: [{ ...MAIN_LOST, for: "3m" }],
        runbooks: { "4m": [step("promoteReplica", "dr")] },
      });
      return outcomesOf(compiledOf(JSON.stringify(twoClusters(spec))))[0];
    };
    const { settlingHorizon } = outcomeAt("12m") ?? {};
    expect(outcomeAt(`${settlingHorizon}s`)).toMatchObject({
      rto: { course: "untilRepair" },
      manualAction: "yes",
    });
  });
});
