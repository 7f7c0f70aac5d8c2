/** A violated guarantee that a fuzz run detected. */
import { AssertionError } from "../../src/base/assert.ts";

export class FuzzViolation extends AssertionError {
  /** The short name of the violated rule. Shrinking accepts only plans that violate the same rule. */
  readonly rule: string;

  constructor(rule: string, text: string) {
    super(`${rule}: ${text}`);
    this.rule = rule;
  }
}
