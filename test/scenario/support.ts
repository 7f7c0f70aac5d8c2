/** A small in-memory scenario, and helpers that compile edited copies of it. */

import type { FileSource } from "../../src/kube/read/files.ts";
import { formatProblem } from "../../src/kube/read/problems.ts";
import {
  type CompiledScenario,
  type CompileOverrides,
  loadScenario,
} from "../../src/scenario/compile/compile.ts";

export const SMALL_SCENARIO = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: small
spec:
  horizon: 10m
  topology:
    sites:
      - name: metro
        centres:
          - name: production
            racks: 2
            nodePools:
              - name: web
                count: 3
                allocatable: { cpu: "4", memory: 16Gi }
          - name: local-dr
            nodePools:
              - { name: web, count: 2, allocatable: { cpu: "4", memory: 16Gi } }
  controlPlane:
    etcd:
      members: { production: 2, local-dr: 1 }
  workload:
    manifests: [web.yaml]
    traffic:
      - service: web
        from: { metro: 10/s }
  failures:
    - kind: power
      scope: { centre: production }
      at: 2m
      for: 1m
  objectives:
    - metric: availability
      of: service/default/web
      atLeast: 0.9
`;

export const WEB_MANIFEST = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: 2
  selector:
    matchLabels: { app: web }
  template:
    metadata:
      labels: { app: web }
    spec:
      containers:
        - name: web
          image: web:1
          resources:
            requests: { cpu: 500m }
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  selector: { app: web }
  ports: [{ port: 80 }]
`;

/** An in-memory file source. Folders are implied by the file paths. */
export function memory(files: Readonly<Record<string, string>>): FileSource {
  return {
    readFile: (path) => files[path],
    list: (folder) => {
      const prefix = folder === "" || folder === "." ? "" : `${folder}/`;
      const below = Object.keys(files).filter((path) => path.startsWith(prefix));
      if (below.length === 0) return undefined;
      const names = below.map((path) => path.slice(prefix.length).replace(/\/.*/, "/"));
      return [...new Set(names)];
    },
  };
}

/**
 * Compiles the small scenario with the first occurrence of `from` replaced by `to`, and with additional
 * files. Throws if `from` does not occur.
 */
export function edited(
  from: string,
  to: string,
  files: Readonly<Record<string, string>> = {},
  overrides: CompileOverrides = {},
): CompiledScenario {
  if (!SMALL_SCENARIO.includes(from)) throw new Error(`the small scenario has no ${JSON.stringify(from)}`);
  const text = SMALL_SCENARIO.replace(from, () => to);
  return loadScenario(
    "scenario.yaml",
    memory({ "web.yaml": WEB_MANIFEST, ...files, "scenario.yaml": text }),
    overrides,
  );
}

/** Returns the problems as they are shown to the user. */
export function messages(compiled: CompiledScenario): string[] {
  return compiled.problems.list().map(formatProblem);
}
