/** Describes an experiment as a batch job that runs its shards on many machines. */
import { readFileSync, statSync } from "node:fs";
import { basename, dirname, posix, relative, resolve } from "node:path";
import { quoted } from "../../base/shell-word.js";
import { parseQuantity, wholeValue } from "../../base/units/quantity.js";
import { VERSION } from "../../base/version.js";
import { writeYaml } from "../../kube/read/yaml.js";
import { BadInput } from "../input/bad-input.js";
import type { Experiment, ExperimentSource } from "./kind.js";
import { openExperiment } from "./open.js";

export interface ClusterJobOptions {
  /** The number of shards. */
  readonly parts: number;
  readonly on: "kubernetes" | "slurm";
  /** The cores and the memory of each shard. */
  readonly cpus: number;
  readonly memory: string;
  /** A Node.js container image. */
  readonly image: string;
  /** An existing volume claim for the results. By default the job creates one. */
  readonly claim?: string;
  /** A volume claim that holds the input files, for inputs that are too large for a ConfigMap. */
  readonly filesClaim?: string;
}

/**
 * The exit codes of `seatrial` for invalid input (2) and for an internal error (3). The Job does not retry a
 * shard that exits with one of them.
 */
const PERMANENT_EXIT_CODES = [2, 3];
const PACKAGE = `seatrial@${VERSION}`;

/**
 * Returns the text of a Kubernetes Indexed Job or of a Slurm array script. Each task of the job runs one
 * shard of the experiment with `--resume`. `names` are the experiment's files as the user gave them.
 */
export async function clusterJob(names: readonly string[], options: ClusterJobOptions): Promise<string> {
  if (parseQuantity(options.memory) === undefined) {
    throw new BadInput([`--memory: expected a quantity such as 4Gi, got "${options.memory}"`]);
  }
  const experiment = await openExperiment(names);
  return options.on === "slurm"
    ? slurmScript(names, experiment, options)
    : kubernetesJob(experiment, options);
}

/**
 * Returns the Slurm array script. It uses the file paths as the user gave them, because sbatch runs the
 * script in the folder from which it was submitted.
 */
function slurmScript(
  names: readonly string[],
  { head, source }: Experiment,
  { parts, cpus, memory }: ClusterJobOptions,
): string {
  const mebibytes = Math.ceil(wholeValue(parseQuantity(memory) ?? 0n) / 2 ** 20);
  return [
    "#!/bin/sh",
    `#SBATCH --job-name=${head.name}`,
    `#SBATCH --array=1-${parts}`,
    `#SBATCH --cpus-per-task=${cpus}`,
    `#SBATCH --mem=${mebibytes}M`,
    "#SBATCH --requeue",
    "#SBATCH --open-mode=append",
    `# When all tasks have finished, run: npx ${PACKAGE} merge results/${head.name}`,
    `exec npx --yes ${PACKAGE} ${source.command} ${names.map(quoted).join(" ")} --shard "$SLURM_ARRAY_TASK_ID/${parts}" --resume --workers ${cpus}`,
  ].join("\n");
}

/** The size limit of a ConfigMap. */
const CONFIG_MAP_BYTES_MAX = 1 << 20;
const [INPUT_FOLDER, RESULTS_FOLDER] = ["/study", "/results"];

function kubernetesJob({ head: { name }, source }: Experiment, options: ClusterJobOptions): string {
  const { parts, cpus, memory, image, claim = `${name}-results`, filesClaim } = options;
  const { entryFiles, files } = packFiles(source, filesClaim !== undefined);
  const mounted = entryFiles.map((file) => quoted(posix.join(INPUT_FOLDER, file))).join(" ");
  const command = [
    `part=$((JOB_COMPLETION_INDEX + 1))`,
    `exec npx --yes ${PACKAGE} ${source.command} ${mounted} --shard "$part/${parts}" --resume --workers ${cpus} --out "${RESULTS_FOLDER}/${name}/shard-$part-of-${parts}"`,
  ].join("\n");
  const resources = { cpu: String(cpus), memory };
  const metadata = { name };
  const configMap = {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata,
    binaryData: Object.fromEntries(files.map(({ key, bytes }) => [key, bytes.toString("base64")])),
  };
  const volumeClaim = {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: claim },
    spec: { accessModes: ["ReadWriteMany"], resources: { requests: { storage: "10Gi" } } },
  };
  const inputVolume =
    filesClaim === undefined
      ? { configMap: { name, items: files.map(({ key, path }) => ({ key, path })) } }
      : { persistentVolumeClaim: { claimName: filesClaim } };
  const job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: {
      completionMode: "Indexed",
      completions: parts,
      parallelism: parts,
      backoffLimitPerIndex: 10,
      podFailurePolicy: {
        // Retrying does not help after invalid input or an error in a policy.
        rules: [
          {
            action: "FailIndex",
            onExitCodes: {
              containerName: "seatrial",
              operator: "In",
              values: PERMANENT_EXIT_CODES,
            },
          },
        ],
      },
      template: {
        spec: {
          restartPolicy: "Never",
          containers: [
            {
              name: "seatrial",
              image,
              command: ["/bin/sh", "-c", command],
              env: [{ name: "HOME", value: "/tmp" }],
              resources: { requests: resources, limits: resources },
              volumeMounts: [
                { name: "study", mountPath: INPUT_FOLDER, readOnly: true },
                { name: "results", mountPath: RESULTS_FOLDER },
              ],
            },
          ],
          volumes: [
            { name: "study", ...inputVolume },
            { name: "results", persistentVolumeClaim: { claimName: claim } },
          ],
        },
      },
    },
  };
  const objects = [
    ...(filesClaim === undefined ? [configMap] : []),
    ...(options.claim === undefined ? [volumeClaim] : []),
    job,
  ];
  const head = `# When the Job has completed, run this in the folder where ${claim} is mounted: npx ${PACKAGE} merge ${name}`;
  return [head, ...objects.map((object) => writeYaml(object).trimEnd())].join("\n---\n");
}

interface PackedFile {
  readonly key: string;
  /** Relative to the folder that contains all the files. */
  readonly path: string;
  readonly bytes: Buffer;
}

/** Reads every file of the experiment for the ConfigMap, unless the files are on a volume claim. */
function packFiles(
  { entryFiles, files }: ExperimentSource,
  isOnClaim: boolean,
): { readonly entryFiles: readonly string[]; readonly files: readonly PackedFile[] } {
  if (isOnClaim) return { entryFiles: entryFiles.map((file) => basename(file)), files: [] };
  if (files.includes("-"))
    throw new BadInput(["expected files, got the standard input, which cannot be copied into the Job"]);
  const paths = [...new Set(files.map((path) => resolve(path)))].sort();
  let root = dirname(resolve(entryFiles[0] ?? "."));
  while (paths.some((path) => relative(root, path).startsWith(".."))) root = dirname(root);
  const fromRoot = (path: string): string => relative(root, path).replaceAll("\\", "/");
  const bytes = paths.reduce((sum, path) => sum + statSync(path).size, 0);
  if ((bytes * 4) / 3 > CONFIG_MAP_BYTES_MAX) {
    throw new BadInput([
      `the input files are ${(bytes / 2 ** 20).toFixed(1)} MiB, which is too large for a ConfigMap; copy their folder to a volume and pass its PersistentVolumeClaim with --files-claim`,
    ]);
  }
  const packed = paths.map((path, index) => ({
    key: `file-${index}`,
    path: fromRoot(path),
    bytes: readFileSync(path),
  }));
  return { entryFiles: entryFiles.map((file) => fromRoot(resolve(file))), files: packed };
}
