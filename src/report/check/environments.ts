/** Words what a check found in a repository, and how it was rendered. */
import type { CheckedEnvironment, CheckReview, RenderedSource } from "../../base/check/review.ts";
import { counted } from "../../base/text-table.ts";
import { listText } from "../../base/words.ts";

export const ENVIRONMENTS_TITLE = "Environments, and how they were rendered";

/** One text for each environment. `max` limits the sources that it names. */
export function environmentTexts({ environments = [] }: CheckReview, max: number): string[] {
  // A long list may be cut off, and an environment without Services says the least.
  const sorted = environments.toSorted(
    (a, b) =>
      Number(b.isProduction) - Number(a.isProduction) ||
      Number(a.services.length === 0) - Number(b.services.length === 0),
  );
  return sorted.map((environment) => environmentText(environment, max));
}

function environmentText({ name, isProduction, sources, services }: CheckedEnvironment, max: number): string {
  const [own, deployed] = [sources.filter((one) => !one.deployer), sources.filter((one) => one.deployer)];
  const named = sources.length <= max ? sources : own;
  const counts = [
    ...Map.groupBy(sources.length <= max ? [] : deployed, ({ deployer }) => deployer?.kind),
  ].map(([kind, alike]) => {
    const done = alike.filter(({ isRendered }) => isRendered).length;
    return `${done === alike.length ? "" : `${done} of `}${counted(alike.length, `${kind} source`)}`;
  });
  const parts = [...(named.length === 0 ? [] : [listText(named.map(sourceText), max)]), ...counts];
  return `${name} (${counted(services.length, "Service")}${isProduction ? "" : ", not production"}): ${parts.join("; ")}.`;
}

function sourceText(rendered: RenderedSource): string {
  const { kind, path, values = [], hasInlineValues, deployer, program, isRendered } = rendered;
  const files = values.map((file) => (file.startsWith(`${path}/`) ? file.slice(path.length + 1) : file));
  const notes = [
    deployer && `${deployer.kind} ${deployer.name}`,
    isRendered ? (program ?? (kind === "manifests" ? "" : "read without kustomize")) : "not rendered",
  ].filter(Boolean);
  const used =
    files.join(" + ") || (kind === "chart" && !deployer && !hasInlineValues ? "its default values" : "");
  const source = `${kind} ${path}${used && ` with ${used}`}`;
  return notes.length === 0 ? source : `${source} (${notes.join(", ")})`;
}
