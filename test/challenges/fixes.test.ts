/** Tests which change counts as the fix of a risk. No failure is simulated: a script says how each trial ends. */
import { describe, expect, it } from "vitest";
import type { Exposure } from "../../src/challenges/exposures.js";
import type { AimedFailure, FailureFamily } from "../../src/challenges/failure-families.js";
import { findFixes, suggestFixes } from "../../src/challenges/fixes.js";
import { type Proposed, proposalsFor } from "../../src/challenges/proposals.js";
import type { FamilySearch, Finding } from "../../src/challenges/search.js";
import type { TrialResult, Trials } from "../../src/challenges/trials.js";
import type { RecoveryRow } from "../../src/outages/types.js";
import { EditedFiles } from "../../src/remedies/improvements/files.js";
import { type Partly, partly, seconds } from "../hand-made.js";
import { app } from "../outages/company.js";
import { openedOf, specOf, ZONE } from "./support.js";

const [WEB, API] = ["deployment/default/web", "deployment/default/api"];
const data = [{ of: WEB, writes: "10/s", copies: [{ from: "a", to: "b", mode: "async", lag: "5s" }] }];
// Pinned pods need no samples, which keeps each repeated search cheap.
const placement = [WEB, API].map((of) => ({ of, nodes: ["a-w-0", "b-w-0"] }));
const { opened, version } = await openedOf(
  specOf([...app("web", 2), ...app("api", 2)], { data }, { placement }, { a: 1, b: 1 }),
  false,
);
const { model } = version.compiled;

const failure = partly<AimedFailure>({ own: { name: "a lost" } });
const family = partly<FailureFamily>({ failures: [], topologyKey: ZONE, cutOff: [], aimedAt: () => failure });
const RTO = { of: WEB, objective: { metric: "rto" } };
const RPO = { of: WEB, objective: { metric: "rpo" } };
const API_RTO = { ...RTO, of: API };

function resultsWith(...rows: Partly<RecoveryRow>[]): TrialResult["results"] {
  return partly({ model, runs: [], table: { failures: [{ failure: "a lost", rows }] } });
}

const HARMLESS = partly<TrialResult>({
  misses: [],
  pods: [{ pod: "web-0" }, { pod: "web-1" }],
  run: { warnings: [] },
  results: resultsWith(),
});

/** By default, both pods of web were in the lost zone of a new cluster. */
function finding(culprit: Partial<Exposure> = {}, fields: Partly<Finding> = {}): Finding {
  const culprits = [
    { of: WEB, kind: "pods" as const, amount: 2, workloads: [culprit.of ?? WEB], ...culprit },
  ];
  return partly({
    ...HARMLESS,
    family,
    failure,
    culprits,
    misses: [RTO],
    placement: { history: "new", clusters: [] },
    ...fields,
  });
}

interface Script {
  /** What each repeated search still finds. Further ones find nothing. */
  readonly again?: readonly Finding[][];
  readonly hasUntried?: boolean;
  /** The runs with the change: in a new cluster, and on the placement that has failed. */
  readonly inNewCluster?: Partly<TrialResult>;
  readonly onPlacement?: Partly<TrialResult>;
  /** The rows of the scenario's own run. */
  readonly before?: Partly<RecoveryRow>[];
}

const credited: Trials["credited"] = async ({ results }) => results;

async function proposed(one: Finding): Promise<Proposed[]> {
  const all = [];
  for await (const next of proposalsFor(WEB, [one], new EditedFiles(opened), { credited })) all.push(next);
  return all;
}

async function changesFor(findings: Finding[], { again = [], before = [], ...script }: Script = {}) {
  let searches = 0;
  const restarted = (): FamilySearch => {
    const all = again[searches++] ?? [];
    let offered: Finding[] = [];
    return partly({
      offer: (_, isWanted) => {
        offered = all.filter(({ culprits }) => culprits.some(isWanted));
      },
      next: () => offered.shift(),
      record: (candidate) => partly(candidate),
      untried: () => (script.hasUntried ? [{ of: WEB, failure: "a lost" }] : []),
    });
  };
  const trials = partly<Trials>({
    pool: { workers: 0 },
    original: version,
    atUs: seconds(5),
    baseline: async () => partly({ isOpen: true, results: [resultsWith(...before)] }),
    credited,
    run: async (_, wanted) =>
      wanted.map((one) =>
        partly({ ...HARMLESS, ...(one.placement ? script.onPlacement : script.inNewCluster) }),
      ),
  });
  const subjects = new Set(findings.flatMap(({ culprits }) => culprits.map(({ of }) => of)));
  const fixes = await findFixes([...subjects], findings, [partly({ family, restarted })], trials, opened);
  return fixes.get(WEB)?.changes;
}

const HONOR =
  "require an even spread over zones (in topologySpreadConstraints, set DoNotSchedule, matchLabelKeys and nodeTaintsPolicy: Honor)";
const STRICT =
  "require an even spread over zones (in topologySpreadConstraints, set DoNotSchedule and matchLabelKeys)";
const SYNC = expect.stringMatching(/sync/);
const LOST_WRITES = resultsWith({ store: WEB, rpo: { value: 5 }, lostWrites: { value: 50 } });

