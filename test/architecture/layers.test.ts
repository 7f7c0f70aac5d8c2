/** Checks the rules of the architecture page against the import statements and the code of `src`. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import {
  localImports,
  parse,
  productFilesOf,
  ROOT,
  SOURCES,
  type SourceFile,
  valueImports,
} from "./sources.ts";

const RANDOM = ["engine/random.ts", "engine/variates.ts"];
const WORKLOAD_KINDS = "kube/rules/workload-kinds.ts";
const OBJECTS = [
  "base",
  "kube/api",
  "kube/devices",
  "kube/machines",
  "kube/providers",
  WORKLOAD_KINDS,
  "topology",
];

/** Components whose `rules` folder is pure: it knows neither the event queue nor the rest of the cluster. */
const RULES = [
  "applications",
  "autoscaling",
  "container-network",
  "discovery",
  "entry-points",
  "isolation",
  "load",
  "network",
  "traffic",
].map((component) => `cluster/${component}/rules`);
/** Code that runs only in a browser's main thread, and cannot affect a result. */
const PAGES = ["report/ui", "app/web/page"];
/** It decides whether a command starts, and cannot affect a result. */
const FOLDER_LOCK = "experiments/results/folder-lock.ts";
/** It runs the policies that are child processes. Its timers can fail a run, but cannot change a result. */
const PROGRAMS = "policies/programs";
const MODEL = ["base", "engine", "topology", "raft", "policies", "kube", "etcd", "cluster"];
/** The way from a run to a recommendation. Each folder may import only those before it, so they form no cycle. */
const ANALYSES = [
  "experiments",
  "outages",
  "remedies",
  "repository",
  "placement",
  "snapshot",
  "assessment",
  "capacity",
  "check",
  "drill",
];
/** The words for a diagnosis. */
const PHRASES = "report/phrases";
/** The diagnosis of a Pending pod is a sentence in the JSON of `explain` and `schedule`. */
const CONSTRAINTS = `${PHRASES}/constraints.ts`;
/** The released formats of these folders hold sentences, such as the message of a finding. */
const STORE_TEXT = ["capacity", "check"];
const LIBRARY = [...MODEL, "scenario", ...ANALYSES, "report", "app/experiments"];

/**
 * A file of `migration` is part of the layer that reads its format. It may import what that layer may, and no layer before
 * that one may import it.
 */
const MIGRATIONS: Readonly<Record<string, string>> = {
  "migration/reduced-copy.ts": "kube/read",
  "migration/policy.ts": "policies",
  "migration/scenario.ts": "scenario",
  "migration/etcd-study.ts": "scenario",
  "migration/results-folder.ts": "experiments",
  "migration/study-shard.ts": "assessment",
  "migration/baseline.ts": "check",
  "migration/drill-sheet.ts": "drill",
};

/** The layer that reads each list of the products, from the first to the last. */
const PRODUCT_LISTS: Readonly<Record<string, string>> = {
  "products/lists/description.ts": "base",
  "products/known-products.ts": "kube/read",
  "products/lists/profiles.ts": "scenario",
  "products/lists/balancer.ts": "scenario",
  "products/lists/signs.ts": "scenario",
  "products/lists/mesh.ts": "scenario",
  "products/lists/copies.ts": "scenario",
  "products/lists/storage.ts": "scenario",
  "products/lists/edits.ts": "remedies",
  "products/lists/advice.ts": "remedies",
  "products/lists/fixes.ts": "remedies",
};

/** A product's file is part of the first layer whose list imports it, directly or not. The rules are those of a migration. */
const ADOPTED = new Map(Object.entries(MIGRATIONS));
for (const [list, layer] of Object.entries(PRODUCT_LISTS)) {
  for (const path of productFilesOf(list)) ADOPTED.getOrInsert(path, layer);
}

/**
 * The folders and files that each layer may import besides its own. A file belongs to the layer with the longest
 * matching path, so a sub-folder can have stricter rules than its parent.
 */
