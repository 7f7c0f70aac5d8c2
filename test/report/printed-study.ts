/** A study that is small enough for a quick test: 2.4 cores of work, and a runbook for the loss of the city. */
import { stringify } from "yaml";
import type { Workspace } from "../app/cli/harness.ts";
import { nodePool, serviceOf, workloadOf } from "../small-scenario.ts";

const DB = "statefulset/default/db";
const centre = (name: string) => ({ name, nodePools: [nodePool("app", 2)] });
const spread = (app: string, whenUnsatisfiable: string) => ({
  topologySpreadConstraints: [
    {
      maxSkew: 1,
      topologyKey: "topology.kubernetes.io/zone",
      whenUnsatisfiable,
      labelSelector: { matchLabels: { app } },
    },
  ],
});

export const MARKUP = "<b>the</b> cache is warm";

/** Returns the path of the scenario in the workspace. */
export function writeStudy(workspace: Workspace, folder: string): string {
  const objects = [
    workloadOf("web", 6, spread("web", "ScheduleAnyway")),
    workloadOf("db", 3, spread("db", "DoNotSchedule"), "StatefulSet"),
    ...["web", "db"].map(serviceOf),
  ];
  const spec = {
    warmUp: "1m",
    horizon: "12m",
    replications: 1,
    controlPlane: { managed: true },
    topology: {
      sites: [
        { name: "city", centres: [centre("a"), centre("b")] },
        { name: "far", centres: [centre("c")] },
      ],
      links: [{ between: ["a", "c"], oneWay: "7ms" }],
    },
    network: { entryPoints: [{ name: "dns", kind: "dns", ttl: "20s" }] },
    workload: {
      manifests: ["apps.yaml"],
      traffic: [{ service: "default/web", from: { city: "10/s" } }],
      calls: [{ from: "deployment/default/web", to: "default/db" }],
      load: [{ of: "deployment/default/web", busy: "40%" }],
    },
    applications: {
      rules: [
        {
          of: DB,
          serves: "primary",
          election: "none",
          primaryIn: ["a"],
          replication: { mode: "async", lag: "3s" },
        },
      ],
    },
    data: [{ of: DB, writes: "10/s", backup: { every: "5m", in: "c", restore: "1h" } }],
    actors: [
      {
        name: "disaster",
        when: { unreachable: { location: "city", for: "0s" } },
        after: "2m",
        do: [
          { fence: { of: DB, in: "city" }, duration: "30s" },
          { promoteReplica: { of: DB, in: "far" }, duration: "1m" },
        ],
      },
    ],
    failures: [
      { name: "city-lost", kind: "power", scope: { site: "city" }, at: "90s", separateRuns: true },
      { name: "b-lost", kind: "power", scope: { centre: "b" }, at: "90s", separateRuns: true },
    ],
    objectives: [
      {
        metric: "rto",
        of: "deployment/default/web",
        atMost: "30m",
        over: "worst",
        under: [{ site: "city" }],
      },
      { metric: "rto", of: "deployment/default/web", atMost: "2m", over: "worst", under: ["anyCentre"] },
    ],
    assumptions: [
      { text: "2m to decide", field: "actors[].after", placeholder: "2m" },
      { text: "45s to fence", field: "actors[].do[fence].duration", placeholder: "45s" },
      { text: MARKUP, field: "data", decidesResult: true },
    ],
  };
  workspace.write(`${folder}/apps.yaml`, objects.map((one) => stringify(one)).join("---\n"));
  const scenario = {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "study" },
    spec,
  };
  return workspace.write(`${folder}/scenario.yaml`, stringify(scenario));
}
