import { describe, expect, it } from "vitest";
import { NodeResults, ResultTable } from "../../../src/policies/fast/node-results.ts";
import { SmallCluster } from "../small-cluster.ts";

const STORED = 7;

/** Returns a table that has a stored result for each node of a new cluster. */
function filledTable(nodes: number) {
  const cluster = new SmallCluster(Array.from({ length: nodes }, (_, id) => ({ name: `n${id}` })));
  const results = new NodeResults(cluster.cache);
  const table = new ResultTable();
  results.current(table).fill(STORED);
  const unknownNodes = (): number[] => {
    const values = results.current(table);
    return [...cluster.nodes].filter((node) => values[node] !== STORED);
  };
  return { cluster, results, unknownNodes };
}

describe("a table of results by node", () => {
  it("discards only the results of the nodes that changed", () => {
    const { cluster, unknownNodes } = filledTable(10);
    cluster.cache.addPod(cluster.pod({}), 3);
    expect(unknownNodes()).toEqual([3]);
  });

  it("discards a result whose change has left the ring buffer", () => {
    const { cluster, unknownNodes } = filledTable(5_000);
    const pod = cluster.pod({});
    for (let node = 0; node < 4_500; node++) cluster.cache.addPod({ ...pod, id: node }, node);
    expect(unknownNodes()).toContain(0);
  });

  it("is emptied when all tables together exceed the memory limit", () => {
    const { results, unknownNodes } = filledTable(1_000);
    for (let tables = 0; tables < 20_000; tables++) results.current(new ResultTable());
    expect(unknownNodes()).toHaveLength(1_000);
  });
});
