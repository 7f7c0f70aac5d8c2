/** Validates scenarios, studies, manifests, scheduler configurations and policy files. */

import { extname } from "node:path";
import { counted } from "../../base/text-table.ts";
import { termFor } from "../../base/topology-terms.ts";
import { NO_CONFIG, readCheckConfig } from "../../check/config.ts";
import { principleExceptions } from "../../cluster/traffic/rules/principle-exceptions.ts";
import { kindOfFile } from "../../experiments/input/file-kind.ts";
import { userFiles } from "../../experiments/input/files.ts";
import { checkStudy } from "../../experiments/input/open-study.ts";
import type { ScenarioOptions } from "../../experiments/input/options.ts";
import { checkPolicyFiles } from "../../experiments/input/policy-choice.ts";
import { tryOnSample, tryPolicies } from "../../experiments/input/policy-trial.ts";
import { withRenderedSources } from "../../experiments/input/render-sources.ts";
import { scenarioFile } from "../../experiments/input/shipped.ts";
import type { FileSource } from "../../kube/read/file-source.ts";
import { loadManifests } from "../../kube/read/manifests.ts";
import { Problems } from "../../kube/read/problems.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { loadPolicy, PolicyFileError } from "../../policies/load.ts";
import { POLICY_EXTENSIONS } from "../../policies/policy-files.ts";
import { isFreeName, POLICY_REGISTRY } from "../../policies/registry.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { loadScenario } from "../../scenario/compile/compile.ts";
import { loadEtcdStudy } from "../../scenario/etcd-study/etcd-study.ts";
import { parseScenario } from "../../scenario/scenario.ts";
import { readSchedulerConfiguration } from "../../scenario/scheduler-configuration.ts";

/** `traces` is the folder that holds the scenarios' trace files. */
export type ValidateOptions = Pick<ScenarioOptions, "traces" | "kubernetesVersion">;

export interface ValidatedFile {
  readonly file: string;
  /** What the file is, in a few words. */
  readonly what: string;
  /** Remarks on a valid file. */
  readonly notes?: readonly string[];
  readonly problems: Problems;
  readonly isEmpty?: boolean;
}

/** Reads each file and every file that it names. Policy files are tried on a few pods. */
export async function validateFiles(
  files: readonly string[],
  options: ValidateOptions = {},
): Promise<ValidatedFile[]> {
  const from = userFiles();
  const validated: ValidatedFile[] = [];
  for (const file of files) validated.push(await check(file, options, from));
  for (const { problems } of validated) problems.rejectSchedulerRefusals();
  // Among other manifests, an empty one is normal: a Helm template can render nothing.
  if (validated.every(({ isEmpty }) => isEmpty))
    for (const { file, problems } of validated)
      problems.addFileError(file, "expected a scenario or Kubernetes manifests");
  return validated;
}

async function check(file: string, options: ValidateOptions, from: FileSource): Promise<ValidatedFile> {
  if (POLICY_EXTENSIONS.includes(extname(file))) return checkPolicy(file, from);
  const inside = from.list(file) === undefined ? file : scenarioFile(file, from);
  // A folder may hold manifests from anywhere, so naming one must not run the code in it.
  if (inside !== file && kindOfFile(inside, from) === "Scenario")
    return checkScenarioFile(inside, options, from, { loadsPolicies: false });
  switch (kindOfFile(file, from)) {
    case "Scenario":
      return checkScenarioFile(file, options, from);
    case "Study":
      return checkStudyFile(file, options, from);
    case "EtcdStudy":
      return checkEtcdStudy(file, from);
    case "Check":
      return checkConfigFile(file, from);
    case "KubeSchedulerConfiguration":
      return checkConfiguration(file, options, from);
    case "manifests": {
      const problems = new Problems();
      const objects = loadManifests([file], from, problems, { products: KNOWN_PRODUCTS, toApply: true });
      const text = from.list(file) === undefined ? from.readFile(file) : undefined;
      const isEmpty =
        text !== undefined && !problems.hasErrors && readYaml(text, file, new Problems()).length === 0;
      return { file, what: counted(objects.length, "object"), problems, ...(isEmpty && { isEmpty }) };
    }
  }
}

