/** Checks that the comparison with Kueue can fail. CI runs `npm run conformance` on all recordings. */
import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { present } from "../../../src/base/assert.ts";
import { formatDifference } from "../../../tools/validation/decisions/differences.ts";
import { readObject } from "../../../tools/validation/decisions/recording.ts";
import { kueueRecordingOf, replayKueue } from "../../../tools/validation/kueue/replay.ts";

const FOLDER = new URL("../../../tools/recordings/kueue/", import.meta.url);
const read = (name: string) =>
  present(kueueRecordingOf(readObject(readFileSync(new URL(name, FOLDER)))), "it is a recording of Kueue");

describe("conformance with Kueue", () => {
  it("detects the difference if fair sharing is switched off", () => {
    expect(replayKueue(read("fair-01.json")).all.map(formatDifference)).toEqual([]);
    expect(replayKueue({ ...read("fair-01.json"), config: {} }).differingSteps).toBeGreaterThan(0);
  });
});
