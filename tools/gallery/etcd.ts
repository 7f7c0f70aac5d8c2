import { assert, present } from "../../src/base/assert.ts";
import { valueText } from "../../src/base/metrics/metric-text.ts";
import { secondsText } from "../../src/base/units/duration-text.ts";
import { boundsText, countText, listText } from "../../src/base/words.ts";
import { code } from "../docs/markdown.ts";
import { type Entries, wholeText } from "./entry.ts";
import { cellsOf, numberIn } from "./results.ts";

export const ETCD: Entries = {
  "etcd-layouts": {
    command: "etcd etcd-layouts",
    answer(results) {
      const outage = (layout: string) =>
        results.mean("writeOutageLongest", "clients", { layout, lost: "production" });
      const close = results.ranking("writeOutageLongest").filter(({ isBehindBest }) => !isBehindBest);
      const names = close.map(({ name }) => name).sort();
      assert(names.join() === "layout=1+1+1,layout=2+2+1", "the two spread layouts are the best");
      return [
        "The place matters more than the number: no centre should hold a majority.",
        `When the production centre is lost, writes stop for ${secondsText(outage("1+1+1"))} with 1+1+1 members and for ${secondsText(outage("2+2+1"))} with 2+2+1, which is no clear difference.`,
        `With 3+1+1 or 5+0+0 they stop for ${boundsText(["3+1+1", "5+0+0"].map(outage), secondsText)}, until the centre is back.`,
      ];
    },
  },

  "etcd-wan-timers": {
    command: "etcd etcd-wan-timers",
    isNightly: true,
    answer(results) {
      const best = ["15ms", "40ms", "100ms"].map((line) => {
        const rows = results.rows("summary.csv", { metric: "writeOutage", of: "clients", line, loss: "1%" });
        const [lowest] = cellsOf(
          rows.toSorted((a, b) => numberIn(a, "mean") - numberIn(b, "mean")),
          "timers",
        );
        return `${code(present(lowest, "there are timers"))} at ${line}`;
      });
      const shortest = (line: string) => ({ line, loss: "1%", timers: "10ms/100ms" });
      assert(results.mean("elections", "group", shortest("100ms")) === 0, "they elect no leader");
      return [
        `That depends on the delay: with 1 % packet loss and a leader that keeps crashing, the best pair is ${listText(best)} of one-way delay.`,
        `Timers that are too short depose healthy leaders: \`10ms/100ms\` causes ${countText(results.mean("falseElections", "group", shortest("40ms")), "unnecessary election")} in an average run at 40ms, and elects no leader at 100ms.`,
      ];
    },
  },

  "etcd-learner-standby": {
    command: "etcd etcd-learner-standby",
    isNightly: true,
    answer(results) {
      const variant = (wayOut: string) => ({ remote: "learner", "way-out": wayOut });
      const lost = (wayOut: string) => {
        const mean = (metric: string) => results.mean(metric, "clients", variant(wayOut));
        return `${wholeText(mean("lostWrites"))} writes, from the last ${valueText(mean("lostAge"), "ms")}`;
      };
      assert(results.neverEnds("timeToWrite", "event/way-out", variant("promote")), "the promotion fails");
      const restart = results.mean("timeToWrite", "event/way-out", variant("force-new-cluster"));
      return [
        "Yes, but it cannot be promoted once the quorum is lost.",
        `Restarted with \`--force-new-cluster\`, it accepts writes after ${secondsText(restart)}, and lacks ${lost("force-new-cluster")}.`,
        `A restored backup lacks ${lost("restore-backup")}.`,
      ];
    },
  },

  "etcd-flapping-link": {
    command: "etcd etcd-flapping-link",
    answer(results) {
      const variant = (preVote: string) => ({ flapping: "fixed", preVote });
      const elections = (preVote: string) => results.mean("elections", "group", variant(preVote));
      const outage = (preVote: string) =>
        secondsText(results.mean("writeOutage", "clients", variant(preVote)));
      assert(elections("true") < elections("false"), "pre-vote prevents elections");
      return [
        `Without pre-vote, the member behind the link keeps deposing the leader: a run has ${countText(elections("false"), "election")} on average, and ${outage("false")} without writes.`,
        `With pre-vote, a run has ${countText(elections("true"), "election")}, and ${outage("true")} without writes.`,
      ];
    },
  },
};
