/** Small versions of the jobs that users wait for. */
import { HOST, rto, specOf, spread } from "../assessment/challenge/support.ts";
import { app } from "../outages/company.ts";

const WEB = "deployment/default/web";
const DB = "statefulset/default/db";
const ETCD = { etcd: { members: { a: 1, b: 1, c: 1 } } };
const LOSS = { name: "a-lost", kind: "power", scope: { centre: "a" }, at: "3m" };

const POLICIES = specOf([...app("web", 3), ...app("search", 2)], {
  replications: 2,
  controlPlane: ETCD,
  policies: ["default", { name: "best-fit", plugin: "BestFit" }],
  failures: [{ ...LOSS, for: "5m" }],
  objectives: [rto(WEB, { atMost: "8m" })],
});

/** Nothing promotes the database's replica but the runbook, and web can gather in one centre. */
export const RUNBOOK = specOf(
  [
    ...app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }),
    ...app("db", 2, { kind: "StatefulSet" }),
  ],
  {
    controlPlane: ETCD,
    applications: { rules: [{ of: DB, serves: "primary", election: "none" }] },
    actors: [
      {
        name: "promote",
        when: { unreachable: { location: "a", for: "0s" } },
        after: "1m",
        do: [{ promoteReplica: { of: DB, in: "b" } }],
      },
    ],
    objectives: [rto(WEB), rto(DB)],
  },
  {
    placement: [{ of: DB, nodes: ["a-w-0", "b-w-0"], primaryOn: ["a-w-0"] }],
    calls: [{ from: WEB, to: "default/db" }],
    load: [{ of: WEB, busy: "30%" }],
  },
  { a: 2, b: 1, c: 1 },
);

/** Its own runs have the pods in two centres, but a new cluster can have both in one. The horizon is longer than any trial needs. */
export const LUCKY = specOf(app("web", 2, { pod: spread("web", HOST, "ScheduleAnyway") }), {
  horizon: "1h",
  objectives: [rto(WEB)],
});

const MARGINS = specOf(app("web", 3), { objectives: [rto(WEB)] }, {}, { a: 1, b: 1, c: 1 });

const PLAN = specOf(
  [...app("web", 6, { cpu: 2 }), ...app("search", 3, { cpu: 3 })],
  { controlPlane: ETCD },
  {},
  { a: 1, b: 1, c: 1 },
);

interface Job {
  readonly spec: object;
  readonly command: string;
  readonly flags: readonly string[];
  readonly fails?: true;
}

/** Each command gets its scenario as the first argument. */
export const JOBS: Readonly<Record<string, Job>> = {
  comparison: { spec: POLICIES, command: "compare", flags: [] },
  eachFailure: { spec: RUNBOOK, command: "run", flags: ["--each-failure", "--replications=1"] },
  fail: { spec: LUCKY, command: "run", flags: ["--each-failure", "--replications=1"], fails: true },
  margins: { spec: MARGINS, command: "run", flags: ["--each-failure", "--margins", "--replications=1"] },
  plan: { spec: PLAN, command: "plan", flags: ["--survive=anyZone", "--drained=1", "--replications=1"] },
};
