import { describe, expect, it } from "vitest";
import { SECOND } from "../../../src/base/units/time.ts";
import { checkLeases, type LeaseRecord } from "../../../tools/consistency/leases.ts";

const lease: LeaseRecord = {
  id: 7,
  holder: "h",
  ttlUs: 10 * SECOND,
  grant: { sentUs: 0, receivedUs: 1000, answeredUs: 2000 },
  keepAlives: [
    { sentUs: 3 * SECOND, receivedUs: 3 * SECOND + 1000, answeredUs: 3 * SECOND + 2000 },
    { sentUs: 6 * SECOND },
  ],
  revokesSentUs: [],
  keyReads: [],
};
const options = { faultsStoppedUs: 0, observedUntilUs: 60 * SECOND, boundUs: 2 * SECOND };
const check = (change: Partial<LeaseRecord>, other: Partial<typeof options> = {}) =>
  checkLeases([{ ...lease, ...change }], { ...options, ...other });

describe("the lease checker", () => {
  it("accepts a lease that ends shortly after the TTL of its last acknowledged renewal", () => {
    expect(check({ goneUs: 13 * SECOND + 1000 })).toEqual([]);
    expect(check({ goneUs: 18 * SECOND })).toEqual([]);
  });

  it("rejects a lease that ends early, unless a client revoked it", () => {
    const [violation] = check({ goneUs: 12 * SECOND });
    expect(violation).toEqual({
      rule: "lease-safety",
      atUs: 12 * SECOND,
      text: "lease 7 of h, ended at 12000.000 ms: ended 8.999s after it was renewed (at 3001.000 ms); expected it to last 10s",
    });
    expect(check({ goneUs: 12 * SECOND, revokesSentUs: [11 * SECOND] })).toEqual([]);
    expect(check({ goneUs: 12 * SECOND, revokesSentUs: [13 * SECOND] })).toHaveLength(1);
  });

  it("does not require an unacknowledged renewal to extend the lease", () => {
    expect(check({ goneUs: 15 * SECOND })).toEqual([]);
  });

  it("rejects a successful renewal after the lease has ended", () => {
    const late = { sentUs: 16 * SECOND, receivedUs: 16 * SECOND + 1, answeredUs: 17 * SECOND };
    const found = check({ goneUs: 15 * SECOND, keepAlives: [late] });
    expect(found.map((one) => one.rule)).toEqual(["lease-safety"]);
    expect(found[0]?.text).toContain("renewed at 16000.001 ms, after it had ended");
  });

  it("requires a lease to end within its TTL plus the bound, counted from the end of the faults", () => {
    expect(check({ goneUs: 18 * SECOND + 1 }).map((one) => one.rule)).toEqual(["lease-liveness"]);
    expect(check({ goneUs: 18 * SECOND + 1 }, { faultsStoppedUs: 7 * SECOND })).toEqual([]);
    expect(check({}).map((one) => one.rule)).toEqual(["lease-liveness"]);
    expect(check({}, { observedUntilUs: 18 * SECOND })).toEqual([]);
    expect(check({})[0]?.text).toContain(
      "expected it to end at 18000.000 ms, but it still existed at 60000.000 ms",
    );
  });

  it("rejects a read that returns a key after its lease has ended", () => {
    const read = { client: "r", key: "k", callUs: 15 * SECOND, returnUs: 15 * SECOND + 5 };
    expect(check({ goneUs: 15 * SECOND, keyReads: [read] })).toEqual([]);
    const late = { ...read, callUs: 15 * SECOND + 1 };
    expect(check({ goneUs: 15 * SECOND, keyReads: [late] }).map((one) => one.rule)).toEqual(["lease-keys"]);
  });
});
