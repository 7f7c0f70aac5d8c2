/** Helpers that run a short EtcdStudy document and read its metrics. */

import type { EtcdReplication } from "../../../src/etcd/standalone/results.ts";
import { runEtcdVariant } from "../../../src/etcd/standalone/run.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadEtcdStudy } from "../../../src/scenario/etcd-study/etcd-study.ts";
import { memory } from "../../scenario/support.ts";

/** A study in which every delay is constant, so that expected results can be calculated exactly. */
export const CONSTANT_STUDY = `apiVersion: seatrial.dev/v1alpha1
kind: EtcdStudy
metadata: { name: still }
spec:
  warmUp: 10s
  horizon: 40s
  network:
    centres: [a, b, c]
    withinCentre: 100us
    betweenCentres: { oneWay: 10ms }
  members: { a: 1, b: 1, c: 1 }
  costs: { request: 1ms, fsync: 1ms, apply: 0s, boot: 50ms }
`;

/** Loads an EtcdStudy from YAML text and runs one replication of its first variant. */
export function runStudy(text: string, replication = 0): EtcdReplication {
  const { study, problems } = loadEtcdStudy("study.yaml", memory({ "study.yaml": text }));
  if (study === undefined) throw new Error(problems.list().map(formatProblem).join("\n"));
  return runEtcdVariant(study, 0, replication);
}

/** Returns the metric's value, or undefined if the run has no such metric. */
export function metric(run: EtcdReplication, name: string, of = "group"): number | undefined {
  return run.metrics.find((one) => one.metric === name && one.of === of)?.value;
}

/**
 * Returns whether the metric's value is only a lower bound, as for an outage that had not ended when the run
 * did.
 */
export function isCensored(run: EtcdReplication, name: string, of: string): boolean {
  return run.metrics.find((one) => one.metric === name && one.of === of)?.censored === true;
}
