/** Follows the advice for failed links, isolated centres and lost sites, and checks that it ends the outage. */
import { describe, expect, it } from "vitest";
import { present } from "../../src/base/assert.ts";
import { SECOND } from "../../src/base/units/time.ts";
import { simulate } from "../../src/cluster/simulate.ts";
import { rankCauses } from "../../src/report/causes.ts";
import { app } from "../cluster/requests/runs.ts";
import { compiledOf } from "../cluster/scenarios.ts";

const LINK = "kind: linkDown, scope: { between: [a, b] }";
const ISOLATION = "kind: isolate, scope: { centre: b }";
const CITY = "kind: power, scope: { site: city }";
const PATRONI = "profile: patroni, primaryIn: [a]";
const RESTORE_ETCD = "{ fence: { of: etcd, in: city } }, { forceNewCluster: etcd-far-0 }";

interface Design {
  readonly failure: string;
  /** The rule of the application `db`, which `web` calls. Without it, `web` makes no calls. */
  readonly db?: string;
  readonly routing?: string;
  readonly entryPoint?: string;
  readonly service?: string;
  readonly steps?: readonly string[];
}

const knownOutcomes = new Map<string, ReturnType<typeof simulated>>();

/** The design after one advice is often the design before the next. */
function outcomeOf(design: Design) {
  const key = JSON.stringify(design);
  const outcome = knownOutcomes.get(key) ?? simulated(design);
  knownOutcomes.set(key, outcome);
  return outcome;
}

function simulated({ failure, db, routing, entryPoint, service = "", steps }: Design) {
  const spread = (name: string): string =>
    `topologySpreadConstraints: [{ maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule, labelSelector: { matchLabels: { app: ${name} } } }]`;
  const [a, b, far] = ["a", "b", "far"].map(
    (name) => `{ name: ${name}, nodePools: [{ name: w, count: 1, allocatable: { cpu: "8", memory: 8Gi } }] }`,
  );
  const objects = [
    ...app("web", { replicas: 3, pod: spread("web"), service }),
    `{ apiVersion: apps/v1, kind: StatefulSet, metadata: { name: db }, spec: { replicas: 3, serviceName: db, selector: { matchLabels: { app: db } }, template: { metadata: { labels: { app: db } }, spec: { containers: [{ name: c, image: db }], ${spread("db")} } } } }`,
    `{ apiVersion: v1, kind: Service, metadata: { name: db }, spec: { selector: { app: db, ${db?.includes("patroni") ? "spilo-role: master" : ""} }, ports: [{ port: 80 }] } }`,
  ];
  const { model, policies } = compiledOf(`
apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: advice }
spec:
  warmUp: 1m
  horizon: 7m
  topology:
    sites: [{ name: city, centres: [${a}, ${b}] }, { name: remote, centres: [${far}] }]
    ${routing ? `routing: { ${routing} }` : ""}
  controlPlane: ${failure === CITY ? "{ etcd: { members: { a: 1, b: 1, far: 1 } } }" : "{ managed: true }"}
  ${entryPoint ? `network: { entryPoints: [{ name: entry, ${entryPoint} }] }` : ""}
  ${db ? `applications: { rules: [{ of: statefulset/default/db, ${db} }] }` : ""}
  ${steps ? `actors: [{ name: runbook, at: 3m, after: 0s, do: [${steps.join(", ")}] }]` : ""}
  failures: [{ ${failure}, at: 2m }]
  workload:
    objects: [${objects.join(", ")}]
    traffic: [{ service: default/web, from: { city: 10/s } }]
    calls: [${db ? "{ from: deployment/default/web, to: db }" : ""}]`);
  const run = simulate(model, present(policies[0], "a study has a policy"), 0);
  const rtoUs = run.failures.find(({ workload }) => workload.endsWith("/web"))?.rtoUs;
  return { advice: rankCauses([run])[0]?.remedy, rto: rtoUs === null ? Infinity : (rtoUs ?? 0) / SECOND };
}

