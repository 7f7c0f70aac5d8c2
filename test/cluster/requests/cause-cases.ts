/** The parts of scenarios that provoke one kind of harm, and the check that its cause ranks first. */
import { expect } from "vitest";
import type { CauseKindName } from "../../../src/base/metrics/cause-kinds.ts";
import { type RankedCause, rankCauses } from "../../../src/report/causes.ts";
import { type Parts, run } from "./runs.ts";

export const LIVENESS = "livenessProbe: { httpGet: { path: /, port: 80 }, periodSeconds: 5 }";
export const SLOW_START = "kubelet: { readiness: 40s }";
export const MANAGED = "controlPlane: { managed: true }";
export const PUBLISHING = "publishNotReadyAddresses: true";
export const ON_DISK = "volumes: [{ name: d, persistentVolumeClaim: { claimName: d } }]";
export const DISK = [
  "{ apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: { name: disk }, provisioner: example.com/disk, volumeBindingMode: WaitForFirstConsumer }",
  "{ apiVersion: v1, kind: PersistentVolumeClaim, metadata: { name: d }, spec: { storageClassName: disk, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } } }",
];
export const fail = (kind: string, scope: string, rest = "at: 2m"): string =>
  `failures: [{ kind: ${kind}, scope: { ${scope} }, ${rest} }]`;
export const WEB = "deployment/default/web";
export const WEB_NODE = "nodeOf: deployment/default/web";

interface Expected extends Partial<RankedCause> {
  /** Names, figures and settings that the sentence, the period or the remedy has. */
  readonly has?: readonly (string | RegExp)[];
  readonly lacks?: RegExp;
}

export type CauseCase = readonly [title: string, kind: CauseKindName, expected: Expected, parts: Parts];

export function expectMainCause(
  kind: CauseKindName,
  { has = [], lacks, ...fields }: Expected,
  parts: Parts,
): void {
  const [first] = rankCauses([run({ horizon: "4m", ...parts })]);
  expect(first).toMatchObject({ kind, ...fields });
  const text = `${first?.sentence} ${first?.when} ${first?.remedy}`;
  for (const term of has) expect(text).toMatch(term);
  if (lacks !== undefined) expect(text).not.toMatch(lacks);
  expect(`${first?.sentence}\n${first?.remedy}`).toMatchSnapshot();
}
