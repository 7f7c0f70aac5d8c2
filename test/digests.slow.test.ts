import { describe, it } from "vitest";
import { expectRecordedDigests, QUICK, SHIPPED } from "./digest-checks.ts";

describe("test/digests.json", () => {
  const others = SHIPPED.filter((name) => !QUICK.includes(name));
  it.each(others)("matches the runs of %s", (name) => expectRecordedDigests(name));
});
