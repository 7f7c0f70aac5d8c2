/** Finds the user's cache folder, and identifies the code whose results it may hold. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { isAbsolute, join, resolve } from "node:path";
import { builtFile, packageFile } from "../../base/package-files.ts";
import { TrialCache } from "./trial-cache.ts";

export const TRIALS_FOLDER = "trials";

/** It is read only once. After an upgrade during `--watch`, the files describe other code than the one that is running. */
let build: string | undefined;

export function userTrialCache(): TrialCache | undefined {
  const folder = cacheFolder(process.env, process.platform);
  if (folder === undefined) return undefined;
  build ??= buildIdentity();
  return new TrialCache(join(folder, TRIALS_FOLDER), build);
}

/** Returns undefined for a user without a home folder, as in some containers. */
export function cacheFolder(env: NodeJS.ProcessEnv, platform: NodeJS.Platform): string | undefined {
  if (env.SEATRIAL_CACHE_DIR) return resolve(env.SEATRIAL_CACHE_DIR);
  const inHome = env.HOME && join(env.HOME, platform === "darwin" ? "Library/Caches" : ".cache");
  const candidates = [env.XDG_CACHE_HOME, platform === "win32" ? env.LOCALAPPDATA : inHome];
  // The XDG Base Directory Specification says to ignore a relative path.
  const base = candidates.find((path) => path !== undefined && isAbsolute(path));
  return base && join(base, "seatrial");
}

/** Some dependencies are not bundled, so two installations of one build can have different versions of them. */
function buildIdentity(): string {
  const manifest = packageFile("package.json");
  const { dependencies } = JSON.parse(readFileSync(manifest, "utf8")) as { dependencies: object };
  const { resolve: resolver } = createRequire(manifest);
  const installed = Object.keys(dependencies).map((name) => {
    // Not every package exports its package.json, so it cannot be resolved as a module.
    const file = (resolver.paths(name) ?? []).map((one) => join(one, name, "package.json")).find(existsSync);
    return file && (JSON.parse(readFileSync(file, "utf8")) as { version: string }).version;
  });
  const code = readFileSync(builtFile("code.sha256"), "utf8");
  return JSON.stringify([code, installed, process.version, process.arch]);
}
