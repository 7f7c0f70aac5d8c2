export const FIXED_FILE = "fixed.yaml";
export const PATCH_FILE = "fixes.patch";
/** A command that searches for fixes claims both names before it simulates. */
export const FIX_FILES: readonly string[] = [FIXED_FILE, PATCH_FILE];

/** The first line of both files. Git ignores the text before a patch's first header. */
export const FIX_NOTICE = "# Written by seatrial run --try-fixes.";
/** The same for the second answer of a plan. */
export const PLAN_NOTICE = "# Written by seatrial plan.";
