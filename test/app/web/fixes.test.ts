/** What the page lists, offers and applies, for hand-made solutions. */
import { describe, expect, it } from "vitest";
import { changeOfFixes, openWorkOf } from "../../../src/app/web/fixes/applied.ts";
import { foundFixesOf } from "../../../src/app/web/fixes/found.ts";
import { toggled } from "../../../src/app/web/fixes/selection.ts";
import { present } from "../../../src/base/assert.ts";
import type { ApplicationModel } from "../../../src/cluster/applications/rules/model.ts";
import type {
  Improvement,
  Improvements,
  Solution,
  SolutionChange,
} from "../../../src/remedies/improvements/types.ts";
import { patchedFiles, textDiff } from "../../../src/remedies/patch/unified-diff.ts";
import { partly } from "../../hand-made.ts";

const PATCH = textDiff("web.yaml", "replicas: 1\n", "replicas: 2\n");
const EDIT = {
  file: "web.yaml",
  line: 1,
  object: "Deployment web",
  path: ["spec", "replicas"],
  from: 1,
  to: 2,
};
const REPLICAS: SolutionChange = {
  text: "web: replicas 1 -> 2",
  edits: [EDIT],
  costs: [],
  questions: [{ text: "Can it run twice?" }],
  manualSteps: [],
  price: 0,
  patch: PATCH,
};
const STANDBY: SolutionChange = {
  text: "By hand for db: a standby",
  edits: [EDIT],
  costs: [],
  questions: [],
  manualSteps: ["Copy\n--- the data."],
  price: 73,
  isWorkByHand: true,
};
const STORES = Object.entries({ db: 1, queue: 3 }).map(([name, replicas]) =>
  partly<ApplicationModel>({ members: [{ workload: `statefulset/default/${name}`, replicas }] }),
);
const SEARCH = { rejected: [], obstacles: [], helpful: [], unhelpful: [], stoppedBy: null };

function foundIn(improvements: Partial<Improvements>) {
  const answer = { improvements: { ...SEARCH, ...improvements } as Improvements };
  return present(
    foundFixesOf({ answer, fixPatch: PATCH, model: { applications: STORES } }),
    "there was a search",
  );
}

function found(changes: readonly SolutionChange[], fields: Partial<Solution> = {}) {
  const verdict = { label: "PASS", meetsObjectives: true, isConfirmed: true, reached: [], remaining: [] };
  const solution = { ...verdict, changes, price: 73, currency: "EUR", restatesLoad: false, byHand: [] };
  return foundIn({ solution: { ...solution, ...fields }, helpful: [partly<Improvement>({ worse: [] })] });
}

describe("the list of fixes", () => {
  it("has the price, the question and the diff of each change", () => {
    expect(found([REPLICAS, STANDBY])).toMatchObject({
      fixes: [
        {
          text: "web: replicas 1 → 2",
          questions: ["Can it run twice?"],
          diff: [{ path: "web.yaml", hunks: [["-replicas: 1", "+replicas: 2"]] }],
        },
        { text: "db: a standby", price: expect.stringContaining("€73"), isByHand: true, diff: [] },
      ],
      offered: [0],
      patch: PATCH,
    });
  });

  it("does not credit the other changes with a PASS that needs work by hand", () => {
    const { title, outcome } = found([REPLICAS, STANDBY], { patchAlone: { label: "FAIL", reached: [] } });
    expect([title, outcome]).toEqual([expect.stringContaining("by hand"), [expect.stringContaining("FAIL")]]);
  });

  const { patch: _, ...unwritten } = REPLICAS;
  const unsafe = { ...REPLICAS, questions: [{ text: "Can it run twice?", objection: "It is a scheduler." }] };
  it.each([
    ["failed its confirmation", found([REPLICAS], { isConfirmed: false })],
    ["the manifests speak against", found([unsafe])],
    ["no patch has", found([unwritten])],
  ])("offers no change that %s", (_title, { offered, patch }) => {
    expect([offered, patch]).toEqual([[], ""]);
  });

  it("names the step of a study only for what can be entered there", () => {
    const inScenario = (...path: (string | number)[]) => ({
      ...STANDBY,
      edits: [{ ...EDIT, object: null, path: ["spec", ...path] }],
    });
    const changes = [REPLICAS, STANDBY, inScenario("data", 0, "backup", "every"), inScenario("longhorn")];
    expect(found(changes).steps).toEqual([null, "services", "values", null]);
  });

  it("says why nothing was found", () => {
    expect(foundIn({ obstacles: ["no pool survives."] })).toMatchObject({
      fixes: [],
      patch: "",
      isUnsolved: true,
      notTried: [expect.stringContaining("pool")],
      singleStores: ["db"],
    });
  });
});

it("applies only the chosen changes, and keeps the work by hand apart from them", () => {
  const change = changeOfFixes(found([REPLICAS, STANDBY]), [0], PATCH, () => "See step 1.");
  expect(change.items).toEqual(["web: replicas 1 → 2. Can it run twice?"]);
  expect(openWorkOf(change)).toEqual([
    { text: "db: a standby.", steps: ["Copy --- the data.", "See step 1."] },
  ]);
  expect(patchedFiles(change.diff, new Map([["web.yaml", "replicas: 1\n"]]))).toEqual([
    { path: "web.yaml", text: "replicas: 2\n" },
  ]);
});

it("chooses a change together with those that it needs", () => {
  const fixes = [{ needs: [] }, { needs: [0] }, { needs: [] }];
  expect(toggled([0, 1, 2], 0, fixes)).toEqual([2]);
  expect(toggled([0, 1, 2], 1, fixes)).toEqual([0, 2]);
  expect(toggled([2], 1, fixes)).toEqual([0, 1, 2]);
});
