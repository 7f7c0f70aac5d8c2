/** Builders for the objects of small cluster snapshots, and a shortcut through `init` and `run`. */

import { simulate } from "../../../src/cluster/simulate.ts";
import { BadInput } from "../../../src/experiments/input/bad-input.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { NO_FILES, type TextFile, withTexts } from "../../../src/kube/read/texts.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { generateScenario } from "../../../src/scenario/init/generate.ts";

type Plain = Record<string, unknown>;

export function node(name: string, zone: string, ready = true): Plain {
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: { name, uid: name, labels: { "topology.kubernetes.io/zone": zone } },
    status: {
      allocatable: { cpu: "4", memory: "8Gi", pods: "110" },
      conditions: [{ type: "Ready", status: ready ? "True" : "Unknown" }],
    },
  };
}

const CONTAINERS = [{ name: "main", image: "app:1", readinessProbe: { tcpSocket: { port: 80 } } }];

export function workload(kind: string, name: string, replicas: number, spec: Plain = {}): Plain {
  const template = { metadata: { labels: { app: name } }, spec: { containers: CONTAINERS, ...spec } };
  const own = kind === "DaemonSet" ? {} : { replicas, ...(kind === "StatefulSet" && { serviceName: name }) };
  return {
    apiVersion: "apps/v1",
    kind,
    metadata: { name },
    spec: { ...own, selector: { matchLabels: { app: name } }, template },
  };
}

export function service(name: string, app: string, spec: Plain = {}): Plain {
  const ports = [{ port: 80 }];
  return {
    apiVersion: "v1",
    kind: "Service",
    metadata: { name },
    spec: { selector: { app }, ports, ...spec },
  };
}

export interface PodOptions {
  /** `Kind/name`. */
  readonly owner?: string;
  readonly spec?: Plain;
  readonly annotations?: Plain;
  /** The seconds after binding at which the container started and at which the pod became Ready. */
  readonly times?: readonly [started: number, ready: number];
}

export function pod(name: string, app: string, nodeName: string, options: PodOptions = {}): Plain {
  const { owner, spec, annotations = {}, times: [started, ready] = [2, 5] } = options;
  const [kind, ownerName] = owner?.split("/") ?? [];
  const at = (seconds: number): string => new Date(Date.UTC(2026, 0, 1, 0, 0, seconds)).toISOString();
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: {
      name,
      uid: name,
      annotations,
      labels: { app, ...(kind === "ReplicaSet" && { "pod-template-hash": ownerName?.split("-").at(-1) }) },
      ownerReferences: owner
        ? [{ apiVersion: "apps/v1", kind, name: ownerName, uid: owner, controller: true }]
        : [],
    },
    spec: { nodeName, containers: CONTAINERS, ...spec },
    status: {
      phase: "Running",
      conditions: [
        { type: "PodScheduled", status: "True", lastTransitionTime: at(0) },
        { type: "Ready", status: "True", lastTransitionTime: at(ready) },
      ],
      containerStatuses: [{ name: "main", restartCount: 0, state: { running: { startedAt: at(started) } } }],
    },
  };
}

/** Returns the input file and the files that `init` writes for it. */
export function init(items: readonly Plain[]): TextFile[] {
  const input = { path: "input.json", text: JSON.stringify({ apiVersion: "v1", kind: "List", items }) };
  const request = { paths: [input.path], name: "test", out: "" };
  const generated = generateScenario(request, withTexts(NO_FILES, "", [input]), { warn() {}, onSource() {} });
  if ("errors" in generated) throw new BadInput(generated.errors);
  return [input, ...generated.files];
}

export function edited(files: readonly TextFile[], path: string, from: string, to: string): TextFile[] {
  if (!files.some((file) => file.path === path && file.text.includes(from)))
    throw new Error(`${path} lacks ${from}`);
  return files.map((file) => (file.path === path ? { path, text: file.text.replace(from, to) } : file));
}

/** Loads the written scenario as `seatrial run` does. */
export function load(files: readonly TextFile[]) {
  const { compiled, problems } = loadScenario("scenario.yaml", withTexts(NO_FILES, "", files));
  const messages = problems.list().map(formatProblem);
  const policy = compiled?.policies[0];
  if (compiled === undefined || policy === undefined) throw new Error(messages.join("\n"));
  return {
    ...compiled,
    messages,
    run: (replication: number) => simulate(compiled.model, policy, replication),
  };
}
