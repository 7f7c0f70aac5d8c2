/**
 * `npm run validate:slurm` follows docs/how-to/run-on-many-machines.md on a real Slurm. It submits the script of
 * `seatrial job` unchanged, cancels one shard while it runs, and submits that shard again. The merged files must be
 * those of a local run, byte for byte. It fails if Slurm is not installed.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { SlurmCluster } from "./cluster.ts";
import { HELD_SHARD, HOLD_FILE, PAUSED_FILE, RESULTS_FOLDER, SHARD_COUNT, STUDY_FILES } from "./study.ts";

const COMMAND = resolve("dist/cli/main.js");

const interruption = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => interruption.abort());
const folder = mkdtempSync(join(tmpdir(), "seatrial-slurm-"));
chmodSync(folder, 0o711);
const path = (...names: string[]): string => join(folder, ...names);
const slurm = new SlurmCluster(folder, interruption.signal);
try {
  await slurm.start();
  await submitAndKillShard();
  await resubmitShard();
  const fileCount = compareWithLocalRun();
  const version = await slurm.run("sinfo", "--version");
  console.log(
    `${version}: after a killed and resubmitted shard, all ${fileCount} files equal those of a local run`,
  );
} catch (error) {
  process.exitCode = 1;
  for (const log of readdirSync(folder).filter((name) => name.endsWith(".out")))
    console.error(`${log}:\n${readFileSync(path(log), "utf8")}`);
  console.error(`validate:slurm: ${error instanceof Error ? error.message : error}`);
} finally {
  await slurm.stop().finally(() => rmSync(folder, { recursive: true, force: true }));
}

async function submitAndKillShard(): Promise<void> {
  for (const [name, text] of Object.entries(STUDY_FILES)) writeFileSync(path(name), text);
  writeFileSync(
    path("study.sh"),
    seatrial(0, "job", "study.yaml", `--parts=${SHARD_COUNT}`, "--on=slurm").stdout,
  );
  writeFileSync(path(HOLD_FILE), "");
  const job = await slurm.run("sbatch", "--parsable", "study.sh");
  await slurm.until("a shard pauses", async () => existsSync(path(PAUSED_FILE)) || !(await slurm.hasJobs()));
  assert.ok(existsSync(path(PAUSED_FILE)), "the job ended before its shard could be killed");
  await slurm.run("scancel", `${job}_${HELD_SHARD}`);
  assert.deepEqual(await finalStates(job), ["COMPLETED", "CANCELLED", "COMPLETED"]);
  assert.ok(!existsSync(path(RESULTS_FOLDER, "manifest.json")), "the job merged without the killed shard");
  const { stderr } = seatrial(2, "merge", RESULTS_FOLDER);
  assert.match(stderr, new RegExp(`^\\S+: shard ${HELD_SHARD} of ${SHARD_COUNT} has not finished;.*\\n$`));
}

async function resubmitShard(): Promise<void> {
  rmSync(path(HOLD_FILE));
  const job = await slurm.run("sbatch", "--parsable", `--array=${HELD_SHARD}`, "study.sh");
  assert.deepEqual(await finalStates(job), ["COMPLETED"]);
}

/** Waits for the tasks of an array job, and returns their states in the order of their numbers. */
async function finalStates(job: string): Promise<string[]> {
  await slurm.until("the job has ended", async () => !(await slurm.hasJobs()));
  const tasks = await slurm.run("squeue", "--noheader", "--array", "--states=all", "--format=%i %T");
  const own = tasks.split("\n").filter((line) => line.startsWith(`${job}_`));
  return own.sort().map((line) => line.replace(/^\S+ /, ""));
}

/** Returns the number of files. */
function compareWithLocalRun(): number {
  seatrial(0, "run", "study.yaml", "--out=local");
  const names = readdirSync(path("local")).sort();
  const merged = readdirSync(path(RESULTS_FOLDER)).filter((name) => !/^(shard|\.merger)-/.test(name));
  assert.deepEqual(merged.sort(), names);
  const differing = names.filter(
    (name) => !readFileSync(path("local", name)).equals(readFileSync(path(RESULTS_FOLDER, name))),
  );
  assert.ok(differing.length === 0, `these files differ from a local run: ${differing.join(", ")}`);
  return names.length;
}

function seatrial(expectedCode: number, ...args: string[]): { stdout: string; stderr: string } {
  const { status, stdout, stderr } = spawnSync(process.execPath, [COMMAND, ...args], {
    cwd: folder,
    encoding: "utf8",
  });
  assert.equal(status, expectedCode, `seatrial ${args.join(" ")} exited with ${status}:\n${stdout}${stderr}`);
  return { stdout, stderr };
}
