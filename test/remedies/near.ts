import { expect } from "vitest";

/** A margin may be up to 5 % smaller than the true one, and never larger. */
export function expectNear(actual: number, byHand: number): void {
  expect(actual).toBeLessThanOrEqual(byHand);
  expect(actual).toBeGreaterThanOrEqual(0.95 * byHand);
}
