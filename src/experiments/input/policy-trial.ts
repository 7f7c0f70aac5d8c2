/**
 * Tries a user's policy before any run starts, so that an invalid score or an exception is found before the other
 * policies have run. The trial is the beginning of a real run, so the policy sees only pods and nodes that it would see anyway.
 * It uses a separate import of the policy file, whose state therefore reaches no run.
 */
import { resolve } from "node:path";
import { PolicyRunError } from "../../base/policy-run-error.ts";
import type { Model, PolicyModel, ScenarioModel } from "../../cluster/model/model.ts";
import { modelForRun, streamsForRun } from "../../cluster/under-policy.ts";
import type { FileSource } from "../../kube/read/files.ts";
import type { Problems } from "../../kube/read/problems.ts";
import { withTexts } from "../../kube/read/texts.ts";
import { InvalidScoreError } from "../../policies/framework/score-runner.ts";
import { loadPolicy } from "../../policies/load.ts";
import { registryWith } from "../../policies/registry.ts";
import { loadScenario } from "../../scenario/compile/compile.ts";

/** One pod is not enough, because many scores are whole numbers while all nodes are empty. */
const PLACEMENTS = 5;
/** Ends the trial after a fraction of a second if no pod is placed. */
const STEPS_MAX = 200_000;

/** Adds one error for each policy file that fails. The files must have passed `checkPolicyFiles`. */
export async function tryPolicies({ model, policies }: ScenarioModel, problems: Problems): Promise<void> {
  const failed = new Set<string>();
  for (const policy of policies) {
    const error = failed.has(policy.file ?? "") ? undefined : await firstError(model, policy, problems);
    if (error === undefined) continue;
    const { file, line, message } = error;
    failed.add(file);
    problems.add({ file, line, path: "", message, severity: "error" });
  }
}

/** Like {@link tryPolicies}, but throws the first error. */
export async function stopOnPolicyError({ model, policies }: ScenarioModel): Promise<void> {
  for (const policy of policies) {
    const error = await firstError(model, policy);
    if (error !== undefined) throw error;
  }
}

/**
 * Tries a policy that is given without a scenario. An exception or NaN is then only a warning, because the policy may
 * rely on labels, resources or arguments that the sample lacks.
 */
export async function tryOnSample(
  file: string,
  name: string,
  from: FileSource,
  problems: Problems,
): Promise<void> {
  const text = JSON.stringify(sampleScenario({ name, file: resolve(file) }));
  const { compiled } = loadScenario(SAMPLE_FILE, withTexts(from, ".", [{ path: SAMPLE_FILE, text }]));
  const policy = compiled?.policies[0];
  const error = policy && (await firstError(compiled.model, { ...policy, file }, problems));
  if (error === undefined) return;
  const isCertain = error.cause instanceof InvalidScoreError && Number.isFinite(error.cause.score);
  const message = `on a sample cluster, ${error.message}`;
  problems.add({
    file,
    line: error.line,
    path: "",
    message,
    severity: isCertain ? "error" : "warning",
    warning: "weakDesign",
  });
}

/** Adds the policy's warnings to `problems`. A run reports them itself. */
async function firstError(
  model: Model,
  policy: PolicyModel,
  problems?: Problems,
): Promise<PolicyRunError | undefined> {
  const { file } = policy;
  if (file === undefined) return undefined;
  const factory = await loadPolicy(file, policy.command);
  const create: typeof factory.create = (args, context) => {
    const plugin = factory.create(args, context);
    for (const message of plugin.warnings ?? [])
      problems?.add({ file, path: "", message, severity: "warning", warning: "weakDesign" });
    return plugin;
  };
  const registry = registryWith([{ ...factory, create }]);
  const { Cluster } = await import("../../cluster/cluster.ts");
  try {
    const options = { stepsMax: STEPS_MAX, audit: false };
    const cluster = new Cluster(
      modelForRun(model, policy, 0),
      policy,
      registry,
      streamsForRun(model, 0),
      options,
    );
    let placements = 0;
    cluster.scheduler.onPlaced = ({ onlyNode }) => {
      // The pod of a DaemonSet has one feasible node, which is not scored.
      if (onlyNode < 0 && ++placements === PLACEMENTS) cluster.sim.stop();
    };
    cluster.start();
    cluster.sim.run(model.horizonUs);
  } catch (error) {
    // Any other error is the limit on the steps, or is reported by the run itself.
    if (error instanceof PolicyRunError) return error;
  } finally {
    factory.close?.();
  }
  return undefined;
}

const SAMPLE_FILE = "sample-scenario.yaml";

/** The requests do not divide the nodes' sizes, so a score that is not rounded is a fraction. */
function sampleScenario(policy: object): object {
  const pool = { name: "sample", count: 3, allocatable: { cpu: "7", memory: "29Gi" } };
  const spec = {
    containers: [{ name: "app", image: "app", resources: { requests: { cpu: "300m", memory: "1Gi" } } }],
  };
  const objects = Array.from({ length: PLACEMENTS }, (_, index) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: `sample-${index}` },
    spec,
  }));
  return {
    apiVersion: "seatrial.dev/v1alpha1",
    kind: "Scenario",
    metadata: { name: "sample" },
    spec: {
      horizon: "1m",
      controlPlane: { mode: "ideal" },
      topology: { sites: [{ name: "site", centres: [{ name: "zone", nodePools: [pool] }] }] },
      workload: { objects },
      policies: [policy],
    },
  };
}
