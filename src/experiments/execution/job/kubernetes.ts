/** The Kubernetes objects of a job: ConfigMaps with the input files, a claim for the results and an Indexed Job. */
import { basename, posix } from "node:path";
import { VERSION } from "../../../base/version.ts";
import { writeYaml } from "../../../kube/read/yaml.ts";
import type { Experiment } from "../kind.ts";
import type { ClusterJobOptions } from "./options.ts";
import { packInputs, pieceName, unpackCommand } from "./packed-inputs.ts";
import type { Texts } from "./read-parts.ts";
import { jobName, taskScript } from "./task-script.ts";

/** The exit codes for invalid input (2) and for an error in a run (3). Retrying does not help after either. */
const PERMANENT_EXIT_CODES = [2, 3];
const [PACKED_FOLDER, INPUT_FOLDER, RESULTS_FOLDER] = ["/packed", "/study", "/results"];
const RESULTS_VOLUME = "results";
/** The user and group of the Dockerfile. Naming them lets the pods also start from an image whose default is root. */
const USER_ID = 1000;

/** Together, these meet the `restricted` level of the Pod Security Standards (k8s.io/pod-security-admission/policy). */
const POD_SECURITY = {
  runAsNonRoot: true,
  runAsUser: USER_ID,
  runAsGroup: USER_ID,
  // A new volume usually belongs to root.
  fsGroup: USER_ID,
  // Otherwise every pod that starts would change the owner of all files, while other pods write to them.
  fsGroupChangePolicy: "OnRootMismatch",
  seccompProfile: { type: "RuntimeDefault" },
};
const CONTAINER_SECURITY = {
  allowPrivilegeEscalation: false,
  capabilities: { drop: ["ALL"] },
  readOnlyRootFilesystem: true,
};
const TEMPORARY: Mount = { name: "tmp", mountPath: "/tmp", source: { emptyDir: {} } };

interface Mount {
  readonly name: string;
  readonly mountPath: string;
  readonly readOnly?: true;
  /** The source of the volume, as a pod's `volumes` lists it. A second mount of a volume has none. */
  readonly source?: object;
}

/** How the input files reach the pods. */
interface Inputs {
  readonly objects: readonly object[];
  readonly mounts: readonly Mount[];
  readonly commands: readonly string[];
  readonly entryFiles: readonly string[];
}

/** `texts` take the place of the input files in the ConfigMaps. */
export function kubernetesJob(experiment: Experiment, options: ClusterJobOptions, texts: Texts): string {
  const name = jobName(experiment);
  const { claim = `${name}-results`, filesClaim } = options;
  const inputs =
    filesClaim === undefined ? inConfigMaps(name, experiment, texts) : onClaim(filesClaim, claim, experiment);
  const resultsFolder = `${RESULTS_FOLDER}/${name}`;
  const script = [
    // An image may also have the package installed in its working directory.
    'PATH="$PWD/node_modules/.bin:$PATH"',
    // By default, Kubernetes does not apply fsGroup to a ReadWriteMany volume (fsGroupPolicy of the CSIDriver).
    `if ! mkdir -p ${resultsFolder} || [ ! -w ${resultsFolder} ]; then`,
    `  echo "user $(id -u) cannot write to the claim ${claim}; change its permissions, or runAsUser in this Job" >&2`,
    "  exit 2",
    "fi",
    ...inputs.commands,
    ...taskScript(experiment, options, {
      program: "seatrial",
      part: "$((JOB_COMPLETION_INDEX + 1))",
      files: inputs.entryFiles.map((file) => posix.join(INPUT_FOLDER, file)),
      resultsFolder,
    }),
  ];
  const results = {
    name: RESULTS_VOLUME,
    mountPath: RESULTS_FOLDER,
    source: { persistentVolumeClaim: { claimName: claim } },
  };
  const objects = [
    ...inputs.objects,
    ...(options.claim === undefined ? [volumeClaim(claim, options)] : []),
    indexedJob(name, script.join("\n"), [...inputs.mounts, results, TEMPORARY], options),
  ];
  const head = [
    `# The image must contain Seatrial ${VERSION}; build it with Seatrial's Dockerfile.`,
    ...(filesClaim === undefined
      ? ["# The ConfigMaps hold only what the simulation reads of the input files."]
      : []),
    `# The claim ${claim} needs storage that supports ReadWriteMany, and that user ${USER_ID} can write to.`,
    `# The last task merges the shards into the claim's folder ${name}, and prints the summary:`,
    `#   kubectl logs --selector job-name=${name} --tail=-1`,
  ].join("\n");
  return [head, ...objects.map((object) => writeYaml(object).trimEnd())].join("\n---\n");
}

