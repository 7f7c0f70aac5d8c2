/** Builds a kustomization with `kustomize build` or `kubectl kustomize`. */

import { isMapping, textAt } from "../../base/units/plain-data.ts";
import { generatedDocument, type YamlDocument } from "../../kube/read/yaml-document.ts";
import { derivedFrom, parseRequired } from "./documents.ts";
import { missingProgram, type Output, RenderFailure } from "./failure.ts";
import type { RenderContext } from "./helm.ts";
import type { Kustomization } from "./kustomization.ts";
import { KustomizeStage, STAGED_NAME } from "./kustomize-stage.ts";
import { kustomizeMessage } from "./kustomize-wording.ts";
import { removeCause } from "./missing-targets.ts";
import type { Programs } from "./programs.ts";
import { remembered } from "./repository-files.ts";

const ORIGIN = "config.kubernetes.io/origin";
const ATTEMPTS_MAX = 100;

export function kustomizeProgram(programs: Programs): "kustomize" | "kubectl" | undefined {
  return (["kustomize", "kubectl"] as const).find((name) => programs.find(name) !== undefined);
}

/** `rendered` are further resources of the kustomization. */
export async function build(
  top: Kustomization,
  context: RenderContext,
  rendered: readonly YamlDocument[] = [],
): Promise<Output> {
  const program = kustomizeProgram(context.programs);
  if (program === undefined) throw missingProgram("kustomize", "a post-renderer");
  const staged = new KustomizeStage(context);
  const args = [program === "kubectl" ? "kustomize" : "build", await staged.add(top, [], rendered)];
  const output = await outputOf(() => context.programs.run(program, args, staged.stage), staged);
  const originalsOf = remembered((name: string) => staged.origins.get(name)?.documents() ?? []);
  const documents = parseRequired(output, `the output of ${top.file}`).map(({ data }) => {
    // The annotation names a resource's file, or the kustomization that generated the object.
    const name = textAt(data, "metadata", "annotations", ORIGIN).match(STAGED_NAME)?.at(-1) ?? "staged-0";
    const { file = top.file, chain = [] } = staged.origins.get(name) ?? {};
    const original = originalOf(data, originalsOf(name)) ?? generatedDocument(file);
    const doubt = chain.map((one) => staged.doubts.get(one)).find(Boolean);
    return { ...derivedFrom(original, withoutOrigin(data)), ...(doubt !== undefined && { doubt }) };
  });
  return { documents, gaps: staged.gaps, program };
}

async function outputOf(run: () => ReturnType<Programs["run"]>, staged: KustomizeStage): Promise<string> {
  for (let attempt = 1; ; attempt++) {
    const { output, error } = await run();
    if (error === undefined) return output;
    const failure = failureOf(error, staged);
    if (attempt === ATTEMPTS_MAX || !removeCause(error, staged, failure.message)) throw failure;
  }
}

/** The name may have got a prefix and a suffix, and the namespace may have changed. */
function originalOf(data: unknown, originals: readonly YamlDocument[]): YamlDocument | undefined {
  const score = ({ data: original }: YamlDocument): number => {
    const name = textAt(original, "metadata", "name");
    const isSameNamespace =
      textAt(original, "metadata", "namespace") === textAt(data, "metadata", "namespace");
    return textAt(data, "metadata", "name").includes(name) ? 2 * name.length + Number(isSameNamespace) : 0;
  };
  const ofKind = originals.filter((one) => textAt(one.data, "kind") === textAt(data, "kind"));
  return ofKind.sort((a, b) => score(b) - score(a))[0] ?? originals[0];
}

function withoutOrigin(data: unknown): unknown {
  if (!isMapping(data) || !isMapping(data.metadata) || !isMapping(data.metadata.annotations)) return data;
  const { annotations: _, ...metadata } = data.metadata;
  const { [ORIGIN]: __, ...annotations } = data.metadata.annotations;
  return {
    ...data,
    metadata: Object.keys(annotations).length === 0 ? metadata : { ...metadata, annotations },
  };
}

function failureOf(error: string, { origins, gaps }: KustomizeStage): RenderFailure {
  const message = kustomizeMessage(error).replace(
    /(?:\.\.\/|staged-\d+\/)*(staged-\d+)/g,
    (_, name: string) => origins.get(name)?.file ?? name,
  );
  const [gap] = gaps;
  const advice = gap === undefined ? "correct that" : `the cause may be ${gap.subject}: ${gap.message}`;
  return new RenderFailure(`kustomize failed (${message}); ${advice}`);
}
