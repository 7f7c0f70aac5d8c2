import { describe, expect, it } from "vitest";
import { expectRecordedDigests, QUICK, RECORDED, REGENERATE, SHIPPED } from "./digest-checks.ts";

describe("test/digests.json", () => {
  it.each(QUICK)("matches the runs of %s", (name) => expectRecordedDigests(name));

  it("lists only scenarios that exist", () => {
    const gone = Object.keys(RECORDED).filter((run) => !SHIPPED.includes(run.slice(0, run.indexOf("/"))));
    expect(gone, REGENERATE).toEqual([]);
  });
});
