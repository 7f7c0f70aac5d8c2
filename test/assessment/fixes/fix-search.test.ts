/** Tests the search for fixes without a simulation. Each fix counts up a field, and a rule says what is then wrong. */
import { afterEach, describe, expect, it, vi } from "vitest";
import { CANDIDATES_MAX, flawsOf, searchFixes } from "../../../src/assessment/fixes/search.ts";
import type { FixTrialScope } from "../../../src/assessment/fixes/trials.ts";
import { RandomStreams, shuffled } from "../../../src/engine/random.ts";
import { ChangeSet, changeText } from "../../../src/remedies/fixes/change-set.ts";
import { EditedFiles } from "../../../src/remedies/fixes/files.ts";
import type { DiagnosedNeed, Fix, Proposal } from "../../../src/remedies/fixes/fix.ts";
import { FIXES } from "../../../src/remedies/fixes/table.ts";
import type { FixName } from "../../../src/remedies/list/remedy.ts";
import { partly } from "../../hand-made.ts";
import { openedOf, specOf } from "../challenge/support.ts";

const { opened } = await openedOf(specOf([]), false);
const NAMES = ["replicas", "spread", "members", "gracePeriod", "tolerations", "nodes"] as const;

const UNSAFE = { text: "Can it run twice?", objection: "It is a singleton." };

afterEach(() => vi.restoreAllMocks());

/** Says how often a change, such as `replicas web`, was made. */
type Count = (change: string) => number;
/** Its needs have the form of changes. */
type FakeFlaw = {
  readonly key: string;
  readonly size?: number;
  readonly resolution?: number;
  readonly needs: readonly string[];
  /** The only kind of trial that shows it. By default, all do. */
  readonly shownBy?: FixTrialScope["kind"];
  readonly isUncovered?: true;
  /** Such a flaw shows only in the runs of all failures. */
  readonly blocks?: true;
};
type Rule = (count: Count) => readonly (FakeFlaw | false)[];

function countIn(files: EditedFiles): Count {
  return (change) => Number(files.field(["kubelet", change]) ?? 0);
}

/** A copy from before the tests replace the fixes. */
const REAL_FIXES = { ...FIXES };

/** Nodes are an amount, of which it asks for three at a time. */
function fakeFix(name: FixName): Fix {
  const proposal: Proposal = ({ files, subject }) => {
    const count = countIn(files)(`${name} ${subject}`) + 1;
    if (subject === "frozen") return { obstacle: "It is frozen." };
    if (subject === "standby" && !countIn(files)("members sqlite")) return undefined;
    if (count > 1 && name !== "nodes") return undefined;
    const edits = files.set(["kubelet"], { [`${name} ${subject}`]: count });
    return {
      of: subject,
      summary: name === "nodes" ? `${count} nodes` : name,
      topic: name,
      edits,
      caveats: [],
      questions: subject === "singleton" && name === "replicas" ? [UNSAFE] : [],
      ...(subject === "sqlite" && name === "members" && { isWorkByHand: true }),
    };
  };
  return {
    rank: REAL_FIXES[name].rank,
    alternatives: [[proposal]],
    ...(name === "nodes" && { units: () => ["pool", "pool", "pool"] }),
  };
}

/** Each flaw has a failure of its own, with the same name. */
async function searchWith(
  rule: Rule,
  goal: "pass" | "gain" = "pass",
  trialsMax = Infinity,
  unsafeFixes = false,
) {
  for (const name of NAMES) vi.spyOn(FIXES, name, "get").mockReturnValue(fakeFix(name));
  const asked: FixTrialScope[] = [];
  const evaluate = async ({ files }: ChangeSet, scope: FixTrialScope) => {
    if (asked.push(scope) > trialsMax) return undefined;
    const flaws = rule(countIn(files))
      .filter((flaw) => flaw !== false)
      .filter(
        ({ key, shownBy = "ownRuns" }) =>
          (shownBy === "ownRuns" || shownBy === scope.kind) && (scope.failures?.includes(key) ?? true),
      )
      .map(({ key, size = 1, resolution, needs, isUncovered, blocks }) => {
        const wanted = needs
          .map((need) => need.split(" "))
          .map(([fix, subject]) => partly<DiagnosedNeed>({ fix, subject } as DiagnosedNeed));
        const origin = blocks ? { blocked: { kind: "drain", of: key } as const } : { failure: key };
        return { key, ...origin, size, ...(resolution && { resolution }), needs: () => wanted, isUncovered };
      });
    return {
      flaws: flaws.filter(({ isUncovered }) => !isUncovered),
      uncoveredHarms: flaws.filter(({ isUncovered }) => isUncovered),
    };
  };
  const original = new ChangeSet(new EditedFiles({ ...opened, options: { ...opened.options, unsafeFixes } }));
  const result = await searchFixes(original, evaluate, goal);
  const unsolved = flawsOf(result.chosen.at(-1)?.candidate ?? original, result.trials);
  const all = result.chosen.map(({ candidate }) => candidate.shown().map(changeText));
  return { ...result, all, changes: all[0] ?? [], left: unsolved.map(({ key }) => key), asked };
}