const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  base: [],
  engine: ["base"],
  raft: ["base"],
  topology: ["base", "kube/api", "engine/variates.ts"],
  "kube/api": ["base"],
  "kube/devices": ["base", "kube/api", "kube/read/lazy-dependencies.ts"],
  "kube/machines": ["base", "kube/api", "kube/providers"],
  "kube/providers": ["base", "kube/api"],
  "kube/read": [...OBJECTS, "kube/rules/snapshot"],
  "kube/rules": [
    "base",
    "kube/api",
    "kube/providers",
    WORKLOAD_KINDS,
    "kube/read/problems.ts",
    "kube/read/kinds/resources.ts",
  ],
  [WORKLOAD_KINDS]: ["base", "kube/api", "kube/read/field.ts", "kube/read/kinds"],
  "kube/traces": [...OBJECTS, ...RANDOM, "kube/read"],
  policies: [...OBJECTS, ...RANDOM],
  etcd: ["base", "engine", "raft"],
  "etcd/standalone": ["base", "engine", "raft", "etcd"],
  cluster: MODEL,
  ...Object.fromEntries(RULES.map((folder) => [folder, [...OBJECTS, ...RULES, "policies/framework"]])),
  scenario: [
    ...OBJECTS,
    ...RANDOM,
    ...RULES,
    "kube",
    "policies",
    "cluster/model",
    "etcd/model.ts",
    "etcd/defaults.ts",
    "etcd/versions.ts",
    "etcd/standalone/model.ts",
    "etcd/standalone/released-kinds.ts",
    // The compiler asks each simplification for its evidence.
    "simplifications/lists",
  ],
  "scenario/init": [...MODEL, "scenario"],
  simplifications: [...MODEL, "scenario"],
  ...Object.fromEntries(
    ANALYSES.map((folder, index) => [
      folder,
      [
        ...MODEL,
        "scenario",
        "simplifications",
        ...ANALYSES.slice(0, index),
        ...(STORE_TEXT.includes(folder) ? [PHRASES] : []),
      ],
    ]),
  ),
  // Opening a scenario loads the renderer on demand, which closes no cycle when the modules load.
  experiments: [...MODEL, "scenario", "repository/scenario-sources.ts"],
  // The screening of losses places pods without time. These files import no analysis, so they close no cycle.
  outages: [
    ...MODEL,
    "scenario",
    "simplifications",
    "experiments",
    "placement/cluster.ts",
    "placement/small-losses.ts",
  ],
  // Placing pods and explaining why one is Pending need no simulation and no files. Only these sub-folders read a scenario.
  placement: [...OBJECTS, ...RANDOM, "kube", "policies"],
  snapshot: [...OBJECTS, ...RANDOM, "kube", "policies", "placement", "outages/diagnosis", CONSTRAINTS],
  ...Object.fromEntries(
    ["placement/pools", "placement/sampling"].map((folder) => [
      folder,
      [...MODEL, "scenario", "experiments", "outages", "placement"],
    ]),
  ),
  ...Object.fromEntries(
    ["snapshot/isolation", "snapshot/queries"].map((folder) => [
      folder,
      [...MODEL, "scenario", "experiments", "outages", "remedies", "placement", "snapshot", CONSTRAINTS],
    ]),
  ),
  // Some analyses import it, so it imports none of those, and no other part of `report`.
  [PHRASES]: [...OBJECTS, "outages", "remedies/list"],
  report: [...MODEL, "scenario", "simplifications", ...ANALYSES, PHRASES],
  "report/ui": [WORKLOAD_KINDS, "base", "report", "assessment/choice/layouts/layout-sketch.ts"],
  "app/experiments": [...MODEL, "scenario", ...ANALYSES, "report"],
  "app/web": LIBRARY,
  "app/cli": LIBRARY,
  library: LIBRARY,
  "index.ts": [...LIBRARY, "library"],
};

/** What a layer may import in addition if it uses only types, which cannot close a cycle when the modules load. */
const MAY_IMPORT_TYPES: Readonly<Record<string, readonly string[]>> = {
  [PHRASES]: ["assessment/judgement"],
  simplifications: ["outages", "remedies"],
};

