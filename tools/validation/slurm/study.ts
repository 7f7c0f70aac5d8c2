/** A small study in which one shard waits to be killed, so that the kill does not depend on the machine's speed. */

export const SHARD_COUNT = 3;
export const HELD_SHARD = 2;
export const RESULTS_FOLDER = "results/timers";
/** While this file exists, the held shard pauses as soon as its journal has a finished run. */
export const HOLD_FILE = "hold";
/** The held shard creates this file when it pauses. */
export const PAUSED_FILE = "paused";

const JOURNAL = `${RESULTS_FOLDER}/shard-${HELD_SHARD}-of-${SHARD_COUNT}/unfinished/runs.bin`;

export const STUDY_FILES: Readonly<Record<string, string>> = {
  "study.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Study
metadata: { name: timers }
spec:
  base: scenario.yaml
  vary: { spec.controlPlane.controllerManager.nodeMonitorGracePeriod: [50s, 20s] }
  primary: { metric: rto, of: deployment/default/web }
  replications: 12
`,
  "scenario.yaml": `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: node-lost }
spec:
  horizon: 8m
  policies: [{ name: Pausing, file: pausing.ts }]
  topology:
    sites:
      - name: metro
        centres:
          - { name: one, nodePools: [{ name: web, count: 3, allocatable: { cpu: "4", memory: 8Gi } }] }
  workload: { manifests: [web.yaml], traffic: [{ service: default/web, from: { one: 100/s } }] }
  failures: [{ name: node-lost, kind: power, scope: { node: one-web-0 }, at: 1m }]
`,
  "web.yaml": `apiVersion: apps/v1
kind: Deployment
metadata: { name: web }
spec:
  replicas: 3
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers: [{ name: main, image: "web:1", resources: { requests: { cpu: "1", memory: 1Gi } } }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
`,
  "pausing.ts": `import { existsSync, statSync, writeFileSync } from "node:fs";
import { definePolicy, MEMORY } from "seatrial";

const mustPause = () =>
  process.env.SLURM_ARRAY_TASK_ID === "${HELD_SHARD}" &&
  existsSync("${HOLD_FILE}") &&
  existsSync("${JOURNAL}") &&
  statSync("${JOURNAL}").size > 0;

export default definePolicy({
  name: "Pausing",
  description: "Prefers empty nodes.",
  score: (view, _pod, node) => {
    while (mustPause()) {
      writeFileSync("${PAUSED_FILE}", "");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
    }
    return view.requested(node, MEMORY) === 0 ? 100 : 0;
  },
});
`,
};
