/**
 * Runs the engine of the built page in this thread, and compares the replies of an engine that has made earlier runs with
 * those of a new one.
 */
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { Change } from "../../../src/app/web/changes.ts";
import type { RunChoice, RunRequest, RunResult } from "../../../src/app/web/messages.ts";
import { PAGE } from "./page-driver.ts";

const SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: one-replica }
spec:
  seed: first
  replications: 2
  warmUp: 1m
  horizon: 10m
  topology:
    regions:
      - name: europe
        zones:
          - { name: a, nodePools: [{ name: apps, count: 1, allocatable: { cpu: 4, memory: 16Gi } }] }
          - { name: b, nodePools: [{ name: apps, count: 1, allocatable: { cpu: 4, memory: 16Gi } }] }
  controlPlane: { managed: true }
  workload: { manifests: [web.yaml] }
  failures:
    - { name: outage, kind: power, scope: { eachZone: true }, at: 2m, separateRuns: true }
  objectives:
    - { metric: rto, of: deployment/default/web, atMost: 90s, over: worst }
`;
const MANIFESTS = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 1
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: web, image: web, resources: { requests: { cpu: 500m, memory: 1Gi } } }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
`;
const WORKERS = 2;

type Listener = (event: { readonly data: unknown }) => Promise<void> | void;

const [, script = ""] = /id="engine">([^<]*)</.exec(readFileSync(PAGE, "utf8")) ?? [];
const runEngineScript = new Function("self", "navigator", "Worker", JSON.parse(script));

/** Starts the script as a browser starts a Web Worker, and returns the function that sends it a message. */
function startScript(postMessage: (data: unknown) => void, Worker?: unknown): Listener {
  const scope: { postMessage: unknown; onmessage?: Listener } = { postMessage };
  runEngineScript(scope, { hardwareConcurrency: WORKERS }, Worker);
  return (event) => scope.onmessage?.(structuredClone(event));
}

function newEngine() {
  const counts = { workers: 0, jobs: 0 };
  class Worker {
    onmessage: Listener | undefined;
    readonly #send = startScript((data) => this.onmessage?.(structuredClone({ data })));

    constructor() {
      counts.workers++;
    }

    postMessage(data: { readonly kind: string }): void {
      if (data.kind === "job") counts.jobs++;
      void this.#send({ data });
    }
  }
  let reply: unknown;
  const send = startScript((data) => (reply = data), Worker);
  void send({ data: { kind: "script", script: new Blob() } });
  return async (search: RunChoice["search"], changes: readonly Change[] = []) => {
    const files = [
      { path: "scenario.yaml", text: SCENARIO },
      { path: "web.yaml", text: MANIFESTS },
    ];
    const request: RunRequest = {
      kind: "run",
      folder: { id: "own", path: "scenario.yaml", files },
      changes,
      choice: { policies: [], horizon: "", runs: "", variant: "", eachFailure: null, search },
      replication: null,
      continuesRun: false,
      baseline: undefined,
    };
    [counts.workers, counts.jobs] = [0, 0];
    await send({ data: request });
    expect(reply).toMatchObject({ kind: "ran" });
    return { result: reply as RunResult, ...counts };
  };
}

it("keeps the page's workers, repeats no run around a search for fixes, and replies as a new engine does", async () => {
  const ask = newEngine();
  const first = await ask(null);
  expect(first.workers).toBe(WORKERS);

  const [search, freshSearch] = [await ask("fixes"), await newEngine()("fixes")];
  expect(search.result).toEqual(freshSearch.result);
  expect([search.workers, search.jobs]).toEqual([0, freshSearch.jobs - first.jobs]);

  const { items = [], patch = "" } = search.result.fixes ?? {};
  const fixes: Change = { kind: "patch", source: "fixes", items, diff: patch };
  const [fixed, freshFixed] = [await ask(null, [fixes]), await newEngine()(null, [fixes])];
  expect(fixed.result).toEqual(freshFixed.result);
  expect([fixed.workers, fixed.jobs]).toEqual([0, 0]);

  const seed: Change = {
    kind: "edit",
    path: "scenario.yaml",
    line: 5,
    removed: 1,
    added: ["  seed: second"],
  };
  const reseeded = await ask(null, [fixes, seed]);
  expect(reseeded.result.digests).not.toEqual(fixed.result.digests);
}, 120_000);