describe("work by hand", () => {
  it("is not chosen if a patch passes, although that comes later in the list", async () => {
    const { changes } = await searchWith((count) => [
      !count("members sqlite") &&
        !count("tolerations sqlite") && {
          key: "a",
          needs: count("spread sqlite")
            ? ["members sqlite"]
            : ["members sqlite", "spread sqlite", "tolerations sqlite"],
        },
    ]);
    expect(changes).toEqual(["sqlite: tolerations"]);
  });

  it("is listed after the patched changes, also those of its own object, and stays out of the patch", async () => {
    const { changes, left, chosen } = await searchWith((count) => [
      !count("members sqlite") && { key: "a", needs: ["tolerations sqlite", "members sqlite"] },
      !count("spread sqlite") && { key: "b", needs: ["spread sqlite"] },
    ]);
    expect([changes, left]).toEqual([["sqlite: spread", "By hand for sqlite: members"], []]);
    expect(chosen[0]?.candidate.withoutWorkByHand().files.field(["kubelet"])).toEqual({ "spread sqlite": 1 });
  });

  it("includes a change that applies only after it", async () => {
    const { changes, chosen } = await searchWith((count) => [
      !count("spread standby") && {
        key: "a",
        needs: [count("members sqlite") ? "spread standby" : "members sqlite"],
      },
    ]);
    expect(changes).toEqual(["By hand for sqlite: members", "By hand for standby: spread"]);
    expect(chosen[0]?.candidate.withoutWorkByHand().moves).toEqual([]);
  });

  it.each([
    ["replicas singleton", "singleton: replicas"],
    ["spread web", "By hand for sqlite: members"],
  ])("waits for the unsafe changes that the user allows, if %s would do", async (enough, expected) => {
    const rule: Rule = (count) => [
      !count("members sqlite") &&
        !count(enough) && { key: "a", needs: ["members sqlite", "replicas singleton"] },
    ];
    const { unsafe } = await searchWith(rule, "pass", Infinity, true);
    expect(unsafe?.candidate.shown().map(changeText)).toEqual([expected]);
  });

  it("is among the gains", async () => {
    const { all } = await searchWith(
      (count) => [!count("members sqlite") && { key: "a", size: 100, needs: ["members sqlite"] }],
      "gain",
    );
    expect(all).toEqual([["By hand for sqlite: members"]]);
  });
});

