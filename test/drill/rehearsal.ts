/** Holds a drill in one small scenario, and compares its sheet with another. */
import { parse } from "csv-parse/sync";
import { stringify } from "csv-stringify/sync";
import type { Workspace } from "../app/cli/harness.ts";
import { nodePool, serviceOf, workloadOf, writeScenario } from "../small-scenario.ts";

/** In seconds, by the name of the field. */
export const INPUTS = {
  nodeMonitorGracePeriod: 40,
  start: 5,
  ready: 10,
  ttl: 30,
  entryFailover: 30,
  failover: 40,
  detection: 15,
  after: 600,
  duration: 60,
};
export type Inputs = typeof INPUTS;
export type SheetRow = Record<string, string>;

/** Centre a is lost with its users' entry, the only pod of `web`, and the primaries of two stores. */
export function scenarioWith(
  workspace: Workspace,
  inputs: Inputs,
  hasDns = true,
  calls: readonly object[] = [],
): string {
  const times = (...fields: (keyof Inputs)[]) =>
    Object.fromEntries(fields.map((one) => [one, `${inputs[one]}s`]));
  const zone = "topology.kubernetes.io/zone";
  const preference = { matchExpressions: [{ key: zone, operator: "In", values: ["a"] }] };
  const inA = {
    nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }] },
  };
  const apart = [{ topologyKey: zone, labelSelector: { matchLabels: { app: "db" } } }];
  const spread = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } };
  const pools = [nodePool("app", 1)];
  return writeScenario(workspace, { a: pools, b: pools, c: pools }, [], {
    warmUp: "4m",
    horizon: "20m",
    controlPlane: { managed: true, controllerManager: times("nodeMonitorGracePeriod") },
    network: hasDns
      ? { entryPoints: [{ name: "gslb", kind: "dns", ...times("ttl") }] }
      : times("entryFailover"),
    external: [{ name: "rds", centres: ["a", "b"], ...times("failover") }],
    applications: {
      rules: [{ of: "statefulset/default/db", serves: "primary", primaryIn: ["a"], ...times("detection") }],
    },
    failures: [{ name: "lost", kind: "power", scope: { centre: "a" }, at: "5m" }],
    actors: [
      {
        name: "tidy",
        when: { unreachable: { location: "a", for: "1m" } },
        ...times("after"),
        do: [{ cordon: { centre: "a" }, ...times("duration") }],
      },
    ],
    workload: {
      objects: [
        workloadOf("web", 1, { affinity: inA }),
        serviceOf("web"),
        workloadOf("db", 3, { affinity: spread }, "StatefulSet"),
        serviceOf("db"),
      ],
      timings: [{ of: "deployment/default/web", ...times("start", "ready") }],
      calls,
      traffic: ["web", "rds"].map((name) => ({ service: `default/${name}`, from: { a: "1/s" } })),
    },
  });
}

async function drill(workspace: Workspace, ...args: string[]): Promise<string> {
  const { code, stdout, stderr } = await workspace.inFolder(
    "drill",
    ...args,
    "--replications",
    "1",
    "--json",
    "--workers",
    "0",
    "--out",
    "out",
  );
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

/** Returns the scenario's sheet, filled in with its expected times. */
export async function rehearsed(workspace: Workspace, file: string, seed = 1): Promise<SheetRow[]> {
  await drill(workspace, file, "--seed", `${seed}`);
  const rows: SheetRow[] = parse(workspace.read("out/drill.csv"), { columns: true });
  return rows.map((row) => ({ ...row, measured: row.expected ?? "" }));
}

/** Returns the calibrated fields in seconds, and the ids of the stages that differ before and after the calibration. */
export async function compared(
  workspace: Workspace,
  file: string,
  rows: SheetRow[],
  seed = 1,
  ...flags: string[]
) {
  const sheet = workspace.write("filled.csv", stringify(rows, { header: true }));
  const result: { calibrations: { path: unknown[]; valueUs: number }[]; stages: SheetRow[] } = JSON.parse(
    await drill(workspace, file, "--seed", `${seed}`, "--measured", sheet, ...flags),
  );
  const differingIn = (column: string) =>
    result.stages.filter((row) => !/agrees|given|not observed/.test(`${row[column]}`)).map(({ id }) => id);
  const inputs: Partial<Inputs> = Object.fromEntries(
    result.calibrations.map(({ path, valueUs }) => [path.at(-1), valueUs / 1e6]),
  );
  return { inputs, differing: differingIn("result"), unexplained: differingIn("calibratedResult") };
}
