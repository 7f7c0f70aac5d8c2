/**
 * Tests that the changes a user makes on the web page are written into the scenario's YAML text without
 * altering anything else.
 */
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { changedFolder } from "../../../src/app/web/changed-scenario.ts";
import { type Change, editOf } from "../../../src/app/web/changes.ts";
import { Problems } from "../../../src/kube/read/problems.ts";
import { readYaml } from "../../../src/kube/read/yaml-reader.ts";

const SCENARIOS = fileURLToPath(new URL("../../../scenarios/", import.meta.url));

const CHANGES: readonly Change[] = [
  {
    kind: "fail",
    failure: "linkDown",
    scope: "between",
    target: ["a", "b"],
    atSeconds: 90,
    forSeconds: 60,
    skipsLaterFailures: false,
  },
  {
    kind: "fail",
    failure: "power",
    scope: "node",
    target: ["a-web-0"],
    atSeconds: 95,
    forSeconds: null,
    skipsLaterFailures: false,
  },
  { kind: "scale", workload: "Deployment", name: "shop/web", replicas: 3, atSeconds: 100 },
  { kind: "timer", timer: "nodeMonitorGracePeriod", seconds: 20, atSeconds: null },
  { kind: "timer", timer: "defaultUnreachableTolerationSeconds", seconds: 30, atSeconds: null },
  { kind: "timer", timer: "nodeMonitorGracePeriod", seconds: 60, atSeconds: 110 },
  { kind: "policy", policy: "BestFit", atSeconds: 120 },
  { kind: "nodes", like: "a-web-0", count: 3, atSeconds: 130 },
];

interface Written {
  readonly spec: Readonly<Record<string, unknown>> & {
    readonly failures?: readonly unknown[];
    readonly actors?: readonly unknown[];
    readonly topology?: Readonly<Record<string, unknown>> & { readonly joining?: readonly unknown[] };
    readonly workload?: Readonly<Record<string, unknown>> & { readonly rollouts?: readonly unknown[] };
    readonly controlPlane?: Readonly<Record<string, object>>;
  };
}

function changedScenario(text: string, changes: readonly Change[]): string {
  const path = "scenario.yaml";
  return changedFolder({ id: "", path, files: [{ path, text }] }, changes).files[0]?.text ?? "";
}

function read(text: string): Written {
  const problems = new Problems();
  const [document] = readYaml(text, "scenario.yaml", problems);
  expect(problems.list()).toEqual([]);
  return document?.data as Written;
}

/** Returns the expected result: the parsed scenario with the effects of {@link CHANGES} added by hand. */
function changed({ spec, ...others }: Written) {
  const { failures = [], workload = {}, controlPlane = {}, actors = [], topology = {} } = spec;
  const rollout = { at: "100s", deployment: "shop/web", change: { replicas: 3 } };
  return {
    ...others,
    spec: {
      ...spec,
      failures: [
        ...failures,
        { name: "manual-1", kind: "linkDown", scope: { between: ["a", "b"] }, at: "90s", for: "60s" },
        { name: "manual-2", kind: "power", scope: { node: "a-web-0" }, at: "95s" },
      ],
      actors: [
        ...actors,
        { name: "manual-3", at: "110s", do: [{ reconfigure: { nodeMonitorGracePeriod: "60s" } }] },
        { name: "manual-4", at: "120s", do: [{ reconfigure: { policy: "BestFit" } }] },
      ],
      topology: {
        ...topology,
        joining: [...(topology.joining ?? []), { name: "manual-5", at: "130s", count: 3, like: "a-web-0" }],
      },
      workload: { ...workload, rollouts: [...(workload.rollouts ?? []), rollout] },
      controlPlane: {
        ...controlPlane,
        controllerManager: { ...controlPlane.controllerManager, nodeMonitorGracePeriod: "20s" },
        apiServer: { ...controlPlane.apiServer, defaultUnreachableTolerationSeconds: 30 },
      },
    },
  };
}

describe("a scenario with manual changes", () => {
  const shipped = readdirSync(SCENARIOS, { recursive: true, encoding: "utf8" }).filter((path) =>
    path.endsWith("scenario.yaml"),
  );

  it.each(shipped)("keeps all other fields and comments: %s", (path) => {
    const text = readFileSync(SCENARIOS + path, "utf8");
    const after = changedScenario(text, CHANGES);
    expect(read(after)).toEqual(changed(read(text)));
    const comments = (one: string): string[] => [...one.matchAll(/#.*$/gm)].map(([comment]) => comment);
    expect(comments(after)).toEqual(comments(text));
  });

  it("keeps anchors and scalars that YAML parsers interpret differently", () => {
    const text = `spec:
  old: &old
    - { name: yes, at: 0777, share: 1e-5, text: "0x1F", size: 1_000 }
  failures: *old
  workload: null
`;
    const before = read(text);
    expect(read(changedScenario(text, CHANGES))).toEqual(changed({ spec: { ...before.spec, workload: {} } }));
  });

  it("removes the later failures if the change asks for that", () => {
    const text = `spec:
  failures:
    - { name: early, at: 1m } # stays
    - &late { name: late, at: [5m, 9m] }
    - { name: both, at: [1m, 9m] }
    - { name: drawn, timeToFailure: 5m }
    - *late
`;
    const [cut] = CHANGES;
    if (cut?.kind !== "fail") throw new Error("the first is a failure");
    const after = changedScenario(text, [{ ...cut, skipsLaterFailures: true }]);
    const names = read(after).spec.failures?.map((failure) => (failure as { name: string }).name);
    expect(names).toEqual(["early", "both", "drawn", "manual-1"]);
    expect(after).toContain("# stays");
  });

  it("gives each failure a unique name, also when it is changed a second time", () => {
    const [cut] = CHANGES;
    if (cut === undefined) throw new Error("there is a change");
    const twice = changedScenario(changedScenario("spec: {}\n", [cut]), [cut]);
    const names = read(twice).spec.failures?.map((failure) => (failure as { name: string }).name);
    expect(names).toEqual(["manual-1", "manual-2"]);
  });

  it("restores a failure by setting its time to repair", () => {
    const text = "spec:\n  failures:\n    - { name: a, at: 1m }\n    - { name: b, at: 2m, for: 1h }\n";
    const restore = { kind: "restore", target: "", field: "for", forSeconds: 30, atSeconds: 150 } as const;
    expect(read(changedScenario(text, [{ ...restore, entry: 1 }])).spec.failures).toEqual([
      { name: "a", at: "1m" },
      { name: "b", at: "2m", for: "30s" },
    ]);
  });

  it("repeats any edit of a text, and keeps its line endings", async () => {
    const lines = fc.array(fc.constantFrom("", "a", "b", " c"), { minLength: 2, maxLength: 6 });
    await fc.assert(
      fc.property(lines, lines, fc.constantFrom("\n", "\r\n"), (before, after, end) => {
        const edit = editOf("scenario.yaml", before.join(end), after.join("\n"));
        expect(changedScenario(before.join(end), edit === undefined ? [] : [edit])).toBe(after.join(end));
      }),
      { seed: 1 },
    );
  });
});