const SYNC = `${PATRONI}, replication: { mode: sync, replicas: 1 }`;
const PROMOTE = "{ promoteReplica: { of: statefulset/default/db, in: far } }";

describe("the advice for an outage", () => {
  it.each<[string, Design, RegExp, Partial<Design>, number]>([
    ["a failed link", { failure: LINK, db: PATRONI }, /topology\.routing/, { routing: "convergence: 2s" }, 5],
    [
      "slow routers",
      { failure: LINK, db: PATRONI, routing: "protocol: bgp" },
      /with bfd/,
      { routing: "protocol: bgp, bfd: {}" },
      5,
    ],
    [
      "an isolated centre that needs a primary",
      { failure: ISOLATION, db: PATRONI },
      /kind dns .*check\.service/,
      { entryPoint: "kind: dns, check: { service: web }" },
      65,
    ],
    [
      "an isolated centre that passes a plain check",
      { failure: ISOLATION, db: PATRONI, entryPoint: "kind: dns" },
      /^(?!.*kind dns).*check\.service/,
      { entryPoint: "kind: dns, check: { service: web }" },
      65,
    ],
    [
      "an isolated zone behind a cloud load balancer",
      { failure: ISOLATION, db: PATRONI, entryPoint: "kind: cloudLoadBalancer, provider: aws" },
      /shiftTrafficFrom/,
      { steps: ["{ shiftTrafficFrom: b }"] },
      // The last resolvers drop the zone's address 55s after the step.
      65 + 55,
    ],
    [
      "an isolated centre that could serve by itself",
      { failure: ISOLATION },
      /trafficDistribution/,
      { service: "trafficDistribution: PreferClose" },
      0,
    ],
    [
      "a lost site that had two of etcd's members",
      { failure: CITY, db: PATRONI },
      /\(forceNewCluster\)/,
      { steps: [RESTORE_ETCD] },
      180,
    ],
    [
      "the loss of every synchronous replica",
      { failure: CITY, db: SYNC, steps: [RESTORE_ETCD] },
      /\(promoteReplica\)/,
      { steps: [RESTORE_ETCD, PROMOTE, "{ relaxReplication: { of: statefulset/default/db } }"] },
      180,
    ],
    [
      "a promoted primary without a replica",
      { failure: CITY, db: SYNC, steps: [RESTORE_ETCD, PROMOTE] },
      /\(relaxReplication\)/,
      { steps: [RESTORE_ETCD, PROMOTE, "{ relaxReplication: { of: statefulset/default/db } }"] },
      180,
    ],
    [
      "a quorum that is spread over two sites",
      { failure: CITY, db: "profile: consul", steps: [RESTORE_ETCD] },
      /\(forceQuorum\)/,
      { steps: [RESTORE_ETCD, "{ forceQuorum: { of: statefulset/default/db, in: far } }"] },
      180,
    ],
    [
      "Sentinels that are spread over two sites",
      { failure: CITY, db: "profile: redis-sentinel, primaryIn: [a]", steps: [RESTORE_ETCD] },
      /\(promoteReplica\)/,
      { steps: [RESTORE_ETCD, PROMOTE] },
      180,
    ],
  ])("helps with %s", (_, design, advice, change, rtoMax) => {
    const before = outcomeOf(design);
    expect(before.advice).toMatch(advice);
    expect(before.advice).toMatchSnapshot();
    expect(before.rto).toBeGreaterThan(rtoMax);
    expect(outcomeOf({ ...design, ...change }).rto).toBeLessThanOrEqual(rtoMax);
  });

  it("names no step that the product refuses", () => {
    const { advice } = outcomeOf({ failure: CITY, db: "profile: minio", steps: [RESTORE_ETCD] });
    expect(advice).not.toMatch(/forceQuorum|promoteReplica/);
    expect(advice).toMatchSnapshot();
  });
});
