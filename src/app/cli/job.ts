/** `seatrial job`: a study for many machines, as the workload manager that is there takes it. */
import { readFileSync, statSync } from "node:fs";
import { dirname, posix, relative, resolve } from "node:path";
import { type Command, Option } from "commander";
import { BadInput } from "../../analysis/input/bad-input.js";
import { type OpenedStudy, openStudyFile } from "../../analysis/input/open-study.js";
import { quoted } from "../../base/shell-word.js";
import { parseQuantity, wholeValue } from "../../base/units/quantity.js";
import { VERSION } from "../../base/version.js";
import { writeYaml } from "../../kube/read/yaml.js";
import { EXIT } from "./exit.js";
import { wholeNumber } from "./options.js";
import type { Run } from "./program.js";

const EXAMPLES = `
Examples:
  seatrial job study.yaml --parts 20 | kubectl apply -f -
  seatrial job study.yaml --parts 20 --on slurm > study.sh; sbatch study.sh
  seatrial merge results/NAME                             once all parts have ended`;

interface Options {
  readonly parts: number;
  readonly on: "kubernetes" | "slurm";
  readonly cpus: number;
  readonly memory: string;
  readonly image: string;
  readonly claim?: string;
  readonly filesClaim?: string;
}

export function addJobCommand(program: Command, run: Run): void {
  program
    .command("job")
    .summary("write the job that runs a study on many machines")
    .description(
      "Prints a Kubernetes Indexed Job (with the study's files) or a Slurm array script. Each part takes up its work again when it is killed.",
    )
    .argument("<file>", "a file of kind Study")
    .addOption(wholeNumber("--parts <n>", "how many machines share the study", 1).makeOptionMandatory())
    .addOption(
      new Option("--on <system>", "what runs it").choices(["kubernetes", "slurm"]).default("kubernetes"),
    )
    .addOption(wholeNumber("--cpus <n>", "cores of each part", 1).default(2))
    .option("--memory <quantity>", "memory of each part", "4Gi")
    .option("--image <image>", "a stock image of Node.js, for Kubernetes", "node:22-slim")
    .option("--claim <name>", "an existing volume claim for the results (default: a new one)")
    .option("--files-claim <name>", "a volume claim that has the study's folder, where its files are large")
    .addHelpText("after", EXAMPLES)
    .action((file: string, options: Options) =>
      run(async (terminal) => {
        if (parseQuantity(options.memory) === undefined) {
          throw new BadInput([`--memory: expected a quantity such as 4Gi, got "${options.memory}"`]);
        }
        const opened = await openStudyFile(file, {});
        terminal.out(
          options.on === "slurm" ? slurmScript(file, opened, options) : kubernetesJob(opened, options),
        );
        return EXIT.fine;
      }),
    );
}

const PACKAGE = `seatrial@${VERSION}`;

/** Run in the folder from which it was submitted, as sbatch does. */
function slurmScript(file: string, { plan }: OpenedStudy, { parts, cpus, memory }: Options): string {
  const mebibytes = Math.ceil(wholeValue(parseQuantity(memory) ?? 0n) / 2 ** 20);
  return [
    "#!/bin/sh",
    `#SBATCH --job-name=${plan.name}`,
    `#SBATCH --array=1-${parts}`,
    `#SBATCH --cpus-per-task=${cpus}`,
    `#SBATCH --mem=${mebibytes}M`,
    "#SBATCH --requeue",
    "#SBATCH --open-mode=append",
    `# Then: npx ${PACKAGE} merge results/${plan.name}`,
    `exec npx --yes ${PACKAGE} run ${quoted(file)} --shard "$SLURM_ARRAY_TASK_ID/${parts}" --resume --workers ${cpus}`,
  ].join("\n");
}

/** Kubernetes takes no larger ConfigMap. */
const CONFIG_MAP_BYTES_MAX = 1 << 20;
const [STUDY_FOLDER, RESULTS_FOLDER] = ["/study", "/results"];

function kubernetesJob(opened: OpenedStudy, options: Options): string {
  const { name } = opened.plan;
  const { parts, cpus, memory, image, claim = `${name}-results`, filesClaim } = options;
  const { study, files } = filesOf(opened, filesClaim !== undefined);
  const command = [
    `part=$((JOB_COMPLETION_INDEX + 1))`,
    `exec npx --yes ${PACKAGE} run ${quoted(posix.join(STUDY_FOLDER, study))} --shard "$part/${parts}" --resume --workers ${cpus} --out "${RESULTS_FOLDER}/${name}/shard-$part-of-${parts}"`,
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
  const studyVolume =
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
        // Bad input and errors of a policy come again.
        rules: [
          {
            action: "FailIndex",
            onExitCodes: {
              containerName: "seatrial",
              operator: "In",
              values: [EXIT.badInput, EXIT.internal],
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
                { name: "study", mountPath: STUDY_FOLDER, readOnly: true },
                { name: "results", mountPath: RESULTS_FOLDER },
              ],
            },
          ],
          volumes: [
            { name: "study", ...studyVolume },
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
  const head = `# Then, where ${claim} is mounted: npx ${PACKAGE} merge ${name}`;
  return [head, ...objects.map((object) => writeYaml(object).trimEnd())].join("\n---\n");
}

interface PackedFile {
  readonly key: string;
  /** Below the folder that holds all of them. */
  readonly path: string;
  readonly bytes: Buffer;
}

/** Everything that the study reads, below the folder that they have in common. */
function filesOf(
  { study, files, studyOf }: OpenedStudy,
  isOnClaim: boolean,
): { readonly study: string; readonly files: readonly PackedFile[] } {
  if (isOnClaim) return { study: posix.basename(study.file), files: [] };
  const code = studyOf(0).policies.flatMap(({ file }) => (file === undefined ? [] : [file]));
  const paths = [...new Set([...files.read, ...code].map((path) => resolve(path)))].sort();
  let root = dirname(resolve(study.file));
  while (paths.some((path) => relative(root, path).startsWith(".."))) root = dirname(root);
  const near = (path: string): string => relative(root, path).replaceAll("\\", "/");
  const bytes = paths.reduce((sum, path) => sum + statSync(path).size, 0);
  if ((bytes * 4) / 3 > CONFIG_MAP_BYTES_MAX) {
    throw new BadInput([
      `the study's files are ${(bytes / 2 ** 20).toFixed(1)} MiB, more than a ConfigMap holds: copy their folder to a volume and name its claim with --files-claim`,
    ]);
  }
  const packed = paths.map((path, index) => ({
    key: `file-${index}`,
    path: near(path),
    bytes: readFileSync(path),
  }));
  return { study: near(resolve(study.file)), files: packed };
}
