/** Tests the note that says why the callee of tied-up pods is slow. */
import { describe, expect, it } from "vitest";
import { rankCauses } from "../../../src/report/causes.ts";
import { app, run } from "../requests/runs.ts";

interface Case {
  readonly call?: string;
  readonly db: string;
  /** The cost of a third workload, which `db` calls. */
  readonly disk?: string;
  readonly traffic?: string;
  readonly failure?: string;
}

function noteOf({ call = "", db, disk, traffic = "", failure = "" }: Case): string | undefined {
  const inZone = (zone: string) => ({
    container: "",
    pod: `nodeSelector: { topology.kubernetes.io/zone: ${zone} }`,
  });
  const further = disk ? ", { from: deployment/default/db, to: default/disk }" : "";
  const costs = Object.entries({ web: "cpu: 1ms, concurrency: 16, queue: 10", db, disk: disk ?? "cpu: 1ms" });
  const result = run({
    objects: [...app("web", inZone("a")), ...app("db", inZone("b")), ...app("disk", inZone("a"))],
    nodes: [2, 2],
    horizon: "3m",
    traffic: `from: { a: 50/s }, ${traffic}`,
    workload: [
      `calls: [{ from: deployment/default/web, to: default/db, blocking: true, ${call} }${further}]`,
      `load: [${costs.map(([name, cost]) => `{ of: deployment/default/${name}, ${cost} }`).join(", ")}]`,
    ],
    spec: [`failures: [${failure}]`],
  });
  return rankCauses([result]).find(({ kind }) => kind === "slowDependency")?.note;
}

const SLOW_LINK = "{ kind: slow, scope: { between: [a, b] }, latency: 1000, at: 2m }";

describe("the note on a slow dependency", () => {
  it.each<[string, Case, string]>([
    ["a slow request", { db: "cpu: 1ms, serviceTime: 1s" }, "1s"],
    ["missing capacity", { db: "cpu: 80ms" }, "capacity"],
    [
      "a retry storm",
      {
        db: "cpu: 36ms",
        call: "timeout: 400ms, retries: 2",
        traffic: "shape: { steps: [{ at: 70s, times: 2 }, { at: 80s, times: 1 }] }",
      },
      "Retries",
    ],
    ["a slow link", { db: "cpu: 1ms", failure: SLOW_LINK }, "network"],
    [
      "an unreachable pod",
      { db: "cpu: 1ms", failure: "{ kind: isolate, scope: { nodeOf: deployment/default/db }, at: 2m }" },
      "unreachable",
    ],
    ["a further callee", { db: "cpu: 1ms", disk: "cpu: 1ms, serviceTime: 1s" }, "default/disk"],
  ])("names %s", (_, parts, term) => {
    const note = noteOf(parts);
    expect(note).toContain(term);
    expect(note).toMatchSnapshot();
  });
});
