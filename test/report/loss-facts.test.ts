/** Explains lost writes and missed recovery times in hand-made runs. */

import { describe, expect, it } from "vitest";
import type { ScenarioResults } from "../../src/assessment/scenario-results.ts";
import type { ConditionRow } from "../../src/base/metrics/conditions.ts";
import { measurement } from "../../src/base/metrics/metric-table.ts";
import type { SyncStore } from "../../src/outages/store-traits.ts";
import { dataFacts } from "../../src/report/summary/facts/data.ts";
import { expiryFacts } from "../../src/report/summary/facts/expiry.ts";
import type { FactSources } from "../../src/report/summary/facts/fact.ts";
import { PolicyResults } from "../../src/report/summary/spread.ts";
import { causeRow, conditionRow, DB, failureRow, partly, seconds } from "../hand-made.ts";
import { inputOf, LOST_WRITES, RTO, type Run, runOf } from "./hand-made-runs.ts";

function sourcesOf(input: ScenarioResults): FactSources {
  return partly<FactSources>({ input, results: new PolicyResults(input, "default") });
}

describe("lost writes", () => {
  const causeOf = (run: Partial<Run>, more: Partial<ScenarioResults> = {}) =>
    dataFacts(sourcesOf(inputOf([runOf(0, [], { metrics: LOST_WRITES, ...run })], [], more)))[0]?.cause;
  const row = (condition: ConditionRow["condition"], at = 100, of = DB) =>
    conditionRow(of, condition, at, 200, { detail: "a" });
  const sync = (fields: Partial<SyncStore> = {}) => ({
    syncStores: [{ of: DB, mode: "sync", replicas: 1, waitsForAll: false, ...fields } as const],
  });
  const standby = { standbyStores: [{ of: DB, centres: ["far"], sync: "placed" }] } as const;
  const twoEtcds = row("twoWriters", 100, "etcd");

  it("are explained by the number of synchronous replicas, unless all of them are", () => {
    const sentenceOf = (fields: Partial<SyncStore>) => causeOf({}, sync(fields))?.sentence;
    expect(sentenceOf({ replicas: 1 })).toContain("nearest replica is");
    expect(sentenceOf({ replicas: 2 })).toContain("nearest 2 replicas");
    expect(sentenceOf({ replicas: 2, waitsForAll: true })).not.toContain("nearest");
  });

  it.each([
    ["a failover", []],
    ["two writers", [row("twoWriters")]],
    ["a smart shutdown", [{ ...row("twoWriters"), facts: { isSmartShutdown: true } } as const]],
  ])("after %s are explained by the setting that defeats the replication", (_, conditions) => {
    const setting = "synchronous_commit=local";
    expect(causeOf({ conditions }, { asyncSettings: [{ of: DB, settings: [setting] }] })).toEqual({
      sentence: expect.stringContaining(setting),
      remedy: expect.stringContaining(setting),
    });
  });

  it.each<[string, RegExp, ConditionRow[], Partial<ScenarioResults>]>([
    ["an asynchronous standby", /synchronously/, [], standby],
    ["a synchronous store", /replication.replicas(?!.*mode sync)/, [], sync()],
    ["a semi-synchronous store", /replication.replicas.*mode sync/, [], sync({ mode: "semiSync" })],
    [
      "a semi-synchronous store that waits for all",
      /^(?!.*replication.replicas).*mode sync/,
      [],
      sync({ mode: "semiSync", waitsForAll: true }),
    ],
    ["a synchronous store that waits for all", /relax/, [], sync({ waitsForAll: true })],
    ["fixed replication", /zone/, [], sync({ isFixed: true })],
    ["a synchronous store with a standby", /standby.lag/, [], { ...sync(), ...standby }],
    [
      "a loss before the standby is used",
      /replication.replicas/,
      [row("dataLost")],
      { ...sync(), ...standby },
    ],
    ["a quorum", /quorum/, [], { quorumStores: [DB] }],
    ["clients that do not wait", /client/, [], { quorumStores: [DB], storesWithAsyncClients: [DB] }],
    [
      "a store that is only asynchronous",
      /no synchronous/,
      [],
      { quorumStores: [DB], asyncOnlyStores: [DB] },
    ],
    [
      "a smart shutdown",
      /smartShutdownTimeout/,
      [{ ...row("twoWriters"), facts: { isSmartShutdown: true, products: ["cloudnativepg"] } }],
      {},
    ],
    ["two writers after a manual action", /^Fence .*members/, [row("twoWriters"), row("intervention")], {}],
    ["two writers and two etcd clusters", /^Fence .*members/, [row("twoWriters"), twoEtcds], {}],
    ["two writers and a standby", /^Fence .*cluster/, [row("twoWriters")], standby],
    ["two writers of a synchronous store", /replication.replicas/, [row("twoWriters")], sync()],
    [
      "two writers before a manual action",
      /synchronous.*setting/,
      [row("twoWriters"), row("intervention", 101)],
      {},
    ],
    ["two writers of an asynchronous store", /by a setting/, [row("twoWriters")], { asyncOnlyStores: [DB] }],
  ])("get a remedy for %s", (_, term, conditions, more) => {
    const remedy = causeOf({ conditions }, more)?.remedy;
    expect(remedy).toMatch(term);
    expect(remedy).toMatchSnapshot();
  });

  it.each([
    ["isolate", 130, true],
    ["power", 130, false],
    ["isolate", 110, false],
  ] as const)(
    "after %s, with the last write at %is, are put down to a late fence: %s",
    (kind, last, isLate) => {
      const conditions = [row("dataLost", last), { ...row("intervention", 130), detail: "fence" }];
      const failures = [failureRow({ kind, atUs: seconds(85), endedUs: null })];
      const cause = causeOf({ conditions, failures }, standby);
      expect([cause?.sentence.includes("45s"), cause?.remedy.startsWith("Fence")]).toEqual([isLate, isLate]);
    },
  );

  it("of etcd need a fence only if its own old members had a quorum", () => {
    const metrics = [measurement("rpo", "etcd", 2)];
    expect(causeOf({ metrics, conditions: [twoEtcds] })?.remedy).toMatch(/^Fence them/);
    expect(causeOf({ metrics, conditions: [row("twoWriters")] })?.remedy).toMatch(/^Place the etcd members/);
  });

  it.each([
    [2, "StorageClass ceph"],
    [1, "shop/db"],
  ])("of 2s on a storage that lost %is are attributed to %s", (lost, name) => {
    const of = "storageclass/ceph";
    expect(
      causeOf(
        { metrics: [measurement("rpo", of, lost), ...LOST_WRITES] },
        { storage: [partly({ of, workloads: [DB] })] },
      )?.sentence,
    ).toContain(`The primary of ${name} acknowledged`);
  });
});

