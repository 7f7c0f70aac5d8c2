import { assert, present } from "../../src/base/assert.ts";
import { percentText } from "../../src/base/metrics/metric-text.ts";
import { secondsText } from "../../src/base/units/duration-text.ts";
import { sumOf } from "../../src/base/units/lists.ts";
import { boundsText, listText } from "../../src/base/words.ts";
import { code } from "../docs/markdown.ts";
import { type Entries, eurosText, namesText, wholeText } from "./entry.ts";
import { cellsOf, numberIn, type Ranked, type Results } from "./results.ts";

export const SCHEDULING: Entries = {
  "rolling-update": {
    command: "compare rolling-update",
    isNightly: true,
    answer(results) {
      const ranking = results.ranking("availability");
      assert(!ranking.some(({ isBehindBest }) => isBehindBest), "no policy is clearly worse");
      const mean = (metric: string, policy: string) => results.mean(metric, "service/web/front", { policy });
      const lost = ranking.map(({ name }) => mean("requestsLost", name));
      const success = Math.min(...ranking.map(({ name }) => mean("availability", name)));
      return [
        `Depending on the policy, ${boundsText(lost, wholeText)} requests fail in a run with two updates, and at least ${percentText(success)} succeed on average.`,
        `The ${results.numberAt("replications")} runs show no clear difference between the ${ranking.length} policies.`,
      ];
    },
  },

  "isolation-eight-ways": {
    command: "compare isolation-eight-ways --no-challenge",
    isNightly: true,
    answer(results) {
      const broken = (policy: string) =>
        (results.row("policies.csv", { policy }).brokenIsolationRules ?? "").match(/(?<=isolation\/)\S+/g) ??
        [];
      const pending = (policy: string) => results.mean("podsPending", "cluster", { policy });
      assert(pending("default") > pending("default-unruled"), "the rules make pods wait");
      return [
        `With the default scheduler and the rules enforced, all hold except ${namesText(broken("default"))}.`,
        `Without enforcement, ${broken("default-unruled").length} rules are broken, or ${broken("packed-unruled").length} with bin packing.`,
        `The cost is waiting: ${pending("default").toPrecision(2)} pods are Pending on average with the rules enforced, and ${pending("default-unruled").toPrecision(1)} without.`,
      ];
    },
  },

  "three-tenants": {
    command: "plan three-tenants --months 6 --no-challenge",
    isNightly: true,
    answer(results) {
      const namespaces = new Set(cellsOf(results.rows("tenants.csv"), "namespace"));
      const costs = [...namespaces].map((namespace) => {
        const months = results.rows("tenants.csv", { namespace, currency: "EUR" });
        return `${code(namespace)} costs ${eurosText(sumOf(months, (month) => numberIn(month, "cost")))}`;
      });
      const without = (key: string) => results.numberAt("ruleCosts", "monthsWithout", key);
      const purchases = results.numberAt("byMonth", "placed", "purchases") - without("purchases");
      return [
        `Over the six months, ${listText(costs)}.`,
        `Keeping \`pay\` and \`guest\` apart takes ${results.numberAt("ruleCosts", "plannedNodes")} nodes instead of ${without("nodes")}, and the extra ones cost ${eurosText(purchases)} to buy.`,
      ];
    },
  },

  "gpu-packing": {
    command: "compare gpu-packing",
    answer(results) {
      const { best, close, ranking } = allocations(results);
      const standard = ranking.find(({ name }) => name === "default");
      return [
        `${code(best.name)} allocates the most, ${allocationText(best)} of the GPUs, against ${allocationText(standard)} with the default scheduler.`,
        ...close,
      ];
    },
  },

  "gpu-fragmentation": {
    command: "compare gpu-fragmentation",
    answer(results) {
      const { best, close, ranking } = allocations(results);
      const worst = present(ranking.at(-1), "there is a policy");
      return [
        `That depends on the policy: from ${allocationText(worst)} with ${code(worst.name)} to ${allocationText(best)} with ${code(best.name)}.`,
        ...close,
      ];
    },
  },

  "gpu-teams": {
    command: "compare gpu-teams",
    isNightly: true,
    answer(results) {
      const mean = (metric: string, policy: string) => results.mean(metric, "cluster", { policy });
      const wait = (policy: string, of = "cluster") => results.mean("jobWaitMean", of, { policy });
      const speech = (policy: string) => wait(policy, "namespace/speech");
      assert(Math.max(wait("borrowing"), wait("fair-sharing")) < wait("fixed-quotas"), "sharing is better");
      assert(speech("fair-sharing") < speech("borrowing"), "fair sharing protects a smaller team");
      return [
        `They should share: a Job waits ${secondsText(wait("fixed-quotas"))} on average with fixed quotas, ${secondsText(wait("borrowing"))} with borrowing, and ${secondsText(wait("fair-sharing"))} with fair sharing.`,
        `Fair sharing is better for \`speech\`, a team that asks for less than its quota: it waits ${secondsText(speech("fair-sharing"))}, against ${secondsText(speech("borrowing"))} with borrowing.`,
        `That costs ${wholeText(mean("workloadPreemptions", "fair-sharing"))} preemptions in a run.`,
      ];
    },
  },

  "gpu-lifetimes": {
    command: "compare gpu-lifetimes",
    isNightly: true,
    answer(results) {
      const policies = cellsOf(results.rows("policies.csv"), "policy");
      const mean = (metric: string, policy: string) => results.mean(metric, "cluster", { policy });
      assert(
        policies.every((policy) => mean("jobWaitP95", policy) < 1),
        "most pods do not wait",
      );
      const longest = policies.map(
        (policy) => `${secondsText(mean("schedulingWaitMax", policy))} with ${code(policy)}`,
      );
      return [
        "In the sample trace, 95 % of the pods wait less than a second under every policy.",
        `The longest wait of a run averages ${listText(longest)}.`,
      ];
    },
  },
};

/** Ranks the policies by their GPU allocation. `close` is a sentence about those that may be as good as the best. */
function allocations(results: Results): { best: Ranked; close: string[]; ranking: Ranked[] } {
  const ranking = results.ranking("utilisationAtEnd");
  const best = present(ranking[0], "there is a policy");
  const names = ranking.filter((row) => row !== best && !row.isBehindBest).map(({ name }) => name);
  const sentence = `The ${results.numberAt("replications")} runs are too few to separate ${code(best.name)} from ${namesText(names)}.`;
  return { best, close: names.length > 0 ? [sentence] : [], ranking };
}

function allocationText(policy: Ranked | undefined): string {
  return percentText(present(policy?.mean, "the policy has an allocation"));
}
