/** Compiles `spec.descheduler`, with a policy from its own fields, from a file or from the manifests. */
import {
  DEFAULT_EVICTOR,
  type DeschedulerPlugin,
  type DeschedulerPolicy,
  REQUIRED_AFFINITY,
} from "../../cluster/isolation/rules/descheduler/policy.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import { readYaml } from "../../kube/read/yaml-reader.ts";
import { pathBeside } from "../paths.ts";
import { durationUs } from "../scalars.ts";
import { DEFAULT_INTERVAL, type DeschedulerInput, PLUGINS_WITHOUT_ARGS } from "../schema/descheduler.ts";
import { addProblem, placeBelow } from "../shape.ts";
import { PLUGINS_AT, readDeschedulerPolicy, type WrittenPolicy } from "./descheduler-policy.ts";
import type { ObjectContext } from "./objects.ts";

/** `found` holds the policies in the scenario's manifests. */
export function compileDescheduler(
  input: DeschedulerInput | undefined,
  found: readonly WrittenPolicy[],
  objects: readonly KubernetesObject[],
  context: ObjectContext,
): Pick<Model, "descheduler"> {
  const { problems } = context;
  const usesManifests = input !== undefined && input.policy === undefined && input.plugins === undefined;
  for (const { place } of found.slice(usesManifests ? 1 : 0)) {
    const reason =
      input === undefined
        ? "set spec.descheduler to run the descheduler"
        : "the descheduler has another policy";
    const message = `this DeschedulerPolicy is not simulated: ${reason}`;
    addProblem(place, [], { message, warning: "unsimulatedObject" }, problems);
  }
  if (input === undefined) return {};
  const written = usesManifests ? found[0] : writtenPolicy(input, context);
  const policy =
    (written && readDeschedulerPolicy(written, objects, problems)) ?? policyOfPlugins(input, context);
  return {
    descheduler: {
      ...policy,
      everyUs: durationUs(input.every ?? DEFAULT_INTERVAL),
      perNodeMax: input.maxNoOfPodsToEvictPerNode ?? policy.perNodeMax,
      perNamespaceMax: input.maxNoOfPodsToEvictPerNamespace ?? policy.perNamespaceMax,
      totalMax: input.maxNoOfPodsToEvictTotal ?? policy.totalMax,
    },
  };
}

function writtenPolicy(
  { policy, plugins }: DeschedulerInput,
  { file, from, place, problems }: ObjectContext,
): WrittenPolicy | undefined {
  if (policy === undefined) return undefined;
  const at = placeBelow(place, "descheduler", "policy");
  if (plugins !== undefined)
    addProblem(at, [], { message: "expected only one of policy and plugins" }, problems);
  if (typeof policy !== "string") return { data: policy, place: at };
  const path = pathBeside(file, policy);
  const text = from.readFile(path);
  const before = problems.errorCount;
  const [document] = text === undefined ? [] : readYaml(text, path, problems);
  if (document !== undefined) return { data: document.data, place: { document, at: [] } };
  if (problems.errorCount === before)
    addProblem(
      at,
      [],
      { message: "expected a readable file with a DeschedulerPolicy", value: policy },
      problems,
    );
  return undefined;
}

/** Returns one profile in which the listed plugins have their default arguments. */
function policyOfPlugins(input: DeschedulerInput, { place, problems }: ObjectContext): DeschedulerPolicy {
  const names: readonly string[] = input.plugins ?? PLUGINS_WITHOUT_ARGS;
  for (const [index, value] of names.entries()) {
    if (PLUGINS_WITHOUT_ARGS.some((name) => name === value)) continue;
    const message = "expected this plugin in spec.descheduler.policy, because it needs thresholds";
    addProblem(place, ["descheduler", "plugins", index], { message, value }, problems);
  }
  const plugins = PLUGINS_WITHOUT_ARGS.filter((name) => names.includes(name)).map(
    (name): DeschedulerPlugin =>
      name === "RemovePodsViolatingNodeAffinity" ? { name, nodeAffinityType: [REQUIRED_AFFINITY] } : { name },
  );
  const profile = {
    evictor: DEFAULT_EVICTOR,
    deschedule: plugins.filter(({ name }) => PLUGINS_AT.deschedule.includes(name)),
    balance: plugins.filter(({ name }) => PLUGINS_AT.balance.includes(name)),
  };
  const unlimited = Number.POSITIVE_INFINITY;
  return { profiles: [profile], perNodeMax: unlimited, perNamespaceMax: unlimited, totalMax: unlimited };
}
