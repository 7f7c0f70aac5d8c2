/** Everything that decides a label is in `assessment`. The other folders ask it for a whole judgement, and cannot make one. */
import { expect, it } from "vitest";
import { parse, SOURCES, type SourceFile } from "./sources.ts";

/** The functions from which a judgement is put together. */
const BUILDING_BLOCKS = [
  "judge",
  "judgeOutcomes",
  "reasonsFor",
  "combined",
  "withReasons",
  "ranked",
  "outcomesOf",
];
/** These simulate the challenge. Outside the assessment, only `assess` and `challengeAlone` start it. */
const CHALLENGE = [
  "challengeScenario",
  "challengePlacements",
  "challengeWithDoubts",
  "challengeInAllStates",
  "FailureTrials",
];

/** A drill has measurements instead of runs, so it states its own outcome. */
const DRILL = "drill/objectives.ts: judgeOutcomes";

const OUTSIDE = SOURCES.filter(({ path }) => !path.startsWith("assessment/"));

it("only the assessment puts a judgement together", () => {
  expect(OUTSIDE.flatMap((file) => importsOf(file, "assessment/", BUILDING_BLOCKS))).toEqual([DRILL]);
});

it("only the assessment simulates a challenge", () => {
  expect(OUTSIDE.flatMap((file) => importsOf(file, "assessment/", CHALLENGE))).toEqual([]);
});

it("the planners neither run nor evaluate a scenario by themselves", () => {
  const planners = SOURCES.filter(({ path }) => path.startsWith("capacity/"));
  const names = ["runPlan", "runScenario", "runExperiment", "evaluateObjectives"];
  expect(planners).not.toEqual([]);
  expect(planners.flatMap((file) => importsOf(file, "experiments/", names))).toEqual([]);
});

it("every guarded name is one that the assessment exports", () => {
  const code = SOURCES.filter(({ path }) => path.startsWith("assessment/"))
    .map(({ text }) => text)
    .join("\n");
  const isExported = (name: string): boolean =>
    new RegExp(`^export (?:async )?(?:function|class) ${name}\\b`, "m").test(code);
  expect([...BUILDING_BLOCKS, ...CHALLENGE].filter((name) => !isExported(name))).toEqual([]);
});

it.each([
  ['import { fails, judge } from "../assessment/judgement/judge.ts";', 1],
  ['import {\n  judge as decide,\n} from "../assessment/judgement/judge.ts";', 1],
  ['const { judge } = await import("../assessment/judgement/judge.ts");', 1],
  ['import { judgePolicy } from "../assessment/judgement/judge-scenario.ts";', 0],
  ['import { judge } from "./judge.ts";', 0],
])("the search for imports in %j finds %d", (code, count) => {
  expect(importsOf(parse("capacity/x.ts", code), "assessment/", ["judge"])).toHaveLength(count);
});

/** Returns those of the `names` that the file imports from a path which contains `folder`. */
function importsOf({ path, text }: SourceFile, folder: string, names: readonly string[]): string[] {
  const imports = text.matchAll(/\{([^{}]*)\} (?:from |= await import\()"([^"]+)"/g);
  return [...imports]
    .filter(([, , source = ""]) => source.includes(folder))
    .flatMap(([, list = ""]) => list.split(",").map((entry) => entry.trim().split(" ")[0] ?? ""))
    .filter((name) => names.includes(name))
    .map((name) => `${path}: ${name}`);
}
