import { selectorProblem } from "../../devices/selectors.ts";
import type { Field } from "../field.ts";

/** Reads a list of CEL selectors and checks each expression. */
export function readSelectors(list: Field): string[] {
  return list.list().map((selector) => {
    const field = selector.in("cel", "expression");
    const expression = field.string();
    const problem = typeof field.value === "string" ? selectorProblem(expression) : undefined;
    if (problem?.isSyntax === true) field.problem(`expected a CEL expression: ${problem.message}`);
    else if (problem !== undefined) {
      const message = `Seatrial cannot evaluate this expression, so the pods that depend on it stay Pending with a scheduling error: ${problem.message}`;
      field.problem(message, { warning: "unsimulatedField", hideValue: true });
    }
    return expression;
  });
}
