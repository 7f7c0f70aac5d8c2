/** Patterns for `groupBy` that several profiles share. */

/** The name of the Helm chart. An umbrella chart can include a subchart twice, under two aliases and one release. */
export const CHART_NAME = "^label helm.sh/chart=(.*?)-v?\\d+\\.";
