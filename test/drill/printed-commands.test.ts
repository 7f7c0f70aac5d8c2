/** A sheet prints only the commands that commands.slow.test.ts runs against the real programs. */
import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { FAILURE_KIND_NAMES } from "../../src/base/failures/failure-kinds.ts";
import type { FailureTarget } from "../../src/base/failures/targets.ts";
import { DATA_STEPS } from "../../src/cluster/applications/rules/model.ts";
import type { FailureModel } from "../../src/cluster/model/failures.ts";
import type { ActorStep, AwaitedState } from "../../src/cluster/model/manual-actions.ts";
import type { StageKind } from "../../src/drill/stages.ts";
import { type Sheet, sheetTable } from "../../src/report/drill/sheet.ts";
import { sheetHtml } from "../../src/report/drill/sheet-html.ts";
import { BUILT_IN_PROFILES } from "../../src/scenario/applications/registry.ts";
import { DB, type Partly, partly, WEB } from "../hand-made.ts";
import { NODES, sheet, sheetOfSteps } from "./hand-made-sheets.ts";
import { expecting, OUTAGE, stage } from "./hand-made-stages.ts";
import { commandsIn, TESTED_COMMANDS } from "./tested-commands.ts";

/** The types make each table complete, so a new kind cannot be left out. */
function keysOf<Key extends string>(table: Record<Key, 0>): Key[] {
  return Object.keys(table) as Key[];
}

// biome-ignore format: a list of names
const STEPS = keysOf<ActorStep["kind"]>({
  wait: 0, waitUntil: 0, shiftTrafficFrom: 0, restoreTrafficTo: 0, cordon: 0, uncordon: 0, drain: 0, upgrade: 0, outOfService: 0,
  inService: 0, deleteNode: 0, addNodes: 0, deletePods: 0, scale: 0, scaleUp: 0, rolloutUndo: 0, reconfigure: 0, addMember: 0,
  promote: 0, removeMember: 0, backup: 0, fenceEtcd: 0, forceNewCluster: 0, restore: 0, deleteKeys: 0, compact: 0, defragment: 0,
  disarm: 0, fence: 0, promoteReplica: 0, relaxReplication: 0, restoreReplication: 0, forceQuorum: 0, restoreData: 0,
  rebuildReplica: 0, switchover: 0, rolloutRestart: 0,
});
// biome-ignore format: a list of names
const STAGES = keysOf<Exclude<StageKind, "step" | "backup" | "failure">>({
  failover: 0, dnsRecord: 0, dnsCaches: 0, entryFailover: 0, eviction: 0, scheduling: 0, start: 0, ready: 0, detection: 0,
  nodesBack: 0, trigger: 0, decision: 0, repair: 0, drained: 0, writes: 0, recovery: 0, outage: 0, dataLoss: 0,
});
// biome-ignore format: a list of names
const STATES = keysOf<AwaitedState["kind"]>({ reachable: 0, serviceUp: 0, podsReady: 0, nodesReady: 0, finished: 0, etcdHasLeader: 0 });

const TARGETS: Partly<FailureTarget>[] = [
  NODES[0],
  { kind: "centre", centre: 0 },
  { kind: "link", from: 0, to: 1 },
  { kind: "link", from: 0, to: 1, losesCarrier: true },
  { kind: "etcdMember", member: 0 },
  { kind: "store", of: "external/rds" },
  { kind: "podsOf", workload: WEB, what: "containers" },
];

function failureSheets(): Sheet[] {
  return FAILURE_KIND_NAMES.flatMap((kind) =>
    TARGETS.map((target) => {
      const failure = partly<FailureModel>({
        kind,
        targets: [target],
        slow: { latency: 2, loss: 0.1 },
        clock: { rate: 2 },
        ...(kind === "dataDamage" && { damage: { unnoticedUs: 0 } }),
      });
      return sheet([], { exercise: { ...OUTAGE, failure } });
    }),
  );
}

