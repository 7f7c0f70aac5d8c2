/** Runs the steps of contracts. Those that are not about processes or workers share warm processes. */
import { execFile, fork } from "node:child_process";
import { delimiter, join } from "node:path";

/** Each worker thread would compile the simulator again. The number of workers changes no result. */
const WORKER_COMMANDS = ["run", "compare", "etcd", "worst", "plan", "check", "init"];

/** As in vitest.config.ts, this halves the time of garbage collection. */
const YOUNG_GENERATION = ["--min-semi-space-size=64", "--max-semi-space-size=64"];

const idle = [];

/** Returns `{ code, stdout, stderr }`. `words` are the arguments of `cli`, or `node` and a program. */
export function runCommand(words, cwd, cli) {
  // stored/bin holds a stand-in for kubectl.
  const PATH = `${join(cwd, "stored/bin")}${delimiter}${process.env.PATH}`;
  if (words[0] === "node") return inNewProcess(words.slice(1), cwd, PATH);
  if (/--workers [1-9]|--heap /.test(words.join(" "))) return inNewProcess([cli, ...words], cwd, PATH);
  const args = WORKER_COMMANDS.includes(words[0]) ? words.toSpliced(1, 0, "--workers=0") : words;
  return inWarmProcess(args, cwd, PATH);
}

export function endWarmProcesses() {
  for (const child of idle.splice(0)) child.kill();
}

function inNewProcess(args, cwd, PATH) {
  return new Promise((done) => {
    const options = { cwd, env: { ...process.env, PATH }, maxBuffer: 1 << 28 };
    const child = execFile(process.execPath, args, options, (error, stdout, stderr) =>
      done({ code: error ? (error.code ?? error.signal) : 0, stdout, stderr }),
    );
    child.stdin.end();
  });
}

function inWarmProcess(args, cwd, PATH) {
  const stdio = ["ignore", "inherit", "inherit", "ipc"];
  const child =
    idle.pop() ?? fork(new URL("warm-process.mjs", import.meta.url), { stdio, execArgv: YOUNG_GENERATION });
  return new Promise((done) => {
    const onExit = (code, signal) =>
      done({ code: `${code ?? signal}`, stdout: "", stderr: "the process died" });
    child.once("exit", onExit).once("message", (result) => {
      idle.push(child.off("exit", onExit));
      done(result);
    });
    child.send({ args, cwd, PATH });
  });
}