describe("the search for a PASS", () => {
  it("follows one cause to the next, and keeps only the units that are needed", async () => {
    const { changes, left, asked } = await searchWith((count) => [
      !count("replicas web") && { key: "a", needs: ["replicas web"] },
      count("replicas web") > 0 && count("nodes pool") < 4 && { key: "a", needs: ["nodes web"] },
    ]);
    expect([changes, left]).toEqual([["web: replicas", "pool: 4 nodes"], []]);
    expect(asked.filter(({ kind }) => kind === "assessment")).toEqual([{ kind: "assessment" }]);
  });

  it.each([
    [["nodes web", "tolerations web", "replicas web"], "web: replicas"],
    [["nodes web", "tolerations web"], "web: tolerations"],
  ])("of %j prefers %s", async (needs, expected) => {
    const { changes } = await searchWith((count) => [
      ![...needs, "nodes pool"].some(count) && { key: "a", needs },
    ]);
    expect(changes).toEqual([expected]);
  });

  it.each([
    [undefined, 97, []],
    [2, 98, ["web: replicas"]],
    [2, 99, []],
  ])("with the resolution %s, a size of %d instead of 100 keeps %j", async (resolution, size, expected) => {
    const { changes } = await searchWith((count) => [
      {
        key: "a",
        size: count("replicas web") ? size : 100,
        ...(resolution && { resolution }),
        needs: ["replicas web"],
      },
    ]);
    expect(changes).toEqual(expected);
  });

  it("tries settings before timers before nodes, and changes the workloads of related flaws too", async () => {
    const { trials } = await searchWith(() => [
      { key: "a", needs: ["nodes web", "tolerations web", "replicas web"] },
      { key: "b", needs: ["replicas api"] },
    ]);
    expect(trials.slice(1, 4).map(({ candidate }) => candidate.shown().map(changeText))).toEqual([
      ["web: replicas", "api: replicas"],
      ["web: tolerations"],
      ["pool: 3 nodes"],
    ]);
  });

  it.each([
    [2, ["w0: spread", "w1: spread"]],
    [3, ["pool: 1 nodes"]],
  ])("with %i workloads that lack nodes, changes %j", async (length, expected) => {
    const { changes } = await searchWith((count) =>
      Array.from({ length }, (_, index) => `w${index}`).map(
        (key) =>
          !count(`spread ${key}`) &&
          !count("nodes pool") && { key, needs: [`spread ${key}`, `nodes ${key}`] },
      ),
    );
    expect(changes).toEqual(expected);
  });

  it("tries the next remedy after one that shortens an outage, but lengthens another", async () => {
    const needs = ["spread db", "members db"];
    const { changes, left } = await searchWith((count) => [
      !count("members db") && { key: "a", size: count("spread db") ? 80 : 360, needs },
      { key: "b", size: count("spread db") ? 300 : 50, needs: [] },
    ]);
    expect([changes, left]).toEqual([["db: members"], ["b"]]);
  });

  it("takes back a change that breaks another failure", async () => {
    const { changes, left } = await searchWith((count) => [
      !count("spread db") && !count("members db") && { key: "a", needs: ["spread db", "members db"] },
      count("spread db") > 0 && { key: "b", needs: [] },
    ]);
    expect([changes, left]).toEqual([["db: members"], []]);
  });

  it.each([
    [["spread db", "members db"], "db: members"],
    [["spread db"], "db: spread"],
  ])("adds an outage under an uncovered failure only if none of %j avoids it", async (needs, expected) => {
    const { changes, left } = await searchWith((count) => [
      !needs.some(count) && { key: "a", needs },
      count("spread db") > 0 && { key: "b", needs: [], isUncovered: true },
      { key: "c", needs: [], isUncovered: true },
    ]);
    expect([changes, left]).toEqual([[expected], []]);
  });

  it.each(["otherSeeds", "assessment"] as const)(
    "goes on if only the scope %s shows a further flaw",
    async (shownBy) => {
      const { changes, left } = await searchWith((count) => [
        !count("replicas web") && { key: "a", needs: ["replicas web"] },
        !count("spread api") && { key: "a", needs: ["spread api"], shownBy },
      ]);
      expect([changes, left]).toEqual([["web: replicas", "api: spread"], []]);
    },
  );

  it("keeps the whole estimate of an amount that only the challenge needs", async () => {
    const { changes } = await searchWith((count) => [
      count("nodes pool") < 2 && { key: "a", needs: ["nodes web"], shownBy: "assessment" },
    ]);
    expect(changes).toEqual(["pool: 3 nodes"]);
  });

  it("drops the change for one risk if that for another removes both", async () => {
    const { changes } = await searchWith((count) => [
      !count("spread web") &&
        !count("members db") && { key: "a", needs: ["spread web"], shownBy: "assessment" },
      !count("members db") && { key: "b", needs: ["members db"], shownBy: "assessment" },
    ]);
    expect(changes).toEqual(["db: members"]);
  });

  it("gives the best partial result, and says what prevents the rest", async () => {
    const { changes, left, untried } = await searchWith((count) => [
      {
        key: "a",
        size: count("tolerations web") ? 80 : 360,
        needs: ["replicas frozen", "gracePeriod etcd", "tolerations web"],
      },
      !count("members db") && { key: "b", needs: ["members db"] },
    ]);
    expect([changes, left]).toEqual([["web: tolerations", "db: members"], ["a"]]);
    expect(untried[0]).toEqual({ obstacle: "It is frozen.", flawKey: "a" });
  });

  it("ends at its limit if every change brings another cause to light", async () => {
    const next = (count: Count, index = 0): number =>
      count(`replicas w${index}`) ? next(count, index + 1) : index;
    const { changes, stoppedBy, asked } = await searchWith((count) => [
      { key: "a", needs: [`replicas w${next(count)}`] },
    ]);
    expect([changes, stoppedBy]).toEqual([[], "limit"]);
    expect(asked.length).toBeLessThan(CANDIDATES_MAX + 3);
  });

  it("keeps a partial gain that it found before its limit", async () => {
    const next = (count: Count, index = 0): number =>
      count(`replicas w${index}`) ? next(count, index + 1) : index;
    const { changes, stoppedBy } = await searchWith((count) => [
      count("tolerations web")
        ? { key: "a", size: 80, needs: [`replicas w${next(count)}`] }
        : { key: "a", size: 360, needs: ["tolerations web"] },
    ]);
    expect([changes, stoppedBy]).toEqual([["web: tolerations"], "limit"]);
  });

  it("says that it was interrupted", async () => {
    const rule: Rule = (count) => [!count("replicas web") && { key: "a", needs: ["replicas web"] }];
    expect((await searchWith(rule, "pass", 3)).stoppedBy).toBe("interrupt");
  });

  it("agrees with a test of every single change, in random designs", async () => {
    for (let seed = 0; seed < 40; seed++) {
      const random = new RandomStreams(`${seed}`).stream("flaws");
      const changes = ["replicas", "spread", "tolerations"].flatMap((fix) =>
        ["x", "y"].map((subject) => `${fix} ${subject}`),
      );
      const flaws = ["a", "b", "c", "d"].map((key) => ({
        key,
        needs: shuffled(changes, random).slice(0, 1 + random.below(3)),
        shownBy: random.below(3) === 0 ? ("assessment" as const) : ("ownRuns" as const),
      }));
      const rule: Rule = (count) => flaws.filter(({ needs }) => !needs.some(count));
      const { chosen } = await searchWith(rule);
      const made = changes.filter(countIn(chosen[0]?.candidate.files ?? new EditedFiles(opened)));
      const flawsWithout = (dropped?: string) =>
        rule((change) => Number(change !== dropped && made.includes(change)));
      expect(flawsWithout(), `seed ${seed}`).toEqual([]);
      expect(
        made.filter((change) => flawsWithout(change).length === 0),
        `seed ${seed}`,
      ).toEqual([]);
    }
  });
});

