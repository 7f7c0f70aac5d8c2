/** The objects that name further sources. */
import { groupOf } from "../../../kube/read/unmodelled.js";
import { readApplication } from "./application.js";
import { readApplicationSet } from "./application-set.js";
import { type DeployerReader, repositoryName, textAt } from "./context.js";
import { readFluxKustomization } from "./flux-kustomization.js";
import { readHelmRelease } from "./helm-release.js";

const READERS: ReadonlyMap<string, DeployerReader> = new Map([
  ["Kustomization.kustomize.toolkit.fluxcd.io", readFluxKustomization],
  ["HelmRelease.helm.toolkit.fluxcd.io", readHelmRelease],
  ["Application.argoproj.io", readApplication],
  ["ApplicationSet.argoproj.io", readApplicationSet],
]);

/** A deployer in a snapshot has none, because the snapshot already holds what it has deployed. */
export function readerOf(manifest: unknown): DeployerReader | undefined {
  if (textAt(manifest, "metadata", "uid") !== "") return undefined;
  return READERS.get(`${textAt(manifest, "kind")}.${groupOf(textAt(manifest, "apiVersion"))}`);
}

/** Says which deployers the text of a manifest or template may have, without parsing it. */
export function deployersIn(text: string): "argo" | "flux" | "helmRelease" | undefined {
  const has = (key: string, value: string): boolean =>
    new RegExp(`(?:^|[{,])\\s*"?${key}"?:\\s*["']?${value}`, "m").test(text);
  if (has("apiVersion", "kustomize\\.toolkit\\.fluxcd\\.io/")) return "flux";
  if (has("apiVersion", "argoproj\\.io/") && has("kind", "Application(?:Set)?\\b")) return "argo";
  return has("apiVersion", "helm\\.toolkit\\.fluxcd\\.io/") ? "helmRelease" : undefined;
}

/** Returns the names of the Git repositories in its Applications and GitRepositories, also without parsing it. */
export function repositoriesIn(text: string): string[] {
  const key = /\bkind"?:\s*["']?GitRepository\b/.test(text) ? "(?:repoURL|url)" : "repoURL";
  const urls = text.matchAll(new RegExp(`\\b${key}"?:\\s*["']?([^\\s"',}]+)`, "g"));
  return Array.from(urls, ([, url = ""]) => repositoryName(url));
}
