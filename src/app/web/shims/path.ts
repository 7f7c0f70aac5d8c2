/** In place of node:path, for the paths of files that a page was given: "/"-separated, relative to no folder in particular. */

export const sep = "/";

export function isAbsolute(path: string): boolean {
  return path.startsWith("/");
}

/** Without `.`, doubled separators, and `..` where a folder stands before it. */
export function normalize(path: string): string {
  const kept: string[] = [];
  for (const step of path.split("/")) {
    if (step === "" || step === ".") continue;
    if (step !== ".." || kept.at(-1) === ".." || (kept.length === 0 && !isAbsolute(path))) kept.push(step);
    else kept.pop();
  }
  const steps = kept.join("/");
  const end = path.endsWith("/") && steps !== "" ? "/" : "";
  return isAbsolute(path)
    ? `/${steps}${end}`
    : steps === ""
      ? path.endsWith("/")
        ? "./"
        : "."
      : steps + end;
}

export function join(...paths: readonly string[]): string {
  return normalize(paths.filter((path) => path !== "").join("/"));
}

export function dirname(path: string): string {
  const trimmed = path.replace(/(?<=[^/])\/+$/, "");
  const last = trimmed.lastIndexOf("/");
  if (last < 0) return ".";
  return trimmed.slice(0, last) || "/";
}

export function basename(path: string): string {
  const trimmed = path.replace(/\/+$/, "");
  return trimmed.slice(trimmed.lastIndexOf("/") + 1);
}

/** The way from one folder to another, both below the same one. */
export function relative(from: string, to: string): string {
  const [start, end] = [stepsOf(from), stepsOf(to)];
  let shared = 0;
  while (shared < start.length && start[shared] === end[shared]) shared++;
  return [...start.slice(shared).map(() => ".."), ...end.slice(shared)].join("/");
}

function stepsOf(path: string): string[] {
  return normalize(`/${path}`)
    .split("/")
    .filter((step) => step !== "");
}

export const posix = { sep, isAbsolute, normalize, join, dirname, basename, relative };
/** Of paths that were written on Windows only the last name is asked for. */
export const win32 = { ...posix, basename: (path: string): string => basename(path.replaceAll("\\", "/")) };
export default posix;
