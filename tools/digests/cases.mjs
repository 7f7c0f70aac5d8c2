/**
 * Defines the runs whose digests (hashes of the results) are stored in test/digests.json. There is one
 * shortened run for each policy of each shipped scenario, and for each variant of each shipped EtcdStudy.
 * Both `npm run digests` and test/digest-checks.ts use this definition.
 */
import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";

/**
 * Time simulated after the scenario's first planned event. It covers failure detection, the 300 s toleration
 * and a pod start.
 */
const AFTER_FIRST_US = 420 * 1_000_000;

/** How long an EtcdStudy is simulated. The shipped studies inject their failures before this time. */
const STUDY_HORIZON_US = 26 * 1_000_000;

/**
 * Returns the names of the shipped scenarios in byte order. `root` is the project's folder, with a trailing
 * slash.
 */
export function shippedScenarios(root) {
  return shippedOf(root, "Scenario");
}

/** Returns the names of the shipped EtcdStudy files in byte order. */
export function shippedStudies(root) {
  return shippedOf(root, "EtcdStudy");
}

function shippedOf(root, kind) {
  return readdirSync(`${root}scenarios`, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map((entry) => entry.name)
    .filter((name) => existsSync(`${root}scenarios/${name}/scenario.yaml`))
    .filter((name) => {
      const text = readFileSync(`${root}scenarios/${name}/scenario.yaml`, "utf8");
      return new RegExp(`^kind: ${kind}$`, "m").test(text);
    })
    .sort();
}

/**
 * Returns one row per policy, with the run's digest (a hash of its observable transitions) and a hash of all
 * its tables.
 */
export function digestRows(library, root, scenario) {
  const file = `${root}scenarios/${scenario}/scenario.yaml`;
  const whole = load(library, file, {});
  const horizonUs = shortHorizonUs(whole.model);
  const { model, policies } = load(library, file, { horizonUs });
  return policies.map((policy) => {
    const simulated = library.simulate(model, policy, 0, {});
    const run = withReleasedKinds(simulated, ["failures", "unfelt"], library.releasedFailureKind);
    // The rows of the jobs follow from those of their pods.
    const { digest, steps, etcdSteps: _etcdSteps, jobs: _jobs, isolation, ...others } = run;
    // If the scenario declares no isolation rules, the audit only checks rules found in the manifests and
    // does not affect the run. Its results are then left out of the hash.
    const tables = model.isolation === undefined ? others : { ...others, isolation };
    return {
      scenario,
      policy: policy.name,
      digest,
      steps,
      tables: hash(JSON.stringify(tables, withoutFacts)),
    };
  });
}

/**
 * A JSON replacer that omits `facts`. A condition's `facts` only repeat its `detail` in structured form for
 * the reports, and are not written to any result file.
 */
function withoutFacts(key, value) {
  return key === "facts" ? undefined : value;
}

/** Returns one row per variant of an EtcdStudy. */
export function studyDigestRows(library, root, name) {
  const file = `${root}scenarios/${name}/scenario.yaml`;
  const { study, problems } = library.loadEtcdStudy(file, library.fileSource(), {
    horizonUs: STUDY_HORIZON_US,
  });
  if (study === undefined) throw new Error(`${file}: ${JSON.stringify(problems.list(), null, 2)}`);
  return study.cells.map((cell, index) => {
    const simulated = library.runEtcdVariant(study, index, 0);
    const run = withReleasedKinds(simulated, ["occurrences"], library.releasedEventKind);
    // The history is in no table, and the digest already covers the changes that it lists.
    const { digest, steps, history: _history, ...tables } = run;
    return { scenario: name, policy: cell.name, digest, steps, tables: hash(JSON.stringify(tables)) };
  });
}

/** The hash covers the kinds in these tables as the result files have them. */
function withReleasedKinds(run, tables, releasedKind) {
  const released = tables
    .filter((table) => table in run)
    .map((table) => [table, run[table].map((row) => ({ ...row, kind: releasedKind(row.kind) }))]);
  return { ...run, ...Object.fromEntries(released) };
}

function load(library, file, overrides) {
  const { compiled, problems } = library.loadScenario(file, library.fileSource(), overrides);
  if (compiled === undefined) throw new Error(`${file}: ${JSON.stringify(problems.list(), null, 2)}`);
  return compiled;
}

/**
 * Returns the simulated duration for a scenario's digest. The run ends 420 s after the first planned failure
 * or rollout, or halfway through if there is none, but at least 420 s after the warm-up. It never exceeds the
 * scenario's own duration.
 */
export function shortHorizonUs(model) {
  const moments = [
    ...model.rollouts.map((rollout) => rollout.atUs),
    ...model.failures.flatMap(({ occurrence }) => (occurrence.kind === "at" ? occurrence.timesUs : [])),
  ];
  const wanted = moments.length > 0 ? Math.min(...moments) + AFTER_FIRST_US : Math.ceil(model.horizonUs / 2);
  return Math.min(model.horizonUs, Math.max(wanted, model.warmUpUs + AFTER_FIRST_US));
}

function hash(text) {
  return createHash("sha256").update(text).digest("hex").slice(0, 16);
}
