/** Replaces node:path in the web page. Paths are separated by "/", and there is no working directory. */

export const sep = "/";

export function isAbsolute(path: string): boolean {
  return path.startsWith("/");
}

/** Removes `.` segments and repeated separators, and resolves `..` where possible. */
export function normalize(path: string): string {
  const kept: string[] = [];
  for (const segment of path.split("/")) {
    if (segment === "" || segment === ".") continue;
    if (segment !== ".." || kept.at(-1) === ".." || (kept.length === 0 && !isAbsolute(path)))
      kept.push(segment);
    else kept.pop();
  }
  const joined = kept.join("/");
  const end = path.endsWith("/") && joined !== "" ? "/" : "";
  return isAbsolute(path)
    ? `/${joined}${end}`
    : joined === ""
      ? path.endsWith("/")
        ? "./"
        : "."
      : joined + end;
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

export function extname(path: string): string {
  const name = basename(path);
  return name === ".." ? "" : (/(?<=.)\.[^.]*$/.exec(name)?.[0] ?? "");
}

/** Relative paths are resolved against the root, which stands for the folder of the user's files. */
export function resolve(...paths: readonly string[]): string {
  const start = Math.max(0, paths.findLastIndex(isAbsolute));
  return `/${segmentsOf(paths.slice(start).join("/")).join("/")}`;
}

/** The relative path from `from` to `to`. Both must be relative to the same folder. */
export function relative(from: string, to: string): string {
  const [start, end] = [segmentsOf(from), segmentsOf(to)];
  let shared = 0;
  while (shared < start.length && start[shared] === end[shared]) shared++;
  return [...start.slice(shared).map(() => ".."), ...end.slice(shared)].join("/");
}

function segmentsOf(path: string): string[] {
  return normalize(`/${path}`)
    .split("/")
    .filter((segment) => segment !== "");
}

export const posix = { sep, isAbsolute, normalize, join, dirname, basename, extname, resolve, relative };
/** Only `basename` is ever called with Windows paths. */
export const win32 = { ...posix, basename: (path: string): string => basename(path.replaceAll("\\", "/")) };
export default posix;
