import { assert } from "../../src/base/assert.ts";
import { secondsText } from "../../src/base/units/duration-text.ts";
import { boundsText } from "../../src/base/words.ts";
import { type Entries, namesText, wholeText } from "./entry.ts";
import { cellsOf, numberIn } from "./results.ts";

export const NETWORKING: Entries = {
  "front-doors": {
    command: "run scenarios/front-doors/study.yaml --replications 5",
    answer(results) {
      const of = "deployment/shop/web";
      const rto = (kind: string) => results.mean("rto", of, { "front-door": kind });
      const fastest = ["vrrp", "bgp-with-bfd", "balancer"].map(rto);
      const endpointsOut = results.mean("rto.endpointsOut", of, { "front-door": "vrrp" });
      assert(Math.max(...fastest) < endpointsOut + 1, "they wait only for the endpoints");
      assert(results.neverEnds("rto", of, { "front-door": "node-ports" }), "NodePorts do not fail over");
      return [
        `With VRRP, BGP with BFD, or a load balancer, requests succeed again after ${boundsText(fastest, secondsText)} on average, as soon as Kubernetes has removed the lost pods.`,
        `nginx takes ${secondsText(rto("nginx"))}, DNS failover ${secondsText(rto("name"))}, and BGP without BFD ${secondsText(rto("bgp"))}.`,
        "Clients of NodePorts are never redirected.",
      ];
    },
  },

  "container-networks": {
    command: "run scenarios/container-networks/study.yaml",
    answer(results) {
      const of = "deployment/shop/web";
      const lost = (plugin: string) => results.mean("requestsLost", "service/shop/web", { plugin });
      const rows = results.rows("summary.csv", { metric: "rto", of });
      const waiting = cellsOf(
        rows.filter((row) => row.untilRepair === row.n),
        "plugin",
      );
      const rerouting = results.summary("rto", of, { plugin: "weave", untilRepair: "0" });
      assert(waiting.length === rows.length - 1, "all others wait for the repair");
      return [
        `Only \`weave\` routes around the link: ${wholeText(lost("weave"))} requests fail on average, over ${secondsText(numberIn(rerouting, "mean"))}.`,
        `With ${namesText(waiting)}, ${boundsText(waiting.map(lost), wholeText)} fail, because the outage lasts until the repair.`,
      ];
    },
  },

  "dns-zone-lost": {
    command: "compare dns-zone-lost",
    isNightly: true,
    answer(results) {
      const rto = (policy: string) => results.mean("rto", "deployment/shop/storefront", { policy });
      assert(rto("all-zones") < rto("one-zone"), "spreading CoreDNS helps");
      return [
        `Requests to the shop fail for ${secondsText(rto("one-zone"))} on average, until CoreDNS is replaced, although the shop's own pods are spread.`,
        `With CoreDNS in every zone, they fail for ${secondsText(rto("all-zones"))}.`,
      ];
    },
  },

  "late-service": {
    command: "run late-service",
    answer(results) {
      const lastFailure = (client: string) => {
        const outages = results.rows("outages.csv", { of: `service/shop/${client}` });
        return secondsText(Math.max(...outages.map((row) => numberIn(row, "untilSeconds"))));
      };
      return [
        `The Service is created at 4m, and clients that use DNS have found it by ${lastFailure("by-name")}.`,
        `Clients that read its environment variable must be restarted: that starts at 10m, and their requests fail until ${lastFailure("by-variable")}.`,
      ];
    },
  },

  "addresses-used-up": {
    command: "run addresses-used-up",
    answer(results) {
      const stuck = results.rows("conditions.csv", { condition: "address", untilSeconds: "" });
      const unfinished = results.rows("conditions.csv", { condition: "rollOutFailed", untilSeconds: "" });
      assert(unfinished.length === results.numberAt("replications"), "no rollout finishes");
      assert(results.mean("availability", "service/shop/web") === 1, "no request fails");
      const pods = boundsText(stuck.map((row) => numberIn(row, "amount")));
      return [
        `No: ${pods} new pods stay in ContainerCreating, and the rollout exceeds its progress deadline.`,
        "The old pods keep serving, so no request fails.",
      ];
    },
  },
};