describe("a bound of 4m that ran out", () => {
  const sentencesOf = (runs: Run[], metric = "rto") =>
    expiryFacts(sourcesOf(inputOf(runs, [{ ...RTO, metric }]))).flatMap(({ sentences }) => sentences);

  /** The outage begins at 60s. Most requests fail before the bound, for another reason. */
  function outage(replication: number, length: number, effect: "overload" | "noReadyPod"): Run {
    const of = "service/shop/db";
    const causes = [
      causeRow("entryFailover", 60, 200, { of, failedRequests: 1000 }),
      causeRow("starting", 200, 60 + length, { of, effect }),
    ];
    return runOf(replication, [{ name: "db", seconds: length }], { causes });
  }

  it("is explained by what was in the way in the slowest run", () => {
    const sentences = sentencesOf([outage(0, 250, "noReadyPod"), outage(1, 300, "overload")]);
    expect(sentences).toEqual([expect.stringMatching(/4m .*shop\/db.* overloaded/)]);
    expect(sentences).toMatchSnapshot();
    expect(sentencesOf([outage(0, 250, "noReadyPod")])).toEqual([expect.not.stringContaining("overloaded")]);
  });

  it("needs no sentence if that was the main cause", () => {
    const run = outage(0, 300, "overload");
    expect(sentencesOf([{ ...run, causes: run.causes?.slice(1) ?? [] }])).toEqual([]);
  });

  it.each([
    [1, 341, 1],
    [1, 340, 0],
    [0, 341, 0],
  ])(
    "with %i pods lost at 100s, in a run of %is, has %i sentences on the capacity",
    (lostPods, end, count) => {
      const failures = [failureRow({ workload: DB, capacity: partly({ lostPods, fullUs: null }) })];
      const run = runOf(0, [], {
        failures,
        endUs: seconds(end),
        metrics: [measurement("fullCapacity", DB, 500)],
      });
      expect(sentencesOf([run], "fullCapacity")).toEqual(
        Array(count).fill(
          expect.stringContaining(
            "to return to full capacity ran out, StatefulSet shop/db was waiting until",
          ),
        ),
      );
    },
  );
});
