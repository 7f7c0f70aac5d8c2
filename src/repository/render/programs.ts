/**
 * Runs helm, kustomize and kubectl, and asks Git. A program that renders never sees the repository: it runs without a shell in a temporary folder
 * that holds only the files that it is given, and without the user's cluster, plugins and credentials.
 */
import { execFile, spawnSync } from "node:child_process";
import * as fs from "node:fs";
import { availableParallelism, homedir } from "node:os";
import { delimiter, dirname, isAbsolute, join } from "node:path";
import { attempt } from "../../kube/read/files.ts";
import { RenderFailure } from "./failure.ts";
import { isInside, remembered } from "./repository-files.ts";
import { TemporaryFolder } from "./temporary-folder.ts";

export type Program = "helm" | "kustomize" | "kubectl";

/** The contents of files, by their "/"-separated path in the program's working folder. */
export type Stage = Map<string, Uint8Array | string>;

export interface ProgramResult {
  readonly output: string;
  /** What the program printed if it failed, without the temporary folder. */
  readonly error?: string;
  /** The file that it wrote into its working folder, if `downloads` is set. */
  readonly download?: Uint8Array;
}

const OUTPUT_BYTES_MAX = 64 << 20;
/** The shim of a version manager needs the home folder, and Windows needs its own. */
const INHERITED = /^(?:HOME|USERPROFILE|SYSTEMROOT|(?:ASDF|MISE|AQUA)_\w*(?:DIR|VERSION|CONFIG))$/i;
const INHERITED_TO_DOWNLOAD = /^(?:(?:HTTPS?|NO)_PROXY|SSL_CERT_(?:FILE|DIR))$/i;
/** Each of these replaces a default below the home folder. */
const EMPTIED = [
  "KUBECONFIG",
  "HELM_CONFIG_HOME",
  "HELM_CACHE_HOME",
  "HELM_DATA_HOME",
  "DOCKER_CONFIG",
  "KUSTOMIZE_PLUGIN_HOME",
];

export class Programs {
  readonly #searchPath: readonly string[];
  readonly #timeLimitSeconds: number;
  readonly #closing = new AbortController();
  readonly #signal: AbortSignal | undefined;
  readonly #folders = new Set<TemporaryFolder>();
  readonly #waiting: (() => void)[] = [];
  #freeCores = availableParallelism();

  constructor(root: string, timeLimitSeconds: number, signal?: AbortSignal) {
    this.#searchPath = trustedPath(root);
    this.#timeLimitSeconds = timeLimitSeconds;
    this.#signal = signal;
  }

  readonly find = remembered((program: Program): string | undefined =>
    this.#searchPath
      .map((folder) => join(folder, process.platform === "win32" ? `${program}.exe` : program))
      .find((file) => attempt(() => fs.accessSync(file, fs.constants.X_OK) ?? fs.statSync(file).isFile())),
  );