/** The files and folders that may import each dependency and each module of Node.js. */
const IMPORTERS: Readonly<Record<string, readonly string[]>> = {
  seedrandom: ["engine/random.ts"],
  "d3-array": [
    "products",
    "outages/data-losses.ts",
    "report/summary/explanation.ts",
    "report/summary/facts/metrics.ts",
    "report/data/service-table.ts",
    "assessment/fixes/needs.ts",
    "assessment/challenge",
    "assessment/states",
    "assessment/survivors.ts",
    "placement/sampling",
    "placement/pools/closed-nodes.ts",
    "placement/pools/spare-slots.ts",
    "capacity/type-ratios.ts",
    "cluster/applications/commit.ts",
    "cluster/applications/partitions.ts",
    "cluster/applications/rules/partition-writes.ts",
    "cluster/applications/rules/replica-sets.ts",
    "scenario/applications/partitions.ts",
    "scenario/applications/settings/row.ts",
    "scenario/applications/settings/table.ts",
    "simplifications",
    "cluster/horizon/failure-turns.ts",
    "cluster/results/skew.ts",
    "assessment/choice/policies/planned-results.ts",
    "outages/loss-screening.ts",
    "outages/selected-machines.ts",
    "experiments/statistics/statistics.ts",
    "capacity/months",
    "report/plan",
    "report/data/plan-months.ts",
  ],
  "csv-stringify": ["experiments/results/csv.ts"],
  "csv-stringify/sync": ["experiments/results/csv.ts", "experiments/results/display-column.ts"],
  "node:events": ["experiments/runner/pool.ts"],
  "node:worker_threads": [
    "experiments/runner/pool.ts",
    "experiments/runner/idle-workers.ts",
    "experiments/runner/worker.ts",
    "app/cli/activity.ts",
    "kube/read/xlsx-thread.ts",
    "app/cli/start",
    PROGRAMS,
  ],
  "node:fs": [
    "app/cli",
    "experiments/import",
    "experiments/input",
    "experiments/results",
    "experiments/execution",
    "app/experiments",
    "experiments/runner/journal.ts",
    "experiments/runner/journal-folder.ts",
    "experiments/runner/records.ts",
    "repository/render/programs.ts",
    "repository/render/repository-files.ts",
    "repository/render/temporary-folder.ts",
    "repository/checkout.ts",
    "check/fixes/edited-files.ts",
    "base/package-files.ts",
    "base/version.ts",
    "kube/read/files.ts",
    "policies/load.ts",
  ],
  "node:path": [
    "app/web/experiment.ts",
    "app/cli",
    "capacity",
    "check/init",
    "check/input.ts",
    "experiments/import",
    "scenario/sources",
    "check/open-check.ts",
    "check/open-environments.ts",
    "repository",
    "experiments/input",
    "experiments/results",
    "experiments/execution",
    "app/experiments",
    "experiments/runner/journal.ts",
    "experiments/runner/journal-folder.ts",
    "kube/read/files.ts",
    "kube/read/texts.ts",
    "kube/read/unlisted-files.ts",
    "policies/load.ts",
    PROGRAMS,
    "report/terminal",
    "scenario/init",
    "scenario/paths.ts",
  ],
  "node:child_process": ["app/cli", PROGRAMS, "repository/render/programs.ts"],
  "node:url": ["policies/load.ts", "app/cli", "experiments/execution/job", "experiments/input"],
  "node:timers/promises": ["app/cli"],
  "node:os": [
    FOLDER_LOCK,
    "app/cli",
    "repository/render/programs.ts",
    "repository/render/temporary-folder.ts",
  ],
  "node:util": ["app/cli", "experiments/runner/worker-messages.ts"],
  "node:crypto": [
    "app/cli",
    "repository/render/helm.ts",
    "repository/render/random-calls.ts",
    "experiments/execution/job",
    "experiments/input",
    "experiments/results",
  ],
  "node:vm": ["app/cli/interrupt.ts", "app/cli/start/load-script.ts"],
  "node:v8": [
    "experiments/execution/size-limits.ts",
    "experiments/runner/records.ts",
    "app/cli/trial-cache.ts",
    "app/cli/v8-flags.ts",
  ],
  "node:zlib": [
    "app/cli/start/load-script.ts",
    "repository/render/archive.ts",
    "experiments/execution/job/packed-inputs.ts",
    "experiments/import/streams.ts",
    "experiments/results/rendered-runs.ts",
    "experiments/results/run-table.ts",
    "experiments/runner/records.ts",
  ],
  "node:stream": ["experiments/import/streams.ts"],
  "@marcbachmann/cel-js": [
    "kube/devices",
    "kube/read/lazy-dependencies.ts",
    "app/web/shims/lazy-dependencies.ts",
  ],
  "@exodus/bytes": [],
  "@exodus/bytes/encoding-browser.js": ["base/units/encoding-names.ts", "base/units/text.ts"],
  "@exodus/bytes/utf16.js": ["base/units/text.ts"],
  "get-east-asian-width": ["base/text-width.ts"],
  highs: ["capacity/search/solver.ts"],
  commander: ["app/cli"],
  diff: ["check/fixes/diff.ts", "remedies/patch/unified-diff.ts"],
  yaml: ["kube/read/yaml.ts", "kube/read/yaml-splice.ts", "kube/read/yaml-spans.ts"],
  zod: ["scenario", "migration/etcd-study.ts"],
  tar: [],
  "tar/core": ["experiments/import/tar.ts", "repository/render/archive.ts"],
  jiti: ["policies/load.ts"],
  // These are loaded with `require` on first use, and statically by the shim of the web page.
  "csv-parse": [],
  "csv-parse/sync": ["kube/read/lazy-dependencies.ts"],
  "csv-parse/browser/esm/sync": ["app/web/shims/lazy-dependencies.ts"],
  picomatch: ["kube/read/lazy-dependencies.ts", "app/web/shims/lazy-dependencies.ts"],
  fflate: ["kube/read/lazy-dependencies.ts", "app/web"],
  // The readers import only its types, and a worker thread loads it.
  hucre: [],
  "hucre/xlsx": [
    "kube/read/xlsx.ts",
    "kube/read/xlsx-cells.ts",
    "kube/read/xlsx-conditions.ts",
    "kube/read/xlsx-marks.ts",
    "kube/read/xlsx-sheets.ts",
    "app/web/table-readings.ts",
    "app/web/saved-bytes.ts",
  ],
  "node:module": ["kube/read/lazy-dependencies.ts", "app/cli/user-cache.ts", "app/cli/start/load-script.ts"],
  // Bundled into the web page, so they are not dependencies of the package.
  "@noble/hashes/sha2.js": ["app/web/shims/sha256.ts"],
  "@stdlib/math-base-special-exp": ["app/web/shims/math.ts"],
  "@stdlib/math-base-special-expm1": ["app/web/shims/math.ts"],
  "@stdlib/math-base-special-ln": ["app/web/shims/math.ts"],
  "@stdlib/math-base-special-log1p": ["app/web/shims/math.ts"],
  // Bundled into the pages, so it is not a dependency of the package.
  preact: PAGES,
  "preact/hooks": PAGES,
  "ipaddr.js": ["cluster/container-network/rules/addresses/range.ts", "kube/read/api-rules/network.ts"],
};

