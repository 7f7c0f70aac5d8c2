/**
 * Measures the installation and the longest jobs of a user, in one thread. The installation needs GNU time. The files of the
 * ticket shop and the insurer are not in the repository, and growing the insurer's needs Python.
 */
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Cost, commandIn, measureAgainst } from "./against.ts";
import { SHARED_JOBS as JOBS, LONG_JOBS } from "./long-jobs.ts";

const GNU_TIME = "/usr/bin/time";

const folder = mkdtempSync(join(tmpdir(), "seatrial-bench-"));
try {
  if (process.platform === "linux" && existsSync(GNU_TIME))
    measureAgainst("jobs", "the build in npm ci", buildCost);
  else console.log("The build is skipped, because GNU time is missing.");
  measure("npm start", LONG_JOBS.comparison);
  measure("design search", ["plan", "docs/examples/designs.yaml", "--layouts"]);
  if (existsSync(JOBS)) {
    measure("tickets study", LONG_JOBS.tickets);
    measure("with --try-fixes", [...LONG_JOBS.tickets, "--try-fixes"]);
    // With these nodes, the study passes, so that every objective has margins.
    measure("with --margins", [...LONG_JOBS.tickets, "--margins", "--nodes", "far/nodes=7"]);
    measure("its layouts", ["plan", `${JOBS}/tickets/scenario.yaml`, "--layouts"]);
    measureInsurer();
  } else console.log(`The ticket shop and the insurer are skipped, because ${JOBS} is missing.`);
} finally {
  rmSync(folder, { recursive: true });
}

function measureInsurer(): void {
  measure("plan by month", LONG_JOBS.months);
  const small = measure("each failure", LONG_JOBS.insurer);
  execFileSync("python3", [`${JOBS}/speed/grow.py`, "10", folder]);
  // Not every build that `--against` can name accepts this size.
  const large = measure(
    "at ten times the size",
    ["run", join(folder, "stretched.yaml"), "--each-failure"],
    false,
  );
  console.log(`Ten times the size takes ${(large.cpuUs / small.cpuUs).toFixed(1)} times the CPU time.`);
}

function measure(title: string, args: readonly string[], isCompared = true): Cost {
  return measureAgainst("jobs", title, commandIn(folder, [...args, "--workers", "0"]), isCompared);
}

/** What `npm ci` costs in a clone of the last commit, beyond installing the dependencies. */
function buildCost(checkout: string): Cost {
  const install = (...flags: string[]) => {
    const [clone, report] = [mkdtempSync(join(folder, "clone-")), join(folder, "time")];
    execFileSync("git", ["clone", "--quiet", checkout, clone]);
    execFileSync(GNU_TIME, ["-o", report, "-f", "%U %S %M", "npm", "ci", "--no-audit", ...flags], {
      cwd: clone,
      stdio: "pipe",
    });
    const [userSeconds = 0, systemSeconds = 0, kilobytes = 0] = readFileSync(report, "utf8")
      .split(" ")
      .map(Number);
    return { cpuUs: (userSeconds + systemSeconds) * 1e6, peakBytes: kilobytes * 1024 };
  };
  const [bare, whole] = [install("--ignore-scripts"), install()];
  const cpuUs = whole.cpuUs - bare.cpuUs;
  return { cpuUs, answerUs: cpuUs, peakBytes: whole.peakBytes };
}
