/** Patterns that several profiles share. */

/** The name of the Helm chart. An umbrella chart can include a subchart twice, under two aliases and one release. */
export const CHART_NAME = "^label helm.sh/chart=(.*?)-v?\\d+\\.";

/** Matches a container's command, or an `exec` in a mounted script, that starts the program. */
export function starts(program: string): string {
  return `^(?:container \\S+ \\S+ (?:.*[ /;&])?|\\s*exec (?:.*[ /])?)(?:${program})(?:[ ;]|$)`;
}
