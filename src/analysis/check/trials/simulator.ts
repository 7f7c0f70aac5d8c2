/**
 * Simulates variations of one scenario. A finding's replay has the same fields and manifests as its run, so
 * `seatrial run` gives the same result.
 */
import { fail, present } from "../../../base/assert.js";
import type { PodRow, Replication } from "../../../base/metrics/replication.js";
import { groupedBy, sortTexts } from "../../../base/units/lists.js";
import type { Model, PolicyModel } from "../../../cluster/model/model.js";
import type { SuccessHistory } from "../../../cluster/requests/success-history.js";
import { runCluster } from "../../../cluster/simulate.js";
import { readManifests } from "../../../kube/read/manifests.js";
import { PodConfiguration } from "../../../kube/read/pod-configuration.js";
import { formatProblem, Problems } from "../../../kube/read/problems.js";
import { NO_FILES, withTexts } from "../../../kube/read/texts.js";
import { generatedDocument } from "../../../kube/read/yaml-document.js";
import { registryWith } from "../../../policies/registry.js";
import type { CompileOverrides } from "../../../scenario/compile/compile.js";
import { compileFields } from "../../../scenario/init/fields.js";
import { mergedFields } from "../../../scenario/init/part.js";
import type { ScenarioFields } from "../../../scenario/schema/scenario.js";
import { type Probe, withProbe } from "./probes.js";
import type { TrialJob } from "./types.js";

export interface TrialRun {
  readonly model: Model;
  readonly result: Replication;
  /** By `service/NAMESPACE/NAME`. */
  readonly histories: ReadonlyMap<string, SuccessHistory>;
  /** Every pod of the run in order of creation, by workload. */
  readonly pods: ReadonlyMap<string, readonly PodRow[]>;
}

export class Simulator {
  runs = 0;
  readonly #job: TrialJob;
  readonly #overrides: CompileOverrides;
  #policy: PolicyModel | undefined;

  constructor(job: TrialJob) {
    this.#job = job;
    const problems = new Problems();
    // `seatrial run` reads the files in the order of their names, and pods are created in the order of their objects.
    const byName = new Map(job.manifests.map(({ name, manifests }) => [name, manifests]));
    const documents = sortTexts([...byName.keys()]).flatMap((file) =>
      (byName.get(file) ?? []).map((data) => generatedDocument(file, data)),
    );
    const configuration = new PodConfiguration();
    this.#overrides = { objects: readManifests(documents, problems, { configuration }), configuration };
    if (problems.hasErrors) failWith(problems);
  }

  /** Compiles the job's scenario with these additional fields. */
  compile(fields: ScenarioFields): Model {
    const { name, spec, files } = this.#job;
    const from = withTexts(NO_FILES, "", files);
    const { compiled, problems } = compileFields(name, mergedFields(spec, fields), this.#overrides, { from });
    if (compiled === undefined) return failWith(problems);
    this.#policy = compiled.policies[0];
    return compiled.model;
  }

  run(compiled: Model, probe?: Probe): TrialRun {
    this.runs++;
    // The trials read the exact history of each Service, so a time series would only cost time.
    const model = { ...compiled, metrics: { ...compiled.metrics, seriesIntervalUs: compiled.horizonUs } };
    const usual = present(this.#policy, "the model was compiled here");
    const { policy = usual, plugin = undefined } = probe ? withProbe(usual, probe) : {};
    const options = { pendingReasons: true, audit: false };
    const cluster = runCluster(model, policy, 0, options, plugin && registryWith([plugin]));
    const result = cluster.results(0);
    const { requests } = cluster.traffic;
    const counts = requests.services.map((service) => requests.countsOf(service));
    return {
      model,
      result,
      histories: new Map(counts.map(({ totals, history }) => [totals.of, history])),
      pods: groupedBy(result.pods, ({ workload }) => workload),
    };
  }
}

function failWith(problems: Problems): never {
  const errors = problems.list().filter(({ severity }) => severity === "error");
  return fail(`the scenario of a trial is valid: ${errors.map(formatProblem).join("; ")}`);
}