/** Names that would make a run depend on more than its model, policy and seed, each with the files that are exempt. */
const BANNED: readonly (readonly [name: RegExp, ...exempt: string[]])[] = [
  [/\bMath\.random\b/],
  [/\bDate\.now\b/],
  // Cron schedules, recorded events and saved workbooks use `Date` only as a UTC calendar for a given timestamp.
  [/\bnew Date\(/, "kube/read/cron-times.ts", "drill/evidence/read.ts", "app/web/saved-bytes.ts"],
  [/\bnew Date\(\)/],
  [/\bperformance\.now\b/, ...PAGES],
  [/\blocaleCompare\b/],
  [/\btoLocale[A-Z]\w*\(/],
  // The names of time zones only suggest a spelling.
  [/\bIntl\./, "kube/read/time-zones.ts"],
  [/\bTemporal\.Now\b/],
  // An arrival process is also called `process`; its fields are allowed.
  [
    /\bprocess\.(?!kind\b|ratePerSecond\b|intervalUs\b|atUs\b)/,
    "repository/render/programs.ts",
    "repository/render/temporary-folder.ts",
    FOLDER_LOCK,
    PROGRAMS,
  ],
  [/\brandomUUID\b/],
  [/\brandomBytes\b/],
  [/\bgetRandomValues\b/],
  [/\bsetTimeout\b/, ...PAGES, PROGRAMS],
  [/\bsetInterval\b/, FOLDER_LOCK],
  // The pool yields between two runs in the main thread, so that signals are handled.
  [/\bsetImmediate\b/, "experiments/runner/pool.ts"],
];

describe("the architecture", () => {
  it("assigns every source file to a layer", () => {
    expect(SOURCES.filter((file) => layerOf(file.path) === undefined).map((file) => file.path)).toEqual([]);
  });

  it("lets each layer import only what its rule allows", () => {
    expect(SOURCES.flatMap(forbiddenImports)).toEqual([]);
  });

  it("imports each dependency and each module of Node.js only in the listed files", () => {
    const manifest = JSON.parse(readFileSync(join(ROOT, "package.json"), "utf8")) as {
      dependencies: Record<string, string>;
    };
    expect(Object.keys(manifest.dependencies).filter((name) => !(name in IMPORTERS))).toEqual([]);
    const violations = SOURCES.flatMap((file) =>
      file.imports
        .filter((name) => !name.startsWith("."))
        .filter((name) => !IMPORTERS[name]?.some((importer) => isWithin(file.path, importer)))
        .map((name) => `${file.path} imports ${name}`),
    );
    expect(violations).toEqual([]);
  });

  it("uses no wall clock, environment, locale or unseeded randomness below the CLI", () => {
    const violations = SOURCES.filter((file) => !isWithin(file.path, "app/cli")).flatMap((file) =>
      BANNED.filter(
        ([name, ...exempt]) => name.test(file.code) && !exempt.some((path) => isWithin(file.path, path)),
      ).map(([name]) => `${file.path}: ${name.source}`),
    );
    expect(violations).toEqual([]);
  });

  it("keeps judgement out of report, which only words it", () => {
    expect(SOURCES.filter((file) => isWithin(file.path, "report")).flatMap(judgingIn)).toEqual([]);
  });

  it("has no `any` and no suppressed type error", () => {
    const anyTypes = [/:\s*any\b/, /\bas any\b/, /<any>/];
    const suppression = /@ts-(?:ignore|nocheck|expect-error)/;
    const violations = SOURCES.flatMap((file) => [
      ...anyTypes.filter((type) => type.test(file.code)).map((type) => `${file.path}: ${type.source}`),
      ...(suppression.test(file.text) ? [`${file.path}: ${suppression.source}`] : []),
    ]);
    expect(violations).toEqual([]);
  });
});

describe("the checks themselves", () => {
  it("find every form of import and ignore comments", () => {
    const sample = parse(
      "x/y.ts",
      'import a from "yaml";\nimport "../side.ts";\nexport { b } from "../z.ts";\n// Date.now\nDate.now();',
    );
    expect(sample.imports).toEqual(["yaml", "../side.ts", "../z.ts"]);
    expect(sample.code.match(/Date\.now/g)).toHaveLength(1);
  });

  it("reject every import of a later folder of the analyses, even of a type", () => {
    for (const [index, folder] of ANALYSES.entries()) {
      for (const later of ANALYSES.slice(index + 1)) {
        const file = parse(`${folder}/x.ts`, `import type { Y } from "../${later}/y.ts";`);
        expect(forbiddenImports(file), `${folder} imports ${later}`).toHaveLength(1);
      }
    }
  });

  it("give a migration the rules of the layer that reads its format", () => {
    expect(forbiddenImports(parse("check/x.ts", 'import "../migration/scenario.ts";'))).toEqual([]);
    expect(forbiddenImports(parse("scenario/x.ts", 'import "../migration/baseline.ts";'))).toHaveLength(1);
    expect(forbiddenImports(parse("migration/scenario.ts", 'import "../check/x.ts";'))).toHaveLength(1);
  });

  it("reject an import of report by check, and one of app by report", () => {
    expect(forbiddenImports(parse("check/x.ts", 'import "../report/causes.ts";'))).toHaveLength(1);
    expect(forbiddenImports(parse("report/x.ts", 'import "../app/experiments/open.ts";'))).toHaveLength(1);
  });

  it.each([
    ["report/phrases/x.ts", 'import { y } from "../causes.ts";', 1],
    ["report/phrases/x.ts", 'import { y } from "../../check/y.ts";', 1],
    ["report/phrases/x.ts", 'import { y } from "../../assessment/judgement/y.ts";', 1],
    ["report/phrases/x.ts", 'import type { Y } from "../../assessment/judgement/y.ts";', 0],
    ["remedies/x.ts", 'import { y } from "../report/phrases/y.ts";', 1],
    ["outages/x.ts", 'import { y } from "../report/phrases/y.ts";', 1],
  ])("keep the phrases apart from their importers: %s with `%s`", (path, code, count) => {
    expect(forbiddenImports(parse(path, code))).toHaveLength(count);
  });

  it.each([
    ['const status = isLate ? "warn" : other;', 1],
    ['return { status: "pass" };', 1],
    ["const best = choose(layouts, []);", 1],
    ["return judge(outcome, requirements);", 1],
    ['if (status === "warn") return statusOf(judgement);', 0],
  ])("count the judgements in `%s`", (code, count) => {
    expect(judgingIn(parse("report/x.ts", code))).toHaveLength(count);
  });

  it("reject a pure rule that imports its own component, and a parent that imports a higher sub-folder", () => {
    expect(forbiddenImports(parse("cluster/load/rules/x.ts", 'import "../load.ts";'))).toHaveLength(1);
    expect(forbiddenImports(parse("etcd/x.ts", 'import "./standalone/model.ts";'))).toHaveLength(1);
    expect(forbiddenImports(parse("cluster/load/x.ts", 'import "./rules/queue.ts";'))).toEqual([]);
  });
});

/** Code may compare a label, but not make one, weigh reasons or choose among candidates. */
function judgingIn({ path, text, code }: SourceFile): string[] {
  const labels = /(?<![=!]== |case |count\(|"fails" : )"(?:pass|warn|fail)"/g;
  const calls =
    /(?<![.\w])(?:judge|reasonsFor|withReasons|combined|evaluateObjectives|recoveryTable|choose|chooseByCriteria)\(/g;
  return [...(text.match(labels) ?? []), ...(code.match(calls) ?? [])].map((found) => `${path}: ${found}`);
}

function forbiddenImports(file: SourceFile): string[] {
  const layer = layerOf(file.path);
  const allowed = MAY_IMPORT[layer ?? ""] ?? [];
  const isAllowedType = (target: string): boolean =>
    (MAY_IMPORT_TYPES[layer ?? ""] ?? []).some((path) => isWithin(target, path)) &&
    !valueImports(file).includes(target);
  return localImports(file)
    .filter(
      (target) =>
        layerOf(target) !== layer && !allowed.some((path) => isWithin(ADOPTED.get(target) ?? target, path)),
    )
    .filter((target) => !isAllowedType(target))
    .map((target) => `${file.path} imports ${target}`);
}

function layerOf(path: string): string | undefined {
  if (ADOPTED.has(path)) return ADOPTED.get(path);
  return Object.keys(MAY_IMPORT)
    .filter((layer) => isWithin(path, layer))
    .sort((a, b) => b.length - a.length)[0];
}

function isWithin(path: string, fileOrFolder: string): boolean {
  return path === fileOrFolder || path.startsWith(`${fileOrFolder}/`);
}
