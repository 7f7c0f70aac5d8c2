/** Runs the built command line in a temporary folder, as a user would. */
import { execFile, spawn } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { main } from "../../../src/app/cli/program.ts";
import type { Terminal } from "../../../src/app/cli/terminal.ts";
import { RECORD_FILE } from "../../../src/experiments/results/file-record.ts";
import { type Line, plainText } from "../../../src/report/terminal/styles.ts";
import { WORKER_COMMANDS } from "../../worker-commands.ts";

export const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
export const MAIN = join(ROOT, "dist/cli/main.js");

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** A temporary folder in which a test writes files and runs commands. */
export class Workspace {
  readonly folder = mkdtempSync(join(tmpdir(), "seatrial-cli-"));

  constructor() {
    if (!existsSync(MAIN)) throw new Error(`${MAIN} is missing: npm run build`);
  }

  write(path: string, text: string | Uint8Array): string {
    const file = join(this.folder, path);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
    return path;
  }

  read(path: string): string {
    return readFileSync(join(this.folder, path), "utf8");
  }

  has(path: string): boolean {
    return existsSync(join(this.folder, path));
  }

  /** The sorted names of a folder's entries, without the hidden record of its results. */
  list(path = "."): string[] {
    return readdirSync(join(this.folder, path))
      .filter((name) => name !== RECORD_FILE)
      .sort();
  }

  /** Maps each file name in a folder to its contents. */
  texts(path: string): Record<string, string> {
    const names = readdirSync(join(this.folder, path)).sort();
    return Object.fromEntries(names.map((name) => [name, this.read(join(path, name))]));
  }

  /** Like `texts`, with the files of sub-folders, and with one character for each byte. */
  allTexts(path: string): Record<string, string> {
    const folder = join(this.folder, path);
    const files = readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
    return Object.fromEntries(files.map((file) => [relative(folder, file), readFileSync(file, "latin1")]));
  }

  /** Runs the command as a child process and waits for it to exit. */
  seatrial(...args: string[]): Promise<CommandResult> {
    return this.#run(process.execPath, [MAIN, ...withoutDefaultWorkers(args)]);
  }

  /**
   * Runs the command in this process, which is faster. Use it unless the test needs a real process. `--out` and
   * the names of the workspace's files become absolute paths.
   */
  inProcess(...args: string[]): Promise<CommandResult> {
    return this.watched(args);
  }

  /** Like `inProcess`, and calls `onErrorLine` as each line goes to standard error. */
  watched(args: readonly string[], onErrorLine?: (line: string) => void): Promise<CommandResult> {
    return runMain(
      args.map((arg, index) => (args[index - 1] === "--out" || this.has(arg) ? join(this.folder, arg) : arg)),
      {},
      onErrorLine,
    );
  }

  /** Like `inProcess`, but with the workspace as the working directory. No other command may run meanwhile. */
  inFolder(...args: string[]): Promise<CommandResult> {
    return this.observed(args, () => {});
  }

  /** Like `inFolder`, and calls `onStatus` whenever the command sets its status line. */
  observed(args: readonly string[], onStatus: (text: string) => void): Promise<CommandResult> {
    return runMainIn(this.folder, args, { status: onStatus });
  }

  /** Like `inFolder`, in a folder of the workspace. It also returns what `--json` and `--details` would have printed. */
  async withJson(
    args: readonly string[],
    folder = ".",
  ): Promise<CommandResult & { readonly json: unknown; readonly details: string }> {
    let json: unknown;
    let details = "";
    const onDetails = (lines: readonly Line[]) => {
      details = lines.map((line) => `${plainText(line)}\n`).join("");
    };
    const onJson = (text: string) => {
      json = JSON.parse(text);
    };
    const result = await runMainIn(join(this.folder, folder), args, { onJson, onDetails });
    return { ...result, json, details };
  }

  /**
   * Runs a command that Seatrial printed through a shell, in a folder of the workspace.
   */
  runPrinted(command: string, folder = "."): Promise<CommandResult> {
    return this.#run("sh", ["-c", `cd '${folder}' && ${command.trim()}`]);
  }

  /** Starts the command as a child process without waiting for it. */
  start(...args: string[]) {
    const child = spawn(process.execPath, [MAIN, ...args], { cwd: this.folder, env: withCommand() });
    let stdout = "";
    let stderr = "";
    child.stdout.on("data", (chunk) => {
      stdout += chunk;
    });
    child.stderr.on("data", (chunk) => {
      stderr += chunk;
    });
    const ended = new Promise<CommandResult>((resolve) => {
      child.on("close", (code) => resolve({ code: code ?? -1, stdout, stderr: withoutProgress(stderr) }));
    });
    return { child, ended };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }

