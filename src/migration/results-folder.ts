/**
 * How earlier releases left their results on disk. Seatrial replaces only files that it has written, so it has to recognise
 * these too. `version` is the field `seatrial` of manifest.json, findings.json or plan.json.
 */

/** Releases up to 0.3.0 kept no record of their files, and so did not update one that they found. */
export function keptNoRecord(version: string): boolean {
  return /^0\.[1-3]\./.test(version);
}

/** Releases up to 0.2.0 did not mark the manifests that a plan copied from a snapshot. */
export function wroteNoCopyNotice(version: string): boolean {
  return /^0\.[12]\./.test(version);
}

/** Release 0.1.0 kept the runs of an unfinished study in tables. `headText` is the journal's study.json, which may be truncated. */
export function formerJournalFiles(headText: string): string[] {
  return headText.startsWith('{\n  "seatrial": "0.1.') ? ["cells.csv", "replications.csv"] : [];
}

/** How the file of `seatrial worst` starts. Releases up to 0.3.0 did not end it with its hash. */
export const UNSEALED_WORST_CASE =
  /^# Question: .+\napiVersion: seatrial\.dev\/v1alpha1\nkind: Study\nmetadata: \{ name: worst \}\n/m;
