/** One run of a study of etcd. Loaded by path in worker threads, so that they load nothing else. */
import { assert } from "../../base/assert.js";
import type { EtcdStudyModel } from "../../etcd/standalone/model.js";
import type { EtcdReplication } from "../../etcd/standalone/results.js";
import { runEtcdVariant } from "../../etcd/standalone/run.js";
import type { EtcdJob } from "./etcd-experiment.js";

export async function runCell(
  study: EtcdStudyModel,
  { cell, replication }: EtcdJob,
): Promise<EtcdReplication> {
  const run = runEtcdVariant(study, cell, replication);
  // A figure that is none is a bug of this run; found here, it costs the study one run and not all its files.
  for (const { metric, of, value } of run.metrics) {
    assert(Number.isFinite(value), `metric ${metric} of ${of} is ${value}`);
  }
  return run;
}
