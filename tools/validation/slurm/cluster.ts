/**
 * A private Slurm cluster with one node. It runs munged, slurmctld and slurmd as the current user, with their own
 * configuration, key and socket, and on free ports of the loopback interface. It needs neither root nor cgroups.
 */
import { type ChildProcess, execFile, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { hostname, userInfo } from "node:os";
import { delimiter, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

const PROGRAMS = ["munged", "slurmctld", "slurmd", "sbatch", "scancel", "sinfo", "squeue"];
/** Debian installs the daemons in a folder that only root has on the PATH. */
const SEARCH_PATH = [...(process.env.PATH ?? "").split(delimiter), "/usr/sbin"];
const POLL_MS = 200;
/** This limit catches a hang. It leaves room for a machine that is shared with other jobs. */
const WAIT_MAX_MS = 180_000;

export class SlurmCluster {
  readonly #folder: string;
  readonly #signal: AbortSignal;
  readonly #env: NodeJS.ProcessEnv;
  readonly #daemons: { readonly child: ChildProcess; readonly ended: Promise<unknown> }[] = [];
  #log = "";
  #isReady = false;

  /** munged requires that all users can traverse `folder`. Jobs are submitted from there. */
  constructor(folder: string, signal: AbortSignal) {
    this.#folder = folder;
    this.#signal = signal;
    // The user's own settings could send a command to another cluster.
    const inherited = Object.entries(process.env).filter(
      ([name]) => !/^(SLURM|SBATCH|SCANCEL|SINFO|SQUEUE)/.test(name),
    );
    this.#env = {
      ...Object.fromEntries(inherited),
      PATH: SEARCH_PATH.join(delimiter),
      SLURM_CONF: join(folder, "slurm.conf"),
    };
  }

  /** Call `stop` also if this fails. */
  async start(): Promise<void> {
    await checkHost();
    const path = (name: string): string => join(this.#folder, name);
    for (const name of ["state", "spool"]) mkdirSync(path(name));
    writeFileSync(path("munge.key"), randomBytes(128), { mode: 0o600 });
    writeFileSync(path("slurm.conf"), await configuration(this.#folder));
    this.#spawn("munged", [
      "--foreground",
      `--socket=${path("munge.socket")}`,
      `--key-file=${path("munge.key")}`,
      `--pid-file=${path("munge.pid")}`,
      `--seed-file=${path("munge.seed")}`,
    ]);
    await this.until("munged listens", () => existsSync(path("munge.pid")));
    this.#spawn("slurmctld", ["-D"]);
    this.#spawn("slurmd", ["-D", "-N", "localhost"]);
    const state = () => this.run("sinfo", "--noheader", "--format=%T").catch(() => "unreachable");
    await this.until("the node is idle", async () => (await state()) === "idle");
    this.#isReady = true;
  }

  /** Runs one of Slurm's commands and returns its output. */
  async run(program: string, ...args: string[]): Promise<string> {
    const options = { cwd: this.#folder, env: this.#env, timeout: WAIT_MAX_MS };
    return (await promisify(execFile)(program, args, options)).stdout.trim();
  }

  /** Polls a condition. It throws after a timeout or an interruption, and if a daemon has exited. */
  async until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    const deadlineMs = performance.now() + WAIT_MAX_MS;
    while (!(await holds())) {
      const exited = this.#daemons.find(({ child }) => !isRunning(child));
      if (exited !== undefined) throw new Error(`${exited.child.spawnfile} has exited:\n${this.#log}`);
      if (performance.now() > deadlineMs) throw new Error(`timed out waiting until ${what}:\n${this.#log}`);
      await sleep(POLL_MS, undefined, { signal: this.#signal });
    }
  }

  async hasJobs(): Promise<boolean> {
    return (await this.run("squeue", "--noheader")) !== "";
  }

  /** Cancels the jobs first, because their processes would outlive slurmd. */
  async stop(): Promise<void> {
    try {
      if (!this.#isReady) return;
      await this.run("scancel", "--partition=main");
      const deadlineMs = performance.now() + WAIT_MAX_MS;
      while ((await this.hasJobs()) && performance.now() < deadlineMs) await sleep(POLL_MS);
    } finally {
      for (const { child } of this.#daemons) child.kill("SIGKILL");
      await Promise.allSettled(this.#daemons.map(({ ended }) => ended));
    }
  }

  #spawn(program: string, args: readonly string[]): void {
    // In its own process group, a daemon does not get Ctrl-C, so `stop` can still cancel the jobs.
    const child = spawn(program, args, {
      env: this.#env,
      detached: true,
      stdio: ["ignore", "ignore", "pipe"],
    });
    child.stderr.on("data", (chunk) => {
      this.#log += chunk;
    });
    this.#daemons.push({ child, ended: once(child, "exit").catch(() => {}) });
  }
}

function isRunning({ exitCode, signalCode }: ChildProcess): boolean {
  return exitCode === null && signalCode === null;
}

async function checkHost(): Promise<void> {
  const missing = PROGRAMS.filter((name) => !SEARCH_PATH.some((folder) => existsSync(join(folder, name))));
  if (missing.length > 0)
    throw new Error(`${missing.join(", ")}: not found; install slurmctld, slurmd, slurm-client and munge`);
  // Slurm has no setting for the address on which it listens. It takes all addresses, or that of the host name.
  const { address } = await lookup(hostname(), { family: 4 });
  if (!address.startsWith("127."))
    throw new Error(`Slurm would listen on ${address}; the host name must resolve to a loopback address`);
}

/** The node claims more than the host may have (`config_overrides`), so that three tasks run at the same time. */
async function configuration(folder: string): Promise<string> {
  const [controllerPort, nodePort] = await freePorts(2);
  const { username } = userInfo();
  return `ClusterName=seatrial
SlurmctldHost=localhost(127.0.0.1)
SlurmctldPort=${controllerPort}
SlurmdPort=${nodePort}
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
SlurmUser=${username}
SlurmdUser=${username}
AuthInfo=socket=${folder}/munge.socket
StateSaveLocation=${folder}/state
SlurmdSpoolDir=${folder}/spool
SlurmctldPidFile=${folder}/slurmctld.pid
SlurmdPidFile=${folder}/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
MailProg=/bin/true
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU_Memory
SchedulerParameters=batch_sched_delay=0
SlurmdParameters=config_overrides
NodeName=localhost NodeAddr=127.0.0.1 CPUs=6 RealMemory=12288
PartitionName=main Nodes=ALL Default=YES
`;
}

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}
