import { limitSamples } from "./few-samples.ts";

/** Lets the challenges of a test file, or of a `describe`, take all samples of a new cluster, and none after history. */
export function sampleNoHistory(): void {
  limitSamples(Number.POSITIVE_INFINITY);
}
