/** The objectives that a plan may miss, because today's nodes miss them, and twice the planned nodes too. */
import type { SetAside } from "../assessment/plan/loss.ts";
import { compileObjectives, type Objective, objectiveKey } from "../scenario/objectives.ts";
import type { ObjectiveInput } from "../scenario/schema/scenario.ts";

export function objectiveName({ metric, of }: Objective): string {
  return of === "cluster" ? metric : `${metric} of ${of}`;
}

/** Returns the fields of plan.json. `setAside` has one entry for each objective, and `unreachable` has their names. */
export function setAsideFields(all: readonly SetAside[]): { setAside: SetAside[]; unreachable: string[] } {
  const setAside = [...Map.groupBy(all, ({ objective }) => objectiveKey(objective)).values()].flatMap(
    (own) => {
      const missed = new Set(own.flatMap(({ missedBy }) => missedBy));
      const metBy = [...new Set(own.flatMap(({ metBy }) => metBy))].filter((of) => !missed.has(of));
      return own.slice(0, 1).map(({ objective }) => ({ objective, missedBy: [...missed], metBy }));
    },
  );
  return { setAside, unreachable: [...new Set(setAside.map(({ objective }) => objectiveName(objective)))] };
}

/** Returns what the plan has to meet of these objectives. */
export function withoutSetAside(
  objectives: readonly ObjectiveInput[],
  setAside: readonly SetAside[],
): ObjectiveInput[] {
  return objectives.flatMap((input) => {
    const [key] = compileObjectives([input]).map(objectiveKey);
    const own = setAside.find(({ objective }) => objectiveKey(objective) === key);
    return own?.metBy.map((of) => ({ ...input, of })) ?? input;
  });
}
