/**
 * Simulates variations of one scenario. Every run is compiled from scenario text, so that `seatrial run` gives the
 * same result for the text that a finding refers to.
 */
import { fail, present } from "../../../base/assert.js";
import type { PodRow, Replication } from "../../../base/metrics/replication.js";
import { groupedBy } from "../../../base/units/lists.js";
import type { Model, PolicyModel } from "../../../cluster/model/model.js";
import type { SuccessHistory } from "../../../cluster/requests/success-history.js";
import { runCluster } from "../../../cluster/simulate.js";
import type { FileSource } from "../../../kube/read/file-source.js";
import { formatProblem, Problems } from "../../../kube/read/problems.js";
import { readSnapshotFiles } from "../../../kube/read/snapshot.js";
import { NO_FILES, withTexts } from "../../../kube/read/texts.js";
import { registryWith } from "../../../policies/registry.js";
import { type CompileOverrides, loadScenario } from "../../../scenario/compile/compile.js";
import { combined, type Fields } from "../../../scenario/init/part.js";
import { MANIFESTS_FOLDER } from "../../../scenario/init/snapshot.js";
import { scenarioText } from "../../../scenario/init/text.js";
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
    const files: FileSource = withTexts(NO_FILES, "", job.files);
    const { objects, configuration } = readSnapshotFiles([MANIFESTS_FOLDER], files, problems);
    if (problems.hasErrors) failWith(problems);
    this.#overrides = { objects, ...(configuration && { configuration }) };
  }

  /** Compiles the job's scenario with these additional fields. */
  compile(fields: Fields): Model {
    const path = "scenario.yaml";
    const text = scenarioText({
      name: this.#job.name,
      ...combined([{ spec: this.#job.spec }, { spec: fields }]),
    });
    const { compiled, problems } = loadScenario(
      path,
      withTexts(NO_FILES, "", [{ path, text }]),
      this.#overrides,
    );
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
