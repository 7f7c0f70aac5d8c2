/**
 * Simulates variations of one scenario. A finding's replay has the same fields and manifests as its run, so
 * `seatrial run` gives the same result.
 */

import { fail, present } from "../../base/assert.ts";
import type { PodRow, Replication } from "../../base/metrics/replication.ts";
import { sortTexts } from "../../base/units/lists.ts";
import type { Cluster } from "../../cluster/cluster.ts";
import type { Model, PolicyModel } from "../../cluster/model/model.ts";
import type { SuccessHistory } from "../../cluster/requests/success-history.ts";
import { runCluster } from "../../cluster/simulate.ts";
import { readManifests } from "../../kube/read/manifests.ts";
import { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { formatProblem, Problems } from "../../kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../kube/read/texts.ts";
import { generatedDocument } from "../../kube/read/yaml-document.ts";
import type { PodLayout } from "../../placement/sampling/placer.ts";
import { type RepeatedStart, repeatedStart } from "../../placement/sampling/repeated-start.ts";
import { registryWith } from "../../policies/registry.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { type CompileOverrides, compile } from "../../scenario/compile/compile.ts";
import { validateFields } from "../../scenario/init/fields.ts";
import { mergedFields } from "../../scenario/init/part.ts";
import type { ScenarioFile } from "../../scenario/scenario.ts";
import type { Scenario, ScenarioFields } from "../../scenario/schema/scenario.ts";
import { type Probe, withProbe } from "./probes.ts";
import type { TrialJob } from "./types.ts";

export interface TrialRun {
  readonly model: Model;
  readonly result: Replication;
  /** By `service/NAMESPACE/NAME`. */
  readonly histories: ReadonlyMap<string, SuccessHistory>;
  /** Every pod of the run in order of creation, by workload. */
  readonly pods: ReadonlyMap<string, readonly PodRow[]>;
}

/**
 * Ways to do less for the same results. Tests compare each with its absence.
 * - `validateOnce`: only the job's own scenario is validated, and not each variation of it.
 * - `schedulerAlone`: a probe runs only the scheduler, if nothing else decides where the pods start.
 */
export const SHORTCUTS = ["validateOnce", "schedulerAlone"] as const;
export type Shortcut = (typeof SHORTCUTS)[number];

export class Simulator {
  runs = 0;
  readonly #job: TrialJob;
  readonly #shortcuts: readonly Shortcut[];
  readonly #overrides: CompileOverrides;
  #policy: PolicyModel | undefined;
  #validated: Scenario | undefined;
  #repeatStart: RepeatedStart | undefined;

  constructor(job: TrialJob, shortcuts: readonly Shortcut[] = SHORTCUTS) {
    this.#job = job;
    this.#shortcuts = shortcuts;
    const problems = new Problems();
    // `seatrial run` reads the files in the order of their names, and pods are created in the order of their objects.
    const byName = new Map(job.manifests.map(({ name, manifests }) => [name, manifests]));
    const documents = sortTexts([...byName.keys()]).flatMap((file) =>
      (byName.get(file) ?? []).map((data) => generatedDocument(file, data)),
    );
    const configuration = new PodConfiguration(KNOWN_PRODUCTS);
    const objects = readManifests(documents, problems, { products: KNOWN_PRODUCTS, configuration });
    this.#overrides = { objects, configuration, omitsFacts: true };
    if (problems.hasErrors) failWith(problems);
  }

  /** Compiles the job's scenario with these additional fields. */
  compile(fields: ScenarioFields): Model {
    const from = withTexts(NO_FILES, "", this.#job.files);
    const { compiled, problems } = compile(this.#scenarioWith(fields), from, this.#overrides);
    if (compiled === undefined) return failWith(problems);
    this.#policy = compiled.policies[0];
    return compiled.model;
  }

  /** Runs a model in which the pods start and nothing else happens. `layoutUnder` places these pods. */
  start(compiled: Model): TrialRun {
    const cluster = this.#simulate(compiled);
    const run = trialRunOf(cluster);
    // Only a snapshot breaks ties at random.
    if (this.#shortcuts.includes("schedulerAlone") && this.#job.scope !== "snapshot")
      this.#repeatStart = repeatedStart(cluster, run.result.pods);
    return run;
  }

  /** Returns the node of each pod of `start` under a probe, or undefined if that takes a whole run to find out. */
  layoutUnder(probe: Probe): PodLayout | undefined {
    const { policy, registry } = this.#scheduler(probe);
    const layout = this.#repeatStart?.({ profiles: policy.profiles, registry });
    if (layout !== undefined) this.runs++;
    return layout;
  }

  run(compiled: Model, probe?: Probe): TrialRun {
    return trialRunOf(this.#simulate(compiled, probe));
  }

  #simulate(compiled: Model, probe?: Probe): Cluster {
    this.runs++;
    // The trials read the exact history of each Service, so a time series would only cost time.
    const model = { ...compiled, metrics: { ...compiled.metrics, seriesIntervalUs: compiled.horizonUs } };
    const { policy, registry } = this.#scheduler(probe);
    return runCluster(model, policy, 0, { pendingReasons: true, audit: false }, registry);
  }

  #scheduler(probe: Probe | undefined) {
    const usual = present(this.#policy, "the model was compiled here");
    const { policy = usual, plugin = undefined } = probe ? withProbe(usual, probe) : {};
    return { policy, registry: registryWith(plugin && [plugin]) };
  }

  #scenarioWith(fields: ScenarioFields): ScenarioFile {
    const { name, spec } = this.#job;
    if (!this.#shortcuts.includes("validateOnce")) return validated(name, mergedFields(spec, fields));
    const horizon = present(fields.horizon, "every trial has a horizon");
    this.#validated ??= validated(name, { ...spec, horizon }).scenario;
    const scenario = { ...this.#validated, spec: { ...mergedFields(this.#validated.spec, fields), horizon } };
    return { file: "", document: generatedDocument(""), scenario };
  }
}

function validated(name: string, fields: ScenarioFields): ScenarioFile {
  const { scenario, problems } = validateFields(name, fields);
  return scenario ?? failWith(problems);
}

function trialRunOf(cluster: Cluster): TrialRun {
  const result = cluster.results(0);
  const { requests } = cluster.traffic;
  const counts = requests.services.map((service) => requests.countsOf(service));
  return {
    model: cluster.core.model,
    result,
    histories: new Map(counts.map(({ totals, history }) => [totals.of, history])),
    pods: Map.groupBy(result.pods, ({ workload }) => workload),
  };
}

function failWith(problems: Problems): never {
  const errors = problems.list().filter(({ severity }) => severity === "error");
  return fail(`the scenario of a trial is valid: ${errors.map(formatProblem).join("; ")}`);
}
