/** A user's policy could have these names in release 0.3.0, before built-in policies took them. */
const NAMES_OF_LATER_BUILT_INS: readonly string[] = ["Fcfs", "ShortestJobFirst"];

/** Whether a user's policy with this name takes the place of the built-in one, instead of being refused. */
export function mayReplaceBuiltIn(name: string): boolean {
  return NAMES_OF_LATER_BUILT_INS.includes(name);
}
