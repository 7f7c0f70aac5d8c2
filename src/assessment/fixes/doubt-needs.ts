/** Asks a simplification for the fixes that take away what it depends on. */

import type { SimplificationName } from "../../base/simplification-names.ts";
import type { Need } from "../../remedies/list/remedy.ts";
import { simplificationNamed } from "../../simplifications/lists/evidence.ts";

export function needsForDoubt({
  name,
  of,
}: {
  readonly name: SimplificationName;
  readonly of: string;
}): Need[] {
  return (simplificationNamed(name).fixes ?? []).map((fix) => ({ fix, subject: of }));
}
