import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { type CheckManifestsOptions, checkManifests } from "../../src/app/experiments/check.ts";
import type { TrialResults } from "../../src/check/trials/types.ts";
import { fileSource } from "../../src/kube/read/files.ts";
import { isOnPath } from "../real-api-server.ts";
import {
  type Files,
  repository,
  shareProgramRuns,
  skipGarbageCollection,
} from "../repository/render/support.ts";
import { ZONE } from "./fixes/applications.ts";

/** Its only weakness is that it has no preStop hook. */
const application = (replicas: string): string => `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: ${replicas}
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      topologySpreadConstraints:
        - {maxSkew: 1, topologyKey: ${ZONE}, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {app: web}}}
      containers:
        - {name: main, image: example/web, readinessProbe: {tcpSocket: {port: 80}}}
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec: {selector: {app: web}, ports: [{port: 80}]}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: web}}}
`;

shareProgramRuns();
skipGarbageCollection();

const known = new Map<string, readonly TrialResults[]>();
const lookups = vi.spyOn(known, "get");

function checker(files: Files) {
  const root = repository({ ".git/config": "", ...files });
  const common = {
    from: { ...fileSource(root), folder: root },
    out: join(root, "../out"),
    workers: 0,
    known,
  };
  return async (options: Partial<CheckManifestsOptions>) => {
    lookups.mockClear();
    const onEdited = vi.fn();
    const { diff, review } = await checkManifests(["."], { ...common, onEdited, ...options });
    const simulations = new Set(lookups.mock.calls.flat()).size;
    return { review, simulations, shown: { diff, passed: review.passed, edited: onEdited.mock.calls } };
  };
}

it("simulates the fixes outside production for the result files, but not for a diff", async () => {
  const check = checker({ "dev/app.yaml": application("3"), "prod/app.yaml": application("2") });
  const full = await check({ diff: true });
  const short = await check({ diff: true, skipsOtherFixes: true });
  expect(short.shown.diff).toContain("prod/app.yaml");
  expect(short.shown).toEqual(full.shown);
  const production = await check({ diff: true, environment: ["prod"] });
  const findings = await check({ diff: true, environment: ["dev"], fixes: false });
  expect(short.simulations).toBe(production.simulations + findings.simulations);
  expect(short.simulations).toBeLessThan(full.simulations);
  expect((await check({ skipsOtherFixes: true })).review).toEqual(full.review);
});

it.skipIf(!isOnPath("helm"))(
  "simulates them for a diff if production may share a fix with them",
  async () => {
    const check = checker({
      "chart/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
      "chart/values.yaml": "size: 2\n",
      "chart/values-dev.yaml": "size: 3\n",
      "chart/values-prod.yaml": "size: 2\n",
      "chart/templates/app.yaml": application("{{ .Values.size }}"),
    });
    expect(await check({ diff: true, skipsOtherFixes: true })).toEqual(await check({ diff: true }));
  },
);
