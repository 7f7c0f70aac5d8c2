/** Times the command line as a user starts it, so that the time includes loading and compiling its modules. */
import { spawnSync } from "node:child_process";
import { join, resolve } from "node:path";

export interface CommandTime {
  readonly cpuUs: number;
  /** The CPU time until the first output, or the first line of standard error that states the verdict. */
  readonly answerUs: number;
  readonly wallUs: number;
  /** The largest resident set. */
  readonly peakBytes: number;
  readonly stdout: string;
}

/** Node.js does not report the CPU time of a child, so the child writes it to a further file descriptor. */
const REPORT_CPU_TIME = `
  import { writeSync } from "node:fs";
  import { isMainThread } from "node:worker_threads";
  let answer;
  if (isMainThread) {
    const write = process.stdout.write.bind(process.stdout);
    process.stdout.write = (...parts) => ((answer ??= process.cpuUsage()), write(...parts));
    const writeError = process.stderr.write.bind(process.stderr);
    process.stderr.write = (text, ...rest) => {
      if (String(text).startsWith("Verdict")) answer ??= process.cpuUsage();
      return writeError(text, ...rest);
    };
    process.on("exit", () => writeSync(3, JSON.stringify([process.resourceUsage(), answer ?? process.cpuUsage()])));
  }`;

/** The built checkout that `--against` names. */
export function otherCheckout(): string | undefined {
  const index = process.argv.indexOf("--against");
  return index < 0 ? undefined : resolve(process.argv[index + 1] ?? "");
}

export function timeCommand(checkout: string, args: readonly string[], cacheFolder: string): CommandTime {
  const hook = `data:text/javascript,${encodeURIComponent(REPORT_CPU_TIME)}`;
  const startedAt = performance.now();
  const { status, output } = spawnSync(
    process.execPath,
    ["--import", hook, join(checkout, "dist/cli/main.js"), ...args],
    {
      env: { ...process.env, SEATRIAL_CACHE_DIR: cacheFolder },
      stdio: ["ignore", "pipe", "pipe", "pipe"],
      encoding: "utf8",
      maxBuffer: 2 ** 28,
    },
  );
  const wallUs = (performance.now() - startedAt) * 1000;
  const [, stdout, stderr, usage] = output;
  if (status === null || status > 1) throw new Error(`seatrial ${args.join(" ")} failed: ${stderr}`);
  const [{ userCPUTime, systemCPUTime, maxRSS }, answer] = JSON.parse(usage ?? "") as [
    NodeJS.ResourceUsage,
    NodeJS.CpuUsage,
  ];
  return {
    cpuUs: userCPUTime + systemCPUTime,
    answerUs: answer.user + answer.system,
    wallUs,
    peakBytes: maxRSS * 1024,
    stdout: stdout ?? "",
  };
}
