/** Says why a generated or vendored file is not edited, and what to change instead. */
import type { Generated } from "../../kube/read/generated-text.ts";

/** Says where to make a change to a generated file. */
export function generatedText(file: string, { template, isVendored }: Generated): string {
  const name = file === "-" ? "The standard input" : file;
  if (isVendored)
    return `${name} seems to be vendored, so an update would undo an edit. Apply the patch with kustomize.`;
  return template === undefined
    ? `${name} is marked as generated. Change what generates it, or apply the patch with kustomize.`
    : `${name} is the output of Helm. Change the chart's values or ${template}, or check the chart itself to find the value.`;
}
