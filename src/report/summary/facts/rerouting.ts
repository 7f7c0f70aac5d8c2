/** How much slower writes are while traffic is rerouted around a failed link. */
import { amountText } from "../../../base/metrics/metric-text.ts";
import { listText, nameText } from "../../../base/words.ts";
import type { Fact, FactSources } from "./fact.ts";

/** A smaller increase of the latency can be the noise of its measurement. */
const SLOWER_MIN = 1.2;
const STORES_MAX = 3;

interface SlowerWrites {
  readonly what: string;
  readonly usualMs: number;
  readonly reroutedMs: number;
}

/** If failures take turns, only the one whose detour adds the most is stated. */
export function reroutingFacts(sources: FactSources): Fact[] {
  const [worst] = (sources.underFailures ?? [sources])
    .map((own) => ({ failure: own.input.failure, stores: slowerWrites(own) }))
    .filter(({ stores }) => stores.length > 0)
    .sort((a, b) => addedMs(b.stores) - addedMs(a.stores));
  if (worst === undefined) return [];
  const { failure, stores } = worst;
  const clauses = stores
    .slice(0, STORES_MAX)
    .map(
      ({ what, usualMs, reroutedMs }) =>
        `${what} ${amountText(reroutedMs, "ms")} instead of ${amountText(usualMs, "ms")}`,
    );
  const sentence = `While traffic is rerouted${failure === undefined ? "" : ` (${failure})`}, ${listText(clauses)}.`;
  return [
    {
      severity: "result",
      sentences: [sentence],
      isEssential: true,
      ...(failure && { failure }),
    },
  ];
}

function slowerWrites({ results }: FactSources): SlowerWrites[] {
  const compare = (what: string, of: string, usual: string, rerouted: string): SlowerWrites[] => {
    const usualRuns = results.values({ metric: usual, of });
    // Both values must come from one run, because the members are not in the same centres in every run.
    return results
      .values({ metric: rerouted, of })
      .flatMap(({ replication, value: reroutedMs }) => {
        const usualMs = usualRuns.find((one) => one.replication === replication)?.value;
        return usualMs !== undefined && reroutedMs > SLOWER_MIN * usualMs
          ? { what, usualMs, reroutedMs }
          : [];
      })
      .sort((a, b) => b.reroutedMs - a.reroutedMs)
      .slice(0, 1);
  };
  return [
    ...compare("an etcd write takes", "cluster", "etcdWriteLatency", "reroutedEtcdWriteLatency"),
    ...results
      .subjects("reroutedWriteLatency")
      .flatMap((of) =>
        compare(`replicating a write of ${nameText(of)} takes`, of, "writeLatency", "reroutedWriteLatency"),
      ),
  ];
}

function addedMs(stores: readonly SlowerWrites[]): number {
  return stores.reduce((sum, { usualMs, reroutedMs }) => sum + reroutedMs - usualMs, 0);
}
