/** Tests the choices that arise only when the users have more than one other cluster to go to. */
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { SECOND } from "../../../src/base/units/time.ts";
import { simulate } from "../../../src/cluster/simulate.ts";
import { nodePool } from "../../small-scenario.ts";
import { summaryOfRun } from "../fuzz/combinations/properties.ts";
import { compiledOf } from "../scenarios.ts";
import { CITY, MAIN, problemsOf, REMOTE, runOf, STANDBY, twoClusters, WEB, WORKLOAD } from "./support.ts";

/** Cluster `near` comes last in the file, although it is nearer to the city than `dr`. */
const THREE = {
  topology: {
    sites: [CITY, REMOTE, { name: "town", centres: [{ name: "c", nodePools: [nodePool("app", 2)] }] }],
    links: ["a", "b"].flatMap((centre) => [
      { between: [centre, "far"], oneWay: "80ms" },
      { between: [centre, "c"], oneWay: "5ms" },
    ]),
  },
  clusters: [MAIN, STANDBY, { name: "near", centres: ["town"] }],
};
const DNS = { network: { entryPoints: [{ name: "gslb", kind: "dns", ttl: "60s" }] } };
const SHIFT = { actors: [{ name: "move", at: "2m", do: [{ shiftTrafficFrom: "main" }] }] };

function loss(scope: object, at: string): object {
  return { kind: "power", scope, at };
}

function usersOf(spec: object) {
  return runOf({ ...THREE, ...spec }).failures.filter(({ workload }) => workload === WEB);
}

function summaryOf(spec: object) {
  const { model, policies } = compiledOf(JSON.stringify(twoClusters({ ...THREE, ...spec })));
  return summaryOfRun(simulate(model, present(policies[0], "a scenario has a policy"), 0), model);
}

describe("the users of three clusters", () => {
  it.each([
    ["with", DNS],
    ["without", {}],
  ])("move to the one with the shortest link %s a DNS name", (_, network) => {
    const failures = [loss({ cluster: "main" }, "2m"), loss({ cluster: "dr" }, "6m")];
    const [first, second] = usersOf({ ...network, failures });
    expect(first?.rtoUs).toBeGreaterThan(0);
    expect(second?.lostRequests).toBe(0);
  });

  it("all follow the name after a shift, and wait for its checks and its TTL if that cluster is lost too", () => {
    const [row] = usersOf({ ...DNS, ...SHIFT, failures: [loss({ site: "town" }, "4m")] });
    expect(row?.rtoUs).toBeGreaterThan((20 + 59) * SECOND);
    // All 100 requests per second fail for at least two intervals of the checks and half of the TTL.
    expect(row?.lostRequests).toBeGreaterThan(100 * (20 + 29));
  });

  it("do not owe a recovery to a shift from before the failure", () => {
    const [row] = usersOf({ ...SHIFT, failures: [loss({ cluster: "near" }, "4m")] });
    expect(row?.users?.map(({ stage }) => stage)).toEqual(["clients"]);
  });
});

describe("a runbook that scales up a pilot light", () => {
  it.each([{ serviceDown: { service: "web", for: "1m" } }, { unreachable: { location: "main", for: "1m" } }])(
    "starts after the loss of the cluster, and not while its pods first start (%j)",
    (when) => {
      const { runbooks = [] } = runOf({
        ...DNS,
        warmUp: "3m",
        clusters: [MAIN, { ...STANDBY, replicas: 0 }],
        workload: { ...WORKLOAD, timings: [{ of: WEB, ready: "90s" }] },
        failures: [loss({ cluster: "main" }, "4m")],
        actors: [{ name: "disaster", when, after: "10s", do: [{ scaleUp: "dr" }] }],
      });
      expect(runbooks.map(({ triggeredUs }) => triggeredUs / SECOND)).toEqual([300]);
    },
  );
});

describe("a step on nodes", () => {
  it("is an error if they are all in another cluster", () => {
    const steps = [
      { drain: { centre: "far" } },
      { drain: { centre: "a" } },
      { waitUntil: { nodesReady: { site: "city" } } },
    ];
    const { problems } = problemsOf({ actors: [{ name: "move", at: "2m", cluster: "dr", do: steps }] });
    expect(problems).toEqual([
      expect.stringMatching(/do\[1\]\.drain: .*"a"/),
      expect.stringMatching(/do\[2\]\.waitUntil\.nodesReady: .*"city"/),
    ]);
    expect(problems).toMatchSnapshot();
  });
});

describe("the summary", () => {
  it("names a control plane, and not its processes", () => {
    const { incident } = summaryOf({
      failures: [{ kind: "crash", scope: { controlPlane: "near" }, at: "2m" }],
    });
    expect(incident).toContain("cluster near");
    expect(incident).not.toMatch(/etcd|scheduler/);
    expect(incident).toMatchSnapshot();
  });

  it("names a second lost cluster once", () => {
    const { causes } = summaryOf({
      failures: [loss({ cluster: "main" }, "2m"), loss({ cluster: "near" }, "6m")],
    });
    expect(causes[0]?.sentence).toMatch(/^[^.]+ which was down\. It also happened in cluster \w+\.$/);
  });
});

describe("a container network that relays packets", () => {
  it("uses no centre of another cluster", () => {
    const spec = {
      network: { container: { plugin: "weave" } },
      workload: WORKLOAD,
      failures: [{ kind: "linkDown", scope: { between: ["a", "b"] }, at: "2m" }],
    };
    const alone = runOf({ ...spec, clusters: undefined, topology: { sites: [CITY] } });
    expect(runOf(spec).requests?.[0]?.failed).toBeCloseTo(alone.requests?.[0]?.failed ?? 0);
  });
});