  #run(program: string, args: readonly string[]): Promise<CommandResult> {
    return new Promise((resolve, reject) => {
      const options = { cwd: this.folder, env: withCommand(), maxBuffer: 64 * 1024 * 1024 };
      execFile(program, args, options, (error, stdout, stderr) => {
        const code = error === null ? 0 : error.code;
        if (typeof code === "number") resolve({ code, stdout, stderr: withoutProgress(stderr) });
        else reject(new Error(`${args.join(" ")} ended by ${error?.signal ?? code}:\n${stderr}`));
      });
    });
  }
}

/** Whether a log gets lines of progress, and the rows so far, depends on the speed of the machine. */
function withoutProgress(stderr: string): string {
  return stderr.replace(/^.*, [\dms ]+ elapsed\n|^So far, .*\n/gm, "");
}

/** Puts `seatrial` on the PATH, as `npm link` does. */
function withCommand(): NodeJS.ProcessEnv {
  return { ...process.env, PATH: [join(ROOT, "test/app/cli/bin"), process.env.PATH].join(delimiter) };
}

type Observers = Partial<Pick<Terminal, "status" | "onJson" | "onDetails">>;

async function runMainIn(
  folder: string,
  args: readonly string[],
  observers: Observers,
): Promise<CommandResult> {
  const before = process.cwd();
  process.chdir(folder);
  try {
    return await runMain(args, observers);
  } finally {
    process.chdir(before);
  }
}

async function runMain(
  args: readonly string[],
  observers: Observers = {},
  onErrorLine?: (line: string) => void,
): Promise<CommandResult> {
  const [stdout, stderr]: [string[], string[]] = [[], []];
  const terminal = {
    out: (text: string) => stdout.push(`${text}\n`),
    styled: (lines: readonly Line[]) => stdout.push(...lines.map((line) => `${plainText(line)}\n`)),
    err: (text: string) => {
      stderr.push(`${text}\n`);
      onErrorLine?.(text);
    },
    status: () => {},
    width: 80,
    quietMs: Infinity,
    ...observers,
  };
  const code = await main(withoutDefaultWorkers(args), terminal);
  return { code, stdout: stdout.join(""), stderr: stderr.join("") };
}

/** A `--workers` in `args` comes later, and therefore wins. */
function withoutDefaultWorkers(args: readonly string[]): string[] {
  return WORKER_COMMANDS.includes(args[0] ?? "") ? args.toSpliced(1, 0, "--workers=0") : [...args];
}

/**
 * A placement-only scenario with three nodes of 4 CPUs and the workload in pods.yaml. Tests depend on its
 * line numbers.
 */
export const PLACEMENT = `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata:
  name: placement
spec:
  seed: "cli"
  replications: 2
  horizon: 1m
  controlPlane: { mode: ideal }
  topology:
    sites:
      - name: here
        centres:
          - name: one
            nodePools:
              - { name: web, count: 3, allocatable: { cpu: "4", memory: 8Gi } }
  workload:
    manifests: [pods.yaml]
  objectives:
    - { metric: podsPendingAtEnd, atMost: 0 }
  plan: { pool: one/web, min: 1, max: 6 }
`;

/** The manifest of a Service for `deployment`. */
export const SERVICE = `apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ port: 80 }] }
`;

/** The manifest of a Deployment named web. */
export function deployment(replicas: number, cpu = "1"): string {
  return `apiVersion: apps/v1
kind: Deployment
metadata:
  name: web
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: web } }
  template:
    metadata: { labels: { app: web } }
    spec:
      containers:
        - name: main
          image: web:1
          resources: { requests: { cpu: "${cpu}", memory: 256Mi } }
`;
}

/** The files that `run` and `compare` write for `PLACEMENT`. */
export const RESULT_FILES = [
  "causes.csv",
  "comparison.csv",
  "conditions.csv",
  "diagnoses.csv",
  "failures.csv",
  "ledgers.csv",
  "manifest.json",
  "nodes.csv",
  "outages.csv",
  "pods.csv",
  "replications.csv",
  "report.html",
  "summary.csv",
  "timeseries.csv",
];
