import { assert } from "../../src/base/assert.ts";
import { percentText, valueText } from "../../src/base/metrics/metric-text.ts";
import { secondsText } from "../../src/base/units/duration-text.ts";
import { listAt, textAt, valueAt } from "../../src/base/units/plain-data.ts";
import { boundsText } from "../../src/base/words.ts";
import { code } from "../docs/markdown.ts";
import { type Entries, eurosText, namesText } from "./entry.ts";
import { cellsOf, numberIn, type Results, type Row } from "./results.ts";

export const OUTAGES: Entries = {
  "node-failure-defaults": {
    command: "run node-failure-defaults",
    answer(results) {
      const mean = (metric: string) => secondsText(results.mean(metric, "deployment/default/web"));
      return [
        `${failingText(results)} of the requests fail for ${mean("rto")} on average, until the node's pods are removed from the endpoints.`,
        `The pods are evicted after ${mean("rto.evicted")}, and their replacements serve after ${mean("fullCapacity")}.`,
      ];
    },
  },

  "production-centre-lost": {
    command: "run production-centre-lost",
    isNightly: true,
    answer(results) {
      const mean = (metric: string) => results.mean(metric, "deployment/shop/frontend");
      const detectionSeconds = mean("rto.nodeUnknown") - mean("rto.kcmLeader");
      assert(detectionSeconds > mean("rto") / 2, "the detection is the longest stage");
      return [
        `The frontend recovers within ${secondsText(results.rtoSeconds({ of: "service/shop/frontend" }))}, and up to ${failingText(results)} of its requests fail until then.`,
        `On average, the controller manager has a new leader after ${secondsText(mean("rto.kcmLeader"))}, which takes another ${secondsText(detectionSeconds)} to mark the nodes NotReady.`,
        `The frontend has all its pods again after ${secondsText(mean("fullCapacity"))}.`,
      ];
    },
  },

  "slow-centre": {
    command: "run slow-centre",
    answer(results) {
      const of = "service/shop/web";
      const dead = results.rtoSeconds({ of, failure: "dead/production" });
      const slow = results.row("recovery.csv", { of, failure: "slow/production", rtoEndedBy: "repair" });
      assert(numberIn(slow, "rtoSeconds") > dead, "a slow centre is worse");
      return [
        "That is worse, because the database does not fail over while its heartbeats arrive.",
        `The shop recovers from a dead production centre in ${secondsText(dead)}.`,
        `With a slow one, its requests fail until the repair, ${secondsText(numberIn(slow, "rtoSeconds"))} later.`,
      ];
    },
  },

  "link-cut": {
    command: "run link-cut",
    answer(results) {
      const row = results.row("recovery.csv", { of: "service/web/front", rtoEndedBy: "repair" });
      assert(numberIn(row, "noQuorumSeconds") === 0, "etcd keeps its quorum");
      return [
        "Yes, etcd keeps its quorum.",
        `But nothing routes around the link, so up to ${failingText(results)} of the requests fail until it is repaired: ${secondsText(numberIn(row, "rtoSeconds"))} in all.`,
      ];
    },
  },

  "etcd-quorum-loss": {
    command: "run etcd-quorum-loss",
    isNightly: true,
    answer(results) {
      const row = results.row("recovery.csv", { of: "service/web/front", rtoEndedBy: "repair" });
      const starts = results.rows("outages.csv").map((outage) => numberIn(outage, "fromSeconds"));
      const nodeLoss = results.row("failures.csv", {
        replication: "0",
        failure: "node-dies-unseen",
        workload: "deployment/web/front",
      });
      assert(Math.min(...starts) >= numberIn(nodeLoss, "atSeconds"), "no request fails before the node does");
      return [
        `The running pods keep serving during the ${secondsText(numberIn(row, "noQuorumSeconds"))} without a quorum, but nothing reacts to a failure.`,
        `A node that dies meanwhile stays in the endpoints, so up to ${failingText(results)} of the requests fail for ${secondsText(numberIn(row, "rtoSeconds"))}.`,
      ];
    },
  },

  layouts: {
    command: "compare layouts --replications 1",
    answer(results) {
      const under = (failure: string) => results.rows("recovery.csv", { failure, of: "service/shop/web" });
      const recovers = (row: Row) => row.rtoEndedBy === "automatic";
      assert(under("node-lost").every(recovers), "each layout survives a node");
      const centre = under("main-centre-lost");
      const down = centre.filter((row) => !recovers(row));
      assert(
        down.every((row) => row.noQuorumAtEnd === "true"),
        "they lose the quorum",
      );
      const metro = under("metro-lost");
      assert(!metro.some(recovers), "no layout survives the metro area");
      return [
        `All survive a lost node, and ${centre.length - down.length} of ${centre.length} recover from the loss of the main centre, within ${secondsText(Math.max(...rtosOf(centre.filter(recovers))))}.`,
        `${namesText(cellsOf(down, "layout"))} lose etcd's quorum with it, and stay down.`,
        `None of the ${metro.length} that are also tested against the loss of both metro centres has recovered when the run ends.`,
      ];
    },
  },

  "mirrored-storage": {
    command: "run mirrored-storage",
    answer(results) {
      const far = results.rtoSeconds({ of: "service/bank/orders" });
      const near = results.rtoSeconds({ of: "service/bank/ledger" });
      assert(far < near, "the far witness is better");
      return [
        `It belongs in a third centre: the database on that array is back after ${secondsText(far)}.`,
        `If the witness is lost with the first centre, the storage team must force a quorum, and the database is down for ${secondsText(near)}.`,
      ];
    },
  },

  "postgres-layouts": {
    command: "compare postgres-layouts --replications 1",
    answer(results) {
      const rpo = (layout: string, failure: string) => results.rpoSeconds({ layout, failure });
      const latency = (layout: string) =>
        valueText(requestLatencyMs(results, layout) - requestLatencyMs(results, "async-everywhere"), "ms");
      assert(rpo("sync-nearest", "main-centre-lost") === 0, "the near replica has every write");
      assert(rpo("sync-everywhere", "metro-lost") === 0, "the remote replica has every write");
      const local = results.row("recovery.csv", { layout: "async-metro", failure: "metro-lost" });
      assert(local.noCopyLeft === "true", "no copy is outside the metro area");
      return [
        "Keep one replica at the remote site, or no copy survives the loss of the metro area.",
        `Asynchronous replicas lose ${secondsText(rpo("async-everywhere", "main-centre-lost"))} of writes with the main centre; waiting for the nearest one prevents that, and adds ${latency("sync-nearest")} to a write.`,
        `To lose nothing with the metro area, writes must also wait for the remote replica, which adds ${latency("sync-everywhere")}.`,
      ];
    },
  },

  "managed-database": {
    command: "run managed-database --no-challenge",
    answer(results) {
      const rto = (failure: string, rtoEndedBy: string) =>
        secondsText(results.rtoSeconds({ failure, rtoEndedBy, of: "service/shop/web" }));
      const rpo = (failure: string) => results.rpoSeconds({ failure, of: "external/orders" });
      assert(rpo("zone-lost") === 0, "a lost zone loses no write");
      return [
        `After the loss of a zone, the shop is back within ${rto("zone-lost", "automatic")}, and no write is lost.`,
        `After the loss of the region, an operator must promote the read replica: the shop is down for ${rto("region-lost", "operator")}, and ${secondsText(rpo("region-lost"))} of writes are lost.`,
      ];
    },
  },

  "damaged-data": {
    command: "run damaged-data",
    answer(results) {
      const rto = (failure: string) => secondsText(results.rtoSeconds({ failure, of: "service/shop/web" }));
      const rpo = (failure: string) =>
        secondsText(results.rpoSeconds({ failure, of: "statefulset/shop/pg" }));
      return [
        `After a wrong DELETE, the shop is back in ${rto("wrong-delete")}, without the last ${rpo("wrong-delete")} of writes.`,
        `After ransomware, only the offline backup is left: the shop is back in ${rto("ransomware")}, without the last ${rpo("ransomware")} of writes.`,
      ];
    },
  },

  "recovery-strategies": {
    command: "compare recovery-strategies --replications 1",
    answer(results) {
      const strategies = ["backup-restore", "pilot-light", "warm-standby", "active-active"].map((layout) => {
        const rto = results.rtoSeconds({ layout, of: "service/shop/portal" });
        const cost = results.row("layouts.csv", {
          layout,
          metric: "availability",
          of: "cluster",
          currency: "EUR",
        });
        return `${code(layout)} in ${secondsText(rto)} (${eurosText(numberIn(cost, "pricePerMonth"))} a month)`;
      });
      const rpo = (layout: string) => results.rpoSeconds({ layout, of: "statefulset/shop/pg" });
      const replicated = ["pilot-light", "warm-standby", "active-active"].map(rpo);
      return [
        `After the loss of the city, the shop recovers with ${strategies.slice(0, -1).join(", with ")}, and with ${strategies.at(-1)}.`,
        `The backup loses ${secondsText(rpo("backup-restore"))} of writes, and the others lose ${boundsText(replicated, secondsText)}.`,
      ];
    },
  },
};

/** The highest fraction of the requests that fail under the scenario's only failure. */
function failingText(results: Results): string {
  return percentText(results.numberAt("answer", "recovery", "failures", 0, "peakFailing"));
}

function rtosOf(rows: readonly Row[]): number[] {
  return rows.map((row) => numberIn(row, "rtoSeconds"));
}

function requestLatencyMs(results: Results, layout: string): number {
  const latency = listAt(results.valueAt("requestLatencies")).find(
    (item) => textAt(item, "layout") === layout,
  );
  const ms = valueAt(latency, ["ms"]);
  assert(typeof ms === "number", `${layout} has a latency`);
  return ms;
}
