/** Matches paths against the patterns of Argo CD's objects. */
import { loadPicomatch } from "../../kube/read/lazy-dependencies.ts";

/** Each wildcard inside a name multiplies the time that a pattern can take, and a pull request can write any pattern. */
const [INNER_WILDCARDS_MAX, WILDCARDS_MAX] = [3, 12];

export const TOO_MANY_WILDCARDS = "one of its patterns has parentheses or too many wildcards";

/** With `crossesFolders`, `*` also matches "/". Returns undefined if a pattern could take too long. */
export function matcherOf(
  patterns: readonly string[],
  crossesFolders: boolean,
): ((path: string) => boolean) | undefined {
  const isCostly = (pattern: string): boolean =>
    /[()]/.test(pattern) ||
    [...pattern.matchAll(/\*+/g)].length > WILDCARDS_MAX ||
    [...pattern.matchAll(/\*(?![*/]|\.ya?ml|\.json|$)/g)].length > INNER_WILDCARDS_MAX;
  if (patterns.some(isCostly)) return undefined;
  const matches = loadPicomatch()([...patterns], { bash: crossesFolders, dot: true });
  return (path) => matches(path);
}