describe("a change that the manifests speak against", () => {
  const unsafeOf = ({ unsafe }: Awaited<ReturnType<typeof searchWith>>) =>
    unsafe?.candidate.shown().map(changeText);

  it("is not tried if a dearer one is enough", async () => {
    const result = await searchWith((count) => [
      !count("replicas singleton") &&
        !count("nodes pool") && { key: "a", needs: ["replicas singleton", "nodes web"] },
    ]);
    expect([result.changes, unsafeOf(result)]).toEqual([["pool: 1 nodes"], undefined]);
    expect(result.trials.every(({ candidate }) => candidate.isPatchable())).toBe(true);
  });

  it("is kept out of the same change to other workloads, and gets a result of its own", async () => {
    const result = await searchWith((count) => [
      !count("replicas web") && { key: "a", needs: ["replicas web"] },
      !count("replicas singleton") && { key: "b", needs: ["replicas singleton"] },
    ]);
    expect([result.changes, result.left]).toEqual([["web: replicas"], ["b"]]);
    expect(unsafeOf(result)).toEqual(["web: replicas", "singleton: replicas"]);
  });

  it("replaces a safe change that only came near", async () => {
    const needs = ["replicas singleton", "tolerations singleton"];
    const result = await searchWith((count) => [
      !count("replicas singleton") && { key: "a", size: count("tolerations singleton") ? 90 : 360, needs },
    ]);
    expect([result.changes, unsafeOf(result)]).toEqual([["singleton: tolerations"], ["singleton: replicas"]]);
  });
});

describe("a change that blocks an operation", () => {
  const ruleWith =
    (alternatives: readonly string[], cures: readonly string[]): Rule =>
    (count) => [
      !count("spread web") &&
        !count("tolerations web") && { key: "a", needs: ["spread web", ...alternatives] },
      count("spread web") > 0 && count("nodes pool") < 2 && { key: "drain", blocks: true, needs: cures },
    ];

  it.each<[string, "pass" | "gain", Rule, string[][]]>([
    ["gives way to the next one", "pass", ruleWith(["tolerations web"], []), [["web: tolerations"]]],
    [
      "is kept with what lets the operation finish",
      "pass",
      ruleWith([], ["nodes web"]),
      [["web: spread", "pool: 2 nodes"]],
    ],
    ["is not the nearest either", "pass", ruleWith([], []), []],
    ["is not ranked", "gain", ruleWith(["tolerations web"], []), [["web: tolerations"]]],
  ])("%s", async (_, goal, rule, expected) => {
    expect((await searchWith(rule, goal)).all).toEqual(expected);
  });
});

describe("the search for gains", () => {
  it("finds each fix that helps alone, and those that help only together", async () => {
    const { all } = await searchWith((count) => {
      const delays = ["gracePeriod etcd", "tolerations web"].filter((change) => !count(change));
      return [
        { key: "a", size: delays.length > 0 ? 50 : 20, needs: delays },
        { key: "b", size: count("replicas api") ? 50 : 360, needs: ["spread api", "replicas api"] },
      ];
    }, "gain");
    expect(all).toEqual([["etcd: gracePeriod", "web: tolerations"], ["api: replicas"]]);
  });
});

describe("a fix that changes the question", () => {
  it.each([
    [[], { horizon: "1h" }, "horizon"],
    [["workload"], { calls: [{ from: "deployment/web", to: "db" }] }, "workload.calls"],
  ])("is a fault, also below %j", (path, members, field) => {
    const proposal: Proposal = ({ files }) => ({ summary: "", edits: files.set(path, members), caveats: [] });
    const candidate = new ChangeSet(new EditedFiles(opened));
    expect(() =>
      candidate.with(partly<DiagnosedNeed>({ fix: "spread", subject: "web" }), [proposal]),
    ).toThrow(`changes ${field}`);
  });
});