function stepSheets(): Sheet[] {
  const size = { workload: "Deployment", namespace: "shop", name: "web", replicas: 4 };
  const fields = {
    ...size,
    sizes: [size],
    workloads: [{ kind: "Deployment", namespace: "shop", name: "web" }],
    of: DB,
    centres: [0],
    member: 0,
    members: [0],
    forUs: 1,
    amount: { bytes: 1 },
  };
  const steps = (kinds: readonly string[], more: object) =>
    kinds.map((kind) => ({ kind, ...fields, ...more }) as Partly<ActorStep>);
  return [
    ...STATES.map((kind) => sheetOfSteps(steps(STEPS, { nodes: NODES, state: { kind, namespace: "shop" } }))),
    sheetOfSteps(steps(STEPS, { nodes: "observed", state: { kind: "finished" }, force: true, claims: true })),
    ...BUILT_IN_PROFILES.flatMap(({ name, procedures = [] }) =>
      [{}, { acrossClusters: { primary: 1 } }].map((more) => {
        const table = Object.fromEntries(procedures.map(({ step }) => [step, {}]));
        return sheetOfSteps(steps(DATA_STEPS, {}), {
          applications: [{ name: DB, members: [], profile: name, procedures: table, ...more }],
        });
      }),
    ),
  ];
}

const PODS = { podCounts: new Map([[WEB, 1]]), affected: new Set(["pod/shop/tool"]) };
const POD_CHAIN = { ready: "start", start: "scheduling", scheduling: "eviction" } as Record<string, string>;
const SHEETS = [
  ...failureSheets(),
  ...stepSheets(),
  sheet([], {
    exercise: { ...OUTAGE, failure: partly<FailureModel>({ kind: "drain", targets: NODES }) },
    expectation: {
      ...expecting(
        STAGES.map((kind) =>
          stage(
            kind,
            /repair|detection/.test(kind) ? "" : WEB,
            10,
            POD_CHAIN[kind] ? { after: `${POD_CHAIN[kind]}/${WEB}` } : {},
          ),
        ),
      ),
      ...PODS,
    },
  }),
];
const TEXTS = [
  ...new Set(
    SHEETS.flatMap((one) => [
      ...[...sheetTable(one).rows].flat().map(String),
      ...sheetHtml(one, "", "")
        .replaceAll("<code></code>", "")
        .replaceAll(/<\/?code>/g, "`")
        .replaceAll(/&(?:#39|apos|#x27);/g, "'")
        .replaceAll(/&(?:#34|quot);/g, '"')
        .replaceAll(/&(?:#62|gt);/g, ">")
        .split("\n"),
    ]),
  ),
];

it("every command of every kind of failure, step and stage is in the tested list", () => {
  const printed = [...new Set(TEXTS.flatMap(commandsIn))];
  expect(printed.filter((text) => !TESTED_COMMANDS.some((pattern) => pattern.test(text)))).toEqual([]);
  expect(
    new Set(printed.map((text) => TESTED_COMMANDS.findIndex((pattern) => pattern.test(text)))).size,
  ).toBeGreaterThan(14);
});

it("no program is named outside such a command", () => {
  const programs = /\b(?:\w+ctl|etcdutl|pg_\w+|repmgr|nft|iptables|dig|kill|tc|ip|sudo)\b/;
  const prose = TEXTS.map((text) => text.replaceAll(/`[^`]*`|https:\S+/g, ""));
  expect(prose.filter((text) => programs.test(text))).toEqual([]);
});

it("only the table of commands can mark a text as a command", () => {
  const folder = "src/report/drill";
  const marking = readdirSync(folder).filter((file) => {
    const code = readFileSync(`${folder}/${file}`, "utf8").replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*/gm, "");
    return /\\`|^\s*(?:\w+: |return )?"[^"\n]*`[^"\n]*"/m.test(code);
  });
  expect(marking).toEqual(["commands.ts"]);
});

it("a step without a command has a link to its procedure, or needs none", () => {
  const { rows } = SHEETS[failureSheets().length] ?? { rows: [] };
  const plain = rows.filter(
    ({ id, how }) => id.startsWith("step") && !/`|https:\/\/|procedure of its vendor/.test(how),
  );
  expect(plain.map(({ row }) => STEPS[row - 2])).toEqual([
    "wait",
    "waitUntil",
    "shiftTrafficFrom",
    "restoreTrafficTo",
  ]);
});
