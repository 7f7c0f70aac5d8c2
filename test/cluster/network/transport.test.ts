import { describe, expect, it } from "vitest";
import { MILLISECOND, SECOND } from "../../../src/base/units/time.ts";
import { fixed } from "../../../src/cluster/network/rules/durations.ts";
import { failureProbability, successAfter } from "../../../src/cluster/network/rules/outcome.ts";
import { exchange, type Transport, withReconnects } from "../../../src/cluster/network/rules/transport.ts";

function over(transport: Transport, loss: number, oneWayMs = 5) {
  const direction = { delays: fixed(oneWayMs * MILLISECOND), loss };
  return exchange(transport, direction, direction);
}

describe.each(["stream", "serialStream"] as const)("The transport %s", (transport) => {
  const late = (loss: number, oneWayMs?: number) =>
    failureProbability(over(transport, loss, oneWayMs), 2 * SECOND);

  it("takes one round trip without loss, and delivers nothing if all is lost", () => {
    expect(over(transport, 0)).toEqual(successAfter(fixed(10 * MILLISECOND)));
    expect(over(transport, 1).succeeds).toEqual([]);
  });

  it("collapses between 20 and 40 % loss", () => {
    expect(late(0.2)).toBeLessThan(0.1);
    expect(late(0.4)).toBeGreaterThan(0.8);
  });

  it("gets no better with more loss or delay", () => {
    const byLoss = Array.from({ length: 50 }, (_, step) => late(step / 50));
    const byDelay = [1, 5, 25, 100, 200, 500, 900, 2000].map((oneWayMs) => late(0.2, oneWayMs));
    for (const values of [byLoss, byDelay]) expect(values).toEqual([...values].sort((a, b) => a - b));
  });
});

describe("A client that replaces a connection after a timeout", () => {
  it("fails mostly in handshakes under heavy loss", () => {
    const [kept, fresh] = [over("keepAlive", 0.7), over("newConnection", 0.7)];
    expect(failureProbability(kept, 2 * SECOND)).toBeLessThan(0.6);
    expect(failureProbability(withReconnects(kept, fresh, 2 * SECOND), 2 * SECOND)).toBeGreaterThan(0.8);
  });
});
