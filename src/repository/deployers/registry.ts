/** The objects that name further sources. */
import { groupOf } from "../../kube/read/api-groups.ts";
import { readApplication } from "./application.ts";
import { readApplicationSet } from "./application-set.ts";
import { type DeployerReader, repositoryName, textAt } from "./context.ts";
import {
  type KnownFields,
  OF_APPLICATION,
  OF_APPLICATION_SET,
  OF_FLUX_KUSTOMIZATION,
  OF_HELM_RELEASE,
} from "./fields.ts";
import { readFluxKustomization } from "./flux-kustomization.ts";
import { readHelmRelease } from "./helm-release.ts";

interface DeployerKind {
  readonly read: DeployerReader;
  /** The known fields of its `spec`. */
  readonly fields: KnownFields;
}

const READERS: ReadonlyMap<string, DeployerKind> = new Map([
  [
    "Kustomization.kustomize.toolkit.fluxcd.io",
    { read: readFluxKustomization, fields: OF_FLUX_KUSTOMIZATION },
  ],
  ["HelmRelease.helm.toolkit.fluxcd.io", { read: readHelmRelease, fields: OF_HELM_RELEASE }],
  ["Application.argoproj.io", { read: readApplication, fields: OF_APPLICATION }],
  ["ApplicationSet.argoproj.io", { read: readApplicationSet, fields: OF_APPLICATION_SET }],
]);

/** A deployer in a snapshot has none, because the snapshot already holds what it has deployed. */
export function readerOf(manifest: unknown): DeployerKind | undefined {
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
