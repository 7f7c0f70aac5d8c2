import { assert } from "../../src/base/assert.ts";
import { percentText } from "../../src/base/metrics/metric-text.ts";
import { secondsText } from "../../src/base/units/duration-text.ts";
import { boundsText } from "../../src/base/words.ts";
import { type Entries, wholeText } from "./entry.ts";
import { numberIn } from "./results.ts";

export const LOAD: Entries = {
  "morning-peak": {
    command: "compare morning-peak --replications 1 --no-challenge",
    isNightly: true,
    answer(results) {
      const of = "deployment/shop/web";
      const rto = (policy: string) => secondsText(results.mean("rto", of, { policy }));
      assert(results.neverEnds("rto", of, { policy: "no-pod-autoscaler" }), "the shop needs the HPA");
      return [
        "The HorizontalPodAutoscaler decides it: without one, the shop has not recovered when the run ends.",
        `With one, it recovers in ${rto("default")}, and in ${rto("no-new-nodes")} without a node autoscaler. Without placeholder pods that keep spare capacity, it takes ${rto("no-spare")}.`,
      ];
    },
  },

  "retry-storm": {
    command: "run retry-storm --replications 1",
    answer(results) {
      const outage = results.mean("rto", "deployment/shop/short-queue");
      const success = (name: string) => percentText(results.mean("availability", `service/shop/${name}`));
      assert(results.neverEnds("rto", "deployment/shop/endless-queue"), "the storm does not end");
      return [
        `Its unbounded queue is full of requests that have timed out, and the retries keep it full, so only ${success("endless-queue")} of the run's requests succeed.`,
        `The same service with a short queue recovers ${secondsText(outage)} after the outage began, and answers ${success("short-queue")}.`,
      ];
    },
  },

  cascade: {
    command: "run scenarios/cascade/study.yaml",
    isNightly: true,
    answer(results) {
      const of = "deployment/shop/storefront";
      const success = (remedy: string) =>
        percentText(results.mean("availability", "service/shop/storefront", { remedy }));
      const worst = numberIn(results.summary("rto", of, { remedy: "short-queue", censored: "0" }), "max");
      assert(results.neverEnds("rto", of, { remedy: "more-threads" }), "threads do not stop the cascade");
      return [
        `Only the short queue does: the shop recovers within ${secondsText(worst)}, and ${success("short-queue")} of the requests succeed.`,
        `More threads take the success rate from ${success("none")} to ${success("more-threads")}, but the shop does not recover.`,
      ];
    },
  },

  "scale-down-in-outage": {
    command: "compare scale-down-in-outage --no-challenge",
    isNightly: true,
    answer(results) {
      const mean = (metric: string, of: string, policy = "default") => results.mean(metric, of, { policy });
      const [follows, stays] = ["deployment/shop/follows", "deployment/shop/stays"];
      const delay = (policy: string) =>
        secondsText(mean("rto", follows, policy) - mean("rto", stays, policy));
      assert(mean("rto", follows) > mean("rto", stays), "scaling down delays the recovery");
      return [
        `They overload the service, which has shrunk to ${wholeText(mean("replicasMin", follows))} pods.`,
        `On average, it recovers ${delay("default")} later than a service that keeps its ${wholeText(mean("replicasMin", stays))} pods, or ${delay("nodes-stay")} later if no node was removed.`,
      ];
    },
  },

  "no-new-nodes": {
    command: "run no-new-nodes",
    answer(results) {
      const full = (name: string) => results.mean("fullCapacity", `deployment/shop/${name}`);
      assert(full("reserved") < full("autoscaled"), "spare nodes are faster");
      return [
        `No: the service that relies on the autoscaler lacks pods for ${secondsText(full("autoscaled"))}.`,
        `The service with spare nodes has all its pods again after ${secondsText(full("reserved"))}.`,
      ];
    },
  },

  "batch-night": {
    command: "compare batch-night",
    isNightly: true,
    answer(results) {
      const both = (metric: string) =>
        ["no-new-nodes", "default"].map((policy) => results.mean(metric, "cluster", { policy }));
      const change = (metric: string, textOf: (value: number) => string) =>
        both(metric).map(textOf).join(" to ");
      return [
        `The autoscaler grows the cluster from ${boundsText(both("nodesUsedMax"), wholeText)} nodes, which takes the night's cost from ${change("cost", (cost) => cost.toFixed(2))}, in the currency of the prices.`,
        `In return, the 99th percentile of the pods' wait goes from ${change("schedulingWaitP99", secondsText)}.`,
      ];
    },
  },
};
