/**
 * Runs large scenarios through the CLI, once each, including reading the files and writing the results. Three
 * have ten pods a node and no control plane. Two more take minutes, and `small` leaves them out: 150,000 pods
 * on 5,000 nodes with a control plane and a one-hour outage of a centre, and a million pods on 65,000 nodes.
 */
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { packageFile } from "../src/base/package-files.ts";
import { REPLICAS, requestsOf } from "./filling.ts";
import { formatNumber } from "./measure.ts";
import { deployment, threeCentres } from "./models.ts";
import { measurements } from "./report.ts";

const COMMAND = fileURLToPath(packageFile("dist/cli/main.js"));
/** A preloaded module that makes the command print its resource usage on exit. */
const PRINT_USAGE =
  'data:text/javascript,process.on("exit",()=>console.log(JSON.stringify(process.resourceUsage())))';

const IDEAL = { horizon: "1h", controlPlane: { mode: "ideal" } };

for (const nodes of [1_000, 5_000, 15_000]) run("ideal, sampled", nodes, 10 * nodes, 0, IDEAL);
if (!process.argv.includes("small")) {
  run("with a control plane, all nodes scored", 5_000, 150_000, 100, {
    horizon: "24h",
    controlPlane: { etcd: { members: { a: 2, b: 2, c: 1 } }, scheduler: { instances: ["a", "b"] } },
    failures: [{ name: "dark", kind: "power", scope: { centre: "c" }, at: "12h", for: "1h" }],
  });
  run("ideal, sampled", 65_000, 1_000_000, 0, IDEAL);
}

function run(
  title: string,
  nodes: number,
  pods: number,
  percentageOfNodesToScore: number,
  rest: object,
): void {
  const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
  const write = (name: string, ...documents: readonly object[]) =>
    writeFileSync(join(folder, name), documents.map((document) => JSON.stringify(document)).join("\n---\n"));
  try {
    const spec = {
      seed: "bench",
      replications: 1,
      topology: threeCentres(nodes, { allocatable: { cpu: "64", memory: "256Gi" } }),
      workload: { manifests: ["apps.yaml"] },
      ...rest,
    };
    write("scenario.yaml", {
      apiVersion: "seatrial.dev/v1alpha1",
      kind: "Scenario",
      metadata: { name: "large" },
      spec,
    });
    write(
      "apps.yaml",
      ...Array.from({ length: pods / REPLICAS }, (_, nth) =>
        deployment(`app-${nth}`, REPLICAS, requestsOf(nth)),
      ),
    );
    write("scheduler.yaml", {
      apiVersion: "kubescheduler.config.k8s.io/v1",
      kind: "KubeSchedulerConfiguration",
      percentageOfNodesToScore,
    });
    const args = [
      "run",
      "scenario.yaml",
      "--policy",
      "scheduler.yaml",
      "--workers",
      "0",
      "--quiet",
      "--out",
      "out",
    ];
    const output = execFileSync(process.execPath, ["--import", PRINT_USAGE, COMMAND, ...args], {
      cwd: folder,
      encoding: "utf8",
    });
    const { userCPUTime, systemCPUTime, maxRSS } = JSON.parse(output) as NodeJS.ResourceUsage;
    const us = userCPUTime + systemCPUTime;
    const podRows = readFileSync(join(folder, "out", "pods.csv"), "latin1").split("\n").length - 2;
    console.log(
      `${formatNumber(pods)} pods on ${formatNumber(nodes)} nodes, ${title}: ${formatNumber(us / 1e6)} CPU s, ${formatNumber((maxRSS * 1024) / 1e9)} GB; ${formatNumber(podRows)} rows of pods`,
    );
    measurements.push({
      bench: "large",
      of: { nodes, pods },
      medianUs: { pod: us / pods },
      rounds: 1,
      counters: { podRows },
      agrees: podRows >= pods,
    });
  } finally {
    rmSync(folder, { recursive: true });
  }
}