function inConfigMaps(job: string, { source }: Experiment, texts: Texts): Inputs {
  const { entryFiles, pieces } = packInputs(source, texts);
  const objects = pieces.map((bytes, index) => ({
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: { name: `${job}-inputs-${index}` },
    binaryData: { [pieceName(index)]: bytes.toString("base64") },
  }));
  const sources = objects.map(({ metadata }) => ({ configMap: { name: metadata.name } }));
  return {
    objects,
    mounts: [
      { name: "packed", mountPath: PACKED_FOLDER, readOnly: true, source: { projected: { sources } } },
      { name: "study", mountPath: INPUT_FOLDER, source: { emptyDir: {} } },
    ],
    commands: [unpackCommand(PACKED_FOLDER, INPUT_FOLDER)],
    entryFiles,
  };
}

function onClaim(claimName: string, resultsClaim: string, { source }: Experiment): Inputs {
  const volume =
    claimName === resultsClaim
      ? // A pod with two volumes for one claim stays in ContainerCreating (https://github.com/kubernetes/kubernetes/issues/127004).
        { name: RESULTS_VOLUME }
      : // Without readOnly here, fsGroup would change the group and the permissions of the user's files.
        { name: "study", source: { persistentVolumeClaim: { claimName, readOnly: true } } };
  return {
    objects: [],
    mounts: [{ ...volume, mountPath: INPUT_FOLDER, readOnly: true }],
    commands: [],
    entryFiles: source.entryFiles.map((file) => basename(file)),
  };
}

function volumeClaim(name: string, { storageClass }: ClusterJobOptions): object {
  return {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name },
    spec: {
      accessModes: ["ReadWriteMany"],
      ...(storageClass !== undefined && { storageClassName: storageClass }),
      resources: { requests: { storage: "10Gi" } },
    },
  };
}

function indexedJob(
  name: string,
  script: string,
  mounts: readonly Mount[],
  options: ClusterJobOptions,
): object {
  const { parts, cpus, memory, image = `seatrial:${VERSION}` } = options;
  const resources = { cpu: String(cpus), memory };
  const container = {
    name: "seatrial",
    image,
    command: ["/bin/sh", "-c", withoutExpansion(script)],
    env: [{ name: "HOME", value: TEMPORARY.mountPath }],
    securityContext: CONTAINER_SECURITY,
    resources: { requests: resources, limits: resources },
    volumeMounts: mounts.map(({ source: _, ...mount }) => mount),
  };
  const rules = [
    // A preempted or evicted pod does not count against the limit of retries.
    { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
    {
      action: "FailIndex",
      onExitCodes: { containerName: "seatrial", operator: "In", values: PERMANENT_EXIT_CODES },
    },
  ];
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name },
    spec: {
      completionMode: "Indexed",
      completions: parts,
      parallelism: parts,
      backoffLimitPerIndex: 10,
      podFailurePolicy: { rules },
      template: {
        spec: {
          restartPolicy: "Never",
          automountServiceAccountToken: false,
          securityContext: POD_SECURITY,
          containers: [container],
          volumes: mounts.flatMap((mount) => (mount.source ? { name: mount.name, ...mount.source } : [])),
        },
      },
    },
  };
}

/** In a command, the kubelet expands `$(VARIABLE)` and replaces `$$` with `$`. A file name may contain either. */
function withoutExpansion(script: string): string {
  return script.replace(/\$+(?=\(\w+\))|\${2,}/g, (dollars) => dollars.repeat(2));
}