describe("without a search", () => {
  const suggested = async (one: Finding) => (await suggestFixes([WEB], [one], { credited }, opened)).get(WEB);
  const topology = { ...model.topology, nodes: [0, 1, 2].map((centre) => ({ centre })) };
  const inThreeZones = (fields: Partly<Finding> = {}): Finding =>
    finding({}, {
      results: { ...resultsWith(), model: { ...model, topology } },
      ...fields,
    } as Partly<Finding>);

  it("the first remedy is named with its edits, and marked as not simulated", async () => {
    const fix = await suggested(inThreeZones());
    expect(fix).toMatchObject({ changes: [HONOR], simulated: false });
    expect(fix?.edits).not.toEqual([]);
  });

  it("Honor is not named with two zones, or for a placement that an outage has left", async () => {
    for (const one of [finding(), inThreeZones({ placement: { history: "centreLoss" } })])
      expect((await suggested(one))?.changes).toEqual([STRICT]);
  });

  it("a switchover is named only if history has moved the roles", async () => {
    const moved = finding({ kind: "standby" }, { placement: { history: "upgrade" } });
    expect((await suggested(moved))?.changes).toEqual([expect.stringMatching(/^move the primary/)]);
    expect(await suggested(finding({ kind: "standby" }))).toBeUndefined();
  });
});

describe("a spread constraint", () => {
  const both = finding({}, { misses: [RTO, RPO] });

  it.each<[string, Script, string[] | undefined]>([
    ["honours taints if that removes every miss", {}, [HONOR]],
    ["ignores taints if a miss remains otherwise", { again: [[finding()]] }, [STRICT]],
    ["is no fix if a miss remains even then", { again: [[both], [finding()], [finding()]] }, undefined],
    ["is no fix while a suspect placement is untried", { hasUntried: true }, undefined],
    ["is no fix if a pod stays Pending", { inNewCluster: { pods: [{}] } }, undefined],
    ["is no fix if a new cluster misses an objective", { inNewCluster: { misses: [RTO] } }, undefined],
  ])("%s", async (_, script, changes) => {
    expect(await changesFor([both], script)).toEqual(changes);
  });

  it.each([
    ["new", [API_RTO], [HONOR]],
    ["new", [API_RTO, RPO], undefined],
    ["upgrade", [API_RTO], undefined],
  ] as const)("beside an unsolved risk with the history %s, and with the misses %j, gives %j", async (history, misses, changes) => {
    const unsolved = finding({ of: API, kind: "pending" }, { misses: [API_RTO], placement: { history } });
    expect(await changesFor([finding(), unsolved], { inNewCluster: { misses } })).toEqual(changes);
  });

  it("stays a part of the fix only if it removes some of the misses", async () => {
    const first = { ...both, results: LOST_WRITES };
    const rest = finding({ kind: "standby" }, { misses: [RPO], results: LOST_WRITES });
    expect(await changesFor([first], { again: [[first], [rest, rest]] })).toEqual([STRICT, SYNC]);
    expect(await changesFor([first], { again: [[first], [first]] })).toEqual([SYNC]);
  });

  it.each<[Partial<Exposure>, string[]]>([
    [{ kind: "pods", amount: 1 }, [HONOR, STRICT]],
    [{ kind: "primary", amount: 2 }, [HONOR, STRICT]],
    [{ kind: "primary", amount: 1 }, []],
    [{ kind: "crowded" }, []],
    [{ of: API }, []],
    [{ kind: "dependency", dependent: API }, [`${HONOR} for web`, `${STRICT} for web`]],
  ])("is proposed for %j as %j", async (culprit, summaries) => {
    const proposals = await proposed(finding(culprit));
    expect(proposals).toMatchObject(summaries.map((summary) => ({ summary, movesPods: true })));
  });

  it.each([
    ["members", [STRICT]],
    ["operator", [`${HONOR} for api`, `${STRICT} for api`]],
  ] as const)("is proposed for a store's %s as %j", async (kind, summaries) => {
    const applications = [
      { name: "other", members: [] },
      { name: WEB, members: [{ workload: WEB }, { workload: "arbiter" }], operators: [API] },
    ];
    const results = { ...resultsWith(), model: { ...model, applications } };
    const proposals = await proposed(finding({ kind }, { results }));
    expect(Array.from(proposals, ({ summary }) => summary)).toEqual(summaries);
  });
});

describe("a change that moves no pods", () => {
  const recovers = { of: WEB, rto: { course: "recovers" } } as const;
  const stops = { of: WEB, rto: { course: "untilRepair" } } as const;
  const endsWith = (...rows: Partly<RecoveryRow>[]): Script => ({
    inNewCluster: { results: resultsWith(...rows) },
  });

  it.each<[string, Script, boolean]>([
    ["is a fix if every Service recovers", endsWith(recovers, { of: API }), true],
    ["must help on the placement that has failed", { onPlacement: { misses: [RPO] } }, false],
    ["must not stop a Service for good", { ...endsWith(stops), before: [recovers] }, false],
    ["may leave a Service down that did not recover before", { ...endsWith(stops), before: [stops] }, true],
    [
      "must not stop a Service before the failure",
      { ...endsWith(stops, { of: API, wasDown: true }), before: [stops] },
      false,
    ],
  ])("%s", async (_, script, isFix) => {
    const lost = finding({ kind: "standby" }, { misses: [RPO], results: LOST_WRITES });
    expect(await changesFor([lost], script)).toEqual(isFix ? [SYNC] : undefined);
  });
});

describe("moving the primary back", () => {
  const afterUpgrade = { placement: { history: "upgrade", clusters: [] } } as const;
  const moved = finding({ kind: "standby" }, afterUpgrade);

  it.each<[string, Finding[], Script, boolean]>([
    ["is a fix if history has moved the roles", [moved], {}, true],
    ["must remove the miss", [moved], { onPlacement: { misses: [RPO] } }, false],
    ["does not help a new cluster", [finding({ kind: "standby" })], {}, false],
    [
      "does not help if a finding is about pods",
      [moved, finding({ kind: "pending" }, afterUpgrade)],
      {},
      false,
    ],
  ])("%s", async (_, findings, script, isFix) => {
    expect(await changesFor(findings, script)).toEqual(
      isFix ? [expect.stringMatching(/^move the primary/)] : undefined,
    );
  });
});
