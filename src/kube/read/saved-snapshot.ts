/** Recognises the file that `seatrial snapshot` writes. */

export const SNAPSHOT_START = '{"apiVersion":"v1","kind":"List","items":[\n';

/**
 * Such a file is valid UTF-8, so a U+FFFD in it comes from the cluster. For example, the kubelet cuts a container's
 * termination message at a number of bytes, which can be within a character.
 */
export function isSavedSnapshot(start: string): boolean {
  return start.startsWith(SNAPSHOT_START);
}