async function checkScenarioFile(
  file: string,
  options: ValidateOptions,
  from: FileSource,
  { loadsPolicies } = { loadsPolicies: true },
): Promise<ValidatedFile> {
  const { traces, kubernetesVersion } = options;
  const overrides = {
    ...(traces !== undefined && { tracesFolder: traces }),
    ...(kubernetesVersion && { kubernetesVersion }),
  };
  const parsed = parseScenario(file, from).scenario;
  const rendered = parsed ? await withRenderedSources(parsed, from, options) : from;
  const { compiled, problems, scenario } = loadScenario(file, rendered, overrides);
  if (compiled === undefined || scenario === undefined) return { file, what: "scenario", problems };
  const skipsPolicies = !loadsPolicies && compiled.policies.some((policy) => policy.file !== undefined);
  if (!skipsPolicies) await checkPolicyFiles(compiled, scenario, problems);
  if (!skipsPolicies && !problems.hasErrors) await tryPolicies(compiled, problems);
  const { topology, objects, clusters } = compiled.model;
  const counts = [
    ...(clusters ? [counted(clusters.length, "cluster")] : []),
    counted(topology.centres.length, termFor("centre", compiled.model.terms)),
    counted(topology.nodes.filter(({ isAdded }) => !isAdded).length, "node"),
    counted(objects.length, "object"),
    counted(compiled.policies.length, "policy", "policies"),
    counted(compiled.replications, "replication"),
  ];
  const peers = scenario.scenario.spec.network?.addresses?.peers ?? [];
  const notes = principleExceptions({
    objects,
    hasPolicies: compiled.model.network.container?.network.policies !== undefined,
    unrouted: peers.filter(({ routed }) => routed === false).map(({ name }) => name),
  });
  if (skipsPolicies) notes.push(`Its policy files were not loaded. To try them, validate ${file}.`);
  return { file, what: `scenario ${compiled.model.name}: ${counts.join(", ")}`, notes, problems };
}

async function checkStudyFile(
  file: string,
  options: ValidateOptions,
  from: FileSource,
): Promise<ValidatedFile> {
  const { study, policies, first, problems } = await checkStudy(file, options, from);
  if (study === undefined) return { file, what: "study", problems };
  if (first !== undefined && !problems.hasErrors) await tryPolicies(first, problems);
  const counts = [counted(study.variants.length, "variant"), counted(policies.length, "policy", "policies")];
  return { file, what: `study ${study.written.metadata.name}: ${counts.join(", ")}`, problems };
}

function checkEtcdStudy(file: string, from: FileSource): ValidatedFile {
  const { study, problems } = loadEtcdStudy(file, from);
  if (study === undefined) return { file, what: "etcd study", problems };
  const [first] = study.cells;
  const counts = [
    counted(study.cells.length, "variant"),
    ...(study.cells.length > 1 || first === undefined
      ? []
      : [counted(first.etcd.members.length, "member"), counted(first.clients.length, "client")]),
    counted(study.replications, "replication"),
  ];
  return { file, what: `etcd study ${study.name}: ${counts.join(", ")}`, problems };
}

function checkConfigFile(file: string, from: FileSource): ValidatedFile {
  const problems = new Problems();
  const { settings, accepted } = readCheckConfig(file, from, problems) ?? NO_CONFIG;
  const counts = [
    counted(settings.objectives.length, "objective"),
    counted(accepted.length, "accepted finding"),
  ];
  return { file, what: `settings of seatrial check: ${counts.join(", ")}`, problems };
}

function checkConfiguration(file: string, options: ValidateOptions, from: FileSource): ValidatedFile {
  const problems = new Problems();
  const [document] = readYaml(from.readFile(file) ?? "", file, problems);
  const builtInNames = new Set(POLICY_REGISTRY.map(({ name }) => name));
  const place = document === undefined ? undefined : { document, at: [] };
  const configuration =
    document === undefined || place === undefined
      ? undefined
      : readSchedulerConfiguration(document.data, place, builtInNames, problems, options);
  const profiles = configuration?.profiles.map(({ schedulerName }) => schedulerName) ?? [];
  return { file, what: `scheduler configuration: ${profiles.join(", ")}`, problems };
}

async function checkPolicy(file: string, from: FileSource): Promise<ValidatedFile> {
  const problems = new Problems();
  try {
    const { name } = await loadPolicy(file);
    if (!isFreeName(name)) throw new PolicyFileError(file, `expected another name than the built-in ${name}`);
    await tryOnSample(file, name, from, problems);
    return { file, what: `policy ${name}`, problems };
  } catch (error) {
    if (!(error instanceof PolicyFileError)) throw error;
    problems.addFileError(file, error.message);
    return { file, what: "policy", problems };
  }
}
