/**
 * Records the decisions of a real kube-scheduler on small random clusters. etcd, kube-apiserver,
 * kube-controller-manager and kube-scheduler must be on the PATH.
 *
 *   npm run record:scheduler -- FAMILY… [--cases 20] [--seed 1] [--out FOLDER]
 *
 * A FAMILY is a kind of test case from families.mjs, such as `preemption`. Its recording is written to
 * FOLDER/FAMILY.json.gz. `npm run conformance -- FOLDER` then compares the simulator with the recordings.
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { gzipSync } from "node:zlib";
import { ControlPlane } from "./control-plane.mjs";
import { FAMILIES } from "./families.mjs";
import { NAMESPACES } from "./pods.mjs";
import { Random } from "./random.mjs";
import { Recorder } from "./recorder.mjs";

const { values: options, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    cases: { type: "string", default: "20" },
    seed: { type: "string", default: "1" },
    out: { type: "string", default: "." },
  },
});
const unknown = names.filter((name) => !Object.hasOwn(FAMILIES, name));
if (names.length === 0 || unknown.length > 0) {
  console.error(
    `expected one or more of the families ${Object.keys(FAMILIES).join(", ")}, got ${names.join(" ")}`,
  );
  process.exit(2);
}

const programs = ["etcd", "kube-apiserver", "kube-controller-manager", "kube-scheduler"];
const versions = programs.map((program) => spawnSync(program, ["--version"], { encoding: "utf8" }));
const missing = programs.filter((_, i) => versions[i].error !== undefined);
if (missing.length > 0) {
  console.error(`not found on the PATH: ${missing.join(", ")}`);
  process.exit(2);
}
const version = versions.at(-1).stdout.trim().split(" ").at(-1);
const plane = await ControlPlane.start();
const stop = () => plane.stop().then(() => process.exit(1));
process.on("SIGINT", stop);
process.on("SIGTERM", stop);
try {
  await makeNamespaces();
  mkdirSync(options.out, { recursive: true });
  for (const name of names) await record(name, FAMILIES[name]);
} finally {
  await plane.stop();
}

async function makeNamespaces() {
  for (const { name, labels } of NAMESPACES) {
    const metadata = { name, labels };
    await plane.call("POST", "/api/v1/namespaces", { metadata }).catch((error) => {
      if (error.code !== 409) throw error;
    });
  }
}

/**
 * Records the test cases of one family. The file is rewritten after each case, so that an interrupted
 * recording is still valid.
 */
async function record(name, { configuration, make }) {
  const recorder = new Recorder(plane, await plane.schedule(configuration));
  const { items } = await plane.call("GET", "/api/v1/namespaces");
  const namespaces = items.map(({ metadata }) => {
    return { kind: "Namespace", metadata: { name: metadata.name, labels: metadata.labels } };
  });
  const file = join(options.out, `${name}.json.gz`);
  const cases = [];
  for (let i = 0; i < Number(options.cases); i++) {
    const seed = Number(options.seed) + i;
    cases.push({ seed, ...(await recorder.run(make(new Random(seed)))) });
    const recording = {
      kind: "SchedulerRecording",
      formatVersion: 1,
      kubernetesVersion: version,
      family: name,
      configuration,
      namespaces,
      cases,
    };
    writeFileSync(file, gzipSync(JSON.stringify(recording), { level: 9 }));
  }
  const decisions = cases.reduce((sum, { steps }) => sum + steps.length, 0);
  console.log(`${file}: ${cases.length} cases, ${decisions} steps`);
}
