/** Seeded properties of several clusters in one run. */
import { describe, expect, it } from "vitest";
import type { Replication } from "../../../src/base/metrics/replication.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { workloadOf } from "../../small-scenario.ts";
import { CITY, MAIN, REMOTE, runOf, STANDBY, serviceOf, unpairedRunOf, WEB } from "./support.ts";

/** `npm run nightly` raises the number. */
const SEEDS = Array.from({ length: Number(process.env.SEATRIAL_CASES ?? 1) }, (_, index) => index + 1);

/** These affect only the city, or the cluster `main` in it. */
const FAILURES = [
  { kind: "power", scope: { node: "a-app-0" } },
  { kind: "shutdown", scope: { node: "b-app-1" } },
  { kind: "isolate", scope: { node: "a-app-1" } },
  { kind: "drain", scope: { centre: "b" } },
  { kind: "power", scope: { centre: "a" } },
  { kind: "power", scope: { site: "city" } },
  { kind: "isolate", scope: { centre: "b" } },
  { kind: "linkDown", scope: { between: ["a", "b"] } },
  { kind: "power", scope: { cluster: "main" } },
  { kind: "crash", scope: { controlPlane: "main" } },
  { kind: "pause", scope: { controllerManager: "a" } },
  { kind: "crash", scope: { containersOf: WEB }, cluster: "main" },
  { kind: "power", scope: { nodeOf: WEB }, cluster: "main" },
];

function failuresFor(seed: number, from: readonly object[] = FAILURES): object[] {
  const random = new RandomStreams(String(seed)).stream("failures");
  return [0, 1, 2].map((nth) => ({
    ...from[random.below(from.length)],
    name: `failure-${nth}`,
    at: `${70 + random.below(200)}s`,
    ...(random.below(3) > 0 && { for: `${10 + random.below(200)}s` }),
  }));
}

/** Everything that happened inside one cluster, or in the only one. */
function historyOf({ pods, nodes = [], events }: Replication, name?: string): object {
  const own = <Row extends { readonly cluster?: string }>(rows: readonly Row[]) =>
    rows.filter(({ cluster }) => cluster === name).map(({ cluster: _, ...row }) => row);
  const inside = events.filter(({ kind }) => /^(Pod|Node|Endpoints|Leader|Process)/.test(kind));
  return { pods: own(pods), nodes: own(nodes), events: own(inside) };
}

const OBJECTS = [workloadOf("web", 4), serviceOf("web"), workloadOf("db", 2, {}, "StatefulSet")];
const WORKLOAD = {
  objects: OBJECTS,
  traffic: [{ service: "web", from: { city: "100/s" } }],
  rollouts: [{ at: "3m", deployment: "default/web", change: "template" }],
};

describe("several clusters", () => {
  it.each(SEEDS)("give one cluster under spec.clusters the results of the plain form (seed %i)", (seed) => {
    const spec = { seed, workload: WORKLOAD, failures: failuresFor(seed) };
    const etcd = { members: { a: 2, b: 2, far: 1 } };
    const listed = runOf({
      ...spec,
      clusters: [{ ...MAIN, centres: ["city", "far"], controlPlane: { etcd } }],
    });
    expect(listed).toEqual(runOf({ ...spec, clusters: undefined, controlPlane: { etcd } }));
  });

  it.each(SEEDS)("keep the failures of one cluster from changing anything in the other (seed %i)", (seed) => {
    const options = { events: true, checkInvariants: seed === 1 };
    const quiet = unpairedRunOf({ seed, workload: WORKLOAD }, options);
    const failing = unpairedRunOf({ seed, workload: WORKLOAD, failures: failuresFor(seed) }, options);
    expect(historyOf(failing, "main")).not.toEqual(historyOf(quiet, "main"));
    expect(historyOf(failing, "dr")).toEqual(historyOf(quiet, "dr"));
  });

  it.each(SEEDS)("let a cluster behave exactly as it does in a scenario of its own (seed %i)", (seed) => {
    const spec = { seed, workload: WORKLOAD, failures: failuresFor(seed) };
    const alone = unpairedRunOf(
      { ...spec, clusters: undefined, topology: { sites: [CITY] } },
      { events: true },
    );
    // As the second cluster, it has other ids in the set than its own.
    const together = unpairedRunOf(
      { ...spec, clusters: [STANDBY, MAIN], topology: { sites: [CITY, REMOTE] } },
      { events: true },
    );
    expect(historyOf(together, "main")).toEqual(historyOf(alone));
  });

  it.each(SEEDS)(
    "give the users of one cluster the recovery that they have without the other (seed %i)",
    (seed) => {
      const staying = FAILURES.filter(
        ({ scope }) => "node" in scope || "controlPlane" in scope || "between" in scope,
      );
      const spec = { seed, workload: WORKLOAD, failures: failuresFor(seed, staying) };
      const usersOf = ({ failures, causes = [], requests }: Replication) => ({
        failed: requests?.map(({ failed }) => Math.fround(failed)),
        recoveries: failures
          .filter(({ workload }) => workload === WEB)
          .map(({ rtoUs, users }) => ({ rtoUs, users })),
        causes: causes.map(({ kind, object, failure, failedRequests }) => ({
          kind,
          object,
          failure,
          failed: Math.fround(failedRequests),
        })),
      });
      const alone = runOf({ ...spec, clusters: undefined, topology: { sites: [CITY] } });
      expect(usersOf(runOf({ ...spec, clusters: [STANDBY, MAIN] }))).toEqual(usersOf(alone));
    },
  );

  it.each(SEEDS.slice(0, 2))("give the same history with and without idle fast-forward (seed %i)", (seed) => {
    const inside = FAILURES.filter(({ scope }) => "node" in scope);
    const spec = { seed, horizon: "6m", workload: WORKLOAD, failures: failuresFor(seed, inside) };
    expect(runOf(spec).digest).toBe(runOf(spec, { reference: true }).digest);
  });
});
