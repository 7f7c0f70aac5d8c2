/** Runs Debian's PostgreSQL in temporary folders, on the loopback address. */
import { execFile, execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, chownSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";

const INSTALLATIONS = "/usr/lib/postgresql";
const LOOPBACK = "127.0.0.1";
const PSQL_OPTIONS = ["--no-psqlrc", "--quiet", "--tuples-only", "--no-align", "--set=ON_ERROR_STOP=1"];
/** What the server logs if a copy is newer than the target. Any other end is a fault of the recording. */
const UNREACHABLE_TARGET =
  /recovery ended before configured recovery target|recovery stop point is before consistent recovery point/;
/** A recovery of a few megabytes takes about a second. The rest is for a busy machine. */
const START_SECONDS_MAX = 120;

/** The folder with the programs of the newest installed server. */
export function postgresqlPrograms(): string | undefined {
  const versions = existsSync(INSTALLATIONS) ? readdirSync(INSTALLATIONS) : [];
  return versions
    .toSorted((a, b) => Number(b) - Number(a))
    .map((version) => join(INSTALLATIONS, version, "bin"))
    .find((folder) => existsSync(join(folder, "initdb")));
}

export interface PostgresqlServer {
  /** The options with which a client reaches it. */
  readonly address: readonly string[];
  /** Whether it accepts connections. It does not if its recovery has failed. */
  isRunning(): boolean;
  query(sql: string): Promise<string>;
  stop(): Promise<void>;
}

/** A temporary folder, and the servers whose data is in it. */
export class PostgresqlFolder {
  readonly path = mkdtempSync(join(tmpdir(), "seatrial-postgresql-"));
  readonly #programs: string;
  readonly #options = { ...unprivilegedUser(), cwd: this.path, env: { PATH: process.env.PATH, LC_ALL: "C" } };
  readonly #servers: PostgresqlServer[] = [];

  constructor(programs: string) {
    this.#programs = programs;
    const { uid, gid } = this.#options;
    if (uid !== undefined && gid !== undefined) chownSync(this.path, uid, gid);
  }

  /** Runs one of PostgreSQL's programs. Relative paths start at this folder. */
  run(program: string, args: readonly string[]): Promise<string> {
    return this.runSystemProgram(join(this.#programs, program), args);
  }

  async runSystemProgram(program: string, args: readonly string[]): Promise<string> {
    return (await promisify(execFile)(program, args, this.#options)).stdout.trim();
  }

  /**
   * Returns when the server has reached the state `until`, or has ended because it cannot reach its recovery target. A later
   * setting overrides an earlier one.
   */
  async start(
    data: string,
    settings: Readonly<Record<string, string>>,
    until: "acceptsReads" | "acceptsWrites",
  ): Promise<PostgresqlServer> {
    const port = String(await freePort());
    const all = { ...settings, port, listen_addresses: LOOPBACK, unix_socket_directories: "" };
    const lines = Object.entries(all).map(([name, value]) => `${name} = '${value}'\n`);
    appendFileSync(join(this.path, data, "postgresql.conf"), lines.join(""));
    const child = spawn(join(this.#programs, "postgres"), ["-D", data], {
      ...this.#options,
      stdio: ["ignore", "ignore", "pipe"],
    });
    const exited = once(child, "exit");
    const log = text(child.stderr);
    const address = ["--host", LOOPBACK, "--port", port, "--username", "postgres"];
    const server: PostgresqlServer = {
      address,
      isRunning: () => child.exitCode === null && child.signalCode === null,
      query: (sql) => this.run("psql", [...address, ...PSQL_OPTIONS, "--command", sql]),
      stop: async () => {
        // This is PostgreSQL's immediate shutdown, so a standby applies nothing more.
        child.kill("SIGQUIT");
        await exited;
      },
    };
    this.#servers.push(server);
    const deadline = Date.now() + START_SECONDS_MAX * 1000;
    while (server.isRunning()) {
      const isInRecovery = await server.query("SELECT pg_is_in_recovery()").catch(() => undefined);
      if (isInRecovery === "f" || (isInRecovery === "t" && until === "acceptsReads")) break;
      if (Date.now() > deadline) throw new Error(`the server of ${data} has neither started nor ended`);
      await sleep(200);
    }
    if (!server.isRunning() && !UNREACHABLE_TARGET.test(await log))
      throw new Error(`the server of ${data} has ended:\n${await log}`);
    return server;
  }

  /** Opens one connection. Each statement must return one line, which is its acknowledgement. */
  session(server: PostgresqlServer): { send(sql: string): Promise<string>; close(): void } {
    const child = spawn(join(this.#programs, "psql"), [...server.address, ...PSQL_OPTIONS], this.#options);
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    return {
      send: async (sql) => {
        child.stdin.write(`${sql};\n`);
        const line = await lines.next();
        if (line.done === true) throw new Error(`the connection ended at: ${sql}`);
        return line.value;
      },
      close: () => child.stdin.end(),
    };
  }

  async remove(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.stop()));
    rmSync(this.path, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** PostgreSQL refuses to run as root. Debian's package creates this user. */
function unprivilegedUser(): { uid?: number; gid?: number } {
  if (process.getuid?.() !== 0) return {};
  const id = (flag: string): number => Number(execFileSync("id", [flag, "postgres"], { encoding: "utf8" }));
  return { uid: id("-u"), gid: id("-g") };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, LOOPBACK);
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}
