import { describe, expect, it } from "vitest";
import type { Replica } from "../../../src/cluster/applications/replicas.ts";
import { Transfers } from "../../../src/cluster/applications/transfers.ts";
import { NO_DATA, WriteLog } from "../../../src/cluster/applications/write-log.ts";
import { partly, seconds } from "../../hand-made.ts";

const MB = 1e6;

/** The store has 600 MB, and has written 10 MB/s for 100s. The limits are in MB/s. */
function storeWith({ link = Infinity, copyRate = Infinity, stream = Infinity }, positionUs = NO_DATA) {
  const log = Object.assign(new WriteLog(0), { headUs: seconds(100), isWritable: true });
  const hops = { streamBytesPerSecond: () => stream * MB, addedLagUs: () => 0 };
  const transfers = new Transfers<Replica>(
    partly({ sim: { now: 0 }, network: { bytesPerSecond: () => link * MB, hops } }),
    partly({
      writesPerSecond: 10,
      recovery: { sizeBytes: 600 * MB, writeBytes: MB, copyBytesPerSecond: copyRate * MB },
    }),
    partly({ homeOf: () => 0, lagOf: () => 0, isStandby: () => false }),
    log,
    partly({ share: () => [link * MB] }),
  );
  return {
    transfers,
    leader: partly<Replica>({}),
    replica: partly<Replica>({ holdsData: true, syncedUs: 0, positionUs }),
  };
}

describe("a replica that catches up", () => {
  it.each([
    [{ link: 20, copyRate: 70 }, 20, 60],
    [{ link: 70, copyRate: 30 }, 30, 30],
    [{ link: 70, copyRate: 70, stream: 40 }, 40, 20],
    [{ link: 10, copyRate: 70 }, 10, Infinity],
  ])("under %j copies the store at %d MB/s in %ds", (limits, rate, duration) => {
    const { transfers, leader, replica } = storeWith(limits);
    expect(transfers.bytesPerSecond(leader, replica)).toBe(rate * MB);
    expect(transfers.inStep(leader, [replica], [])).toEqual([]);
    transfers.schedule(leader, [replica]);
    expect(transfers.nextUs).toBe(seconds(duration));
  });

  it("fetches only its backlog if it has data", () => {
    const { transfers, leader, replica } = storeWith({ link: 30 }, seconds(90));
    transfers.inStep(leader, [replica], []);
    transfers.schedule(leader, [replica]);
    expect(transfers.nextUs).toBe(seconds(100 / (30 - 10)));
  });
});

it.each([true, false])(
  "a congested replica stays in step only if the writes wait for it (%s)",
  (isAwaited) => {
    const { transfers, leader, replica } = storeWith({ stream: 4 }, seconds(100));
    const awaited = isAwaited ? [replica] : [];
    expect(transfers.carriedFraction(leader, replica)).toBe(0.4);
    expect(transfers.inStep(leader, [replica], awaited)).toEqual(awaited);
  },
);

it("a replica falls behind on a link that is narrower than the writes, even if they wait for it", () => {
  const { transfers, leader, replica } = storeWith({ link: 4 }, seconds(100));
  expect(transfers.carriedFraction(leader, replica)).toBe(1);
  expect(transfers.inStep(leader, [replica], [replica])).toEqual([]);
});