  async run(
    program: Program,
    args: readonly string[],
    stage: Stage,
    downloads = false,
  ): Promise<ProgramResult> {
    if (this.#freeCores > 0) this.#freeCores--;
    else await new Promise<void>((start) => this.#waiting.push(start));
    let folder: TemporaryFolder | undefined;
    try {
      const stopped = AbortSignal.any([this.#closing.signal, ...(this.#signal ? [this.#signal] : [])]);
      stopped.throwIfAborted();
      folder = new TemporaryFolder("seatrial-render-");
      this.#folders.add(folder);
      const signal = AbortSignal.any([stopped, folder.removing]);
      const cwd = join(folder.path, "work");
      writeStage(stage, cwd);
      const environment = this.#environment(folder.path, downloads);
      const result = await this.#execute(program, args, cwd, environment, signal);
      signal.throwIfAborted();
      const [name] = downloads ? fs.readdirSync(cwd) : [];
      return name === undefined ? result : { ...result, download: fs.readFileSync(join(cwd, name)) };
    } finally {
      if (folder !== undefined) this.#remove(folder);
      const next = this.#waiting.shift();
      if (next === undefined) this.#freeCores++;
      else next();
    }
  }

  close(): void {
    this.#closing.abort();
    for (const folder of this.#folders) this.#remove(folder);
  }

  #execute(
    program: Program,
    args: readonly string[],
    cwd: string,
    env: NodeJS.ProcessEnv,
    signal: AbortSignal,
  ): Promise<ProgramResult> {
    if (args.some((arg) => arg.includes("\0") || arg.length > 100_000))
      throw new RenderFailure(`a name or value cannot be passed to ${program}; put it into a values file`);
    const timeout = Math.ceil(this.#timeLimitSeconds * 1000);
    const options = { cwd, env, timeout, maxBuffer: OUTPUT_BYTES_MAX, killSignal: "SIGKILL" } as const;
    return new Promise((resolve, reject) => {
      const child = execFile(this.find(program) ?? "", args, options, (error, output, printed) => {
        signal.removeEventListener("abort", kill);
        const stopped = (after: string): void =>
          reject(
            new RenderFailure(`${program} was stopped after ${after}; run it yourself, and check its output`),
          );
        if (error === null || signal.aborted) resolve({ output });
        else if (error.code === "ERR_CHILD_PROCESS_STDIO_MAXBUFFER")
          stopped(`${OUTPUT_BYTES_MAX >> 20} MiB of output`);
        else if (error.killed === true) stopped(`${this.#timeLimitSeconds}s`);
        else {
          const text = printed.replaceAll(join(cwd, "/"), "").replaceAll(dirname(cwd), "");
          resolve({ output, error: text.trim() || `it ended with ${error.code ?? error.signal}` });
        }
      });
      // The option `signal` of execFile sends SIGTERM, which helm catches.
      const kill = (): boolean => child.kill("SIGKILL");
      signal.addEventListener("abort", kill);
      child.stdin?.end();
    });
  }

  #environment(folder: string, downloads: boolean): NodeJS.ProcessEnv {
    const inherited = Object.entries(process.env).filter(
      ([name]) => INHERITED.test(name) || (downloads && INHERITED_TO_DOWNLOAD.test(name)),
    );
    return {
      ...Object.fromEntries([...inherited, ...EMPTIED.map((name) => [name, join(folder, name)])]),
      PATH: this.#searchPath.join(delimiter),
      TMPDIR: folder,
      TMP: folder,
      TZ: "UTC",
      KUBERC: "off",
      HELM_NO_PLUGINS: "1",
    };
  }

  #remove(folder: TemporaryFolder): void {
    folder.remove();
    this.#folders.delete(folder);
  }
}

/** Asks Git about the checkout at `root`. The answer is "" if Git has none, or is not installed. */
export function askGit(root: string, args: readonly string[]): string {
  // In a hook, these variables would make Git ignore the folder.
  const { GIT_DIR, GIT_WORK_TREE, GIT_INDEX_FILE, ...inherited } = process.env;
  const env = { ...inherited, PATH: trustedPath(root).join(delimiter) };
  const flags = ["-C", root, "-c", "core.fsmonitor="];
  return spawnSync("git", [...flags, ...args], { env, encoding: "utf8" }).stdout ?? "";
}

/** Leaves out the folders that a pull request can fill. npx adds the repository's node_modules/.bin to the PATH. */
function trustedPath(root: string): string[] {
  const real = (path: string): string => attempt(() => fs.realpathSync.native(path)) ?? path;
  // Outside a repository the root is the current folder, which may be the home folder or `/`.
  const untrusted = [root, process.cwd()].map(real).filter((folder) => !isInside(real(homedir()), folder));
  return (process.env.PATH ?? "")
    .split(delimiter)
    .filter((entry) => isAbsolute(entry) && !/node_modules[/\\]\.bin/.test(entry))
    .filter((entry) => !untrusted.some((folder) => isInside(real(entry), folder)));
}

function writeStage(stage: Stage, folder: string): void {
  const create = remembered((path: string) => fs.mkdirSync(path, { recursive: true }));
  create(folder);
  for (const [path, content] of stage) {
    const file = join(folder, path);
    try {
      if (!isInside(file, folder)) throw new RangeError(path);
      create(dirname(file));
      // Where names ignore case, one file must not replace another that has been inspected.
      fs.writeFileSync(file, content, { flag: "wx" });
    } catch {
      throw new RenderFailure(`${path} cannot be copied to a temporary folder; check its name and the disk`);
    }
  }
}
