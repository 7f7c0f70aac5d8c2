/** Tests policies that run as child processes. All programs but the Python example are written in JavaScript. */
import { join } from "node:path";
import { afterAll, beforeEach, describe, expect, it, vi } from "vitest";
import { RandomStreams } from "../../../src/engine/random.ts";
import { Session, stopSessionsOf } from "../../../src/policies/programs/session.ts";
import { isOnPath } from "../../real-api-server.ts";
import { deployment, ROOT, Workspace } from "./harness.ts";

const workspace = new Workspace();
const NODE = JSON.stringify(process.execPath);
const PROGRAM = `{ name: Mine, file: mine.cjs, command: [${NODE}, mine.cjs] }`;
/** Like an endless loop, this never returns to the event loop, but it takes no CPU time. */
const HANG = "Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);";

beforeEach(() => void workspace.write("pids", ""));
afterAll(() => workspace.remove());

/** `answer` is the body of a function. It sees `request`, `start`, and the current `nodes` and `jobs`. */
function writeProgram(greeting: object, answer: string): void {
  workspace.write(
    "mine.cjs",
    `require("node:fs").appendFileSync("pids", process.pid + "\\n");
    console.log(${JSON.stringify(JSON.stringify({ protocol: 1, name: "Mine", ...greeting }))});
    const [nodes, jobs] = [new Map(), new Map()];
    const inState = (state) => [...jobs.values()].filter((job) => job.state === state);
    let [start, count] = [undefined, 0];
    const answer = (request) => { ${answer} };
    require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {
      const request = JSON.parse(line);
      if (start === undefined) return void (start = request);
      for (const node of request.nodes ?? []) nodes.set(node.name, node);
      for (const job of request.jobs ?? []) jobs.set(job.id, job);
      console.log(JSON.stringify(answer(request)));
    });`,
  );
}

/** Sixteen jobs of three users and two priorities, some of them gangs, which overload four nodes. */
function writeScenario(policy: string): void {
  const random = new RandomStreams("programs").stream("jobs");
  const rows = Array.from({ length: 16 }, (_, job) =>
    [
      20 * job,
      50 + random.below(400),
      1 + random.below(3),
      500 + 250 * random.below(4),
      100,
      10 * random.below(2),
      job + 1,
      random.below(3),
    ].join(),
  );
  workspace.write(
    "tasks.csv",
    `at_seconds,seconds,pods,cpu_milli,memory_mib,priority,job,user\n${rows.join("\n")}\n`,
  );
  workspace.write(
    "scenario.yaml",
    `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: programs }
spec:
  replications: 1
  horizon: 20m
  controlPlane: { mode: ideal }
  topology:
    sites: [{ name: site, centres: [{ name: one, nodePools: [{ name: pool, count: 4, allocatable: { cpu: "3", memory: 8Gi } }] }] }]
  workload:
    traces: [{ tasks: { file: tasks.csv, order: recorded, requeue: true } }]
  policies: [${policy}]
`,
  );
}

let runCount = 0;

async function resultsOf(policy: string, ...args: string[]): Promise<{ jobs: string; pods: string }> {
  writeScenario(policy);
  const out = `out-${runCount++}`;
  const { code, stderr } = await workspace.inProcess("run", "scenario.yaml", "--out", out, ...args);
  expect(code, stderr).toBe(0);
  return { jobs: workspace.read(`${out}/jobs.csv`), pods: workspace.read(`${out}/pods.csv`) };
}

function resultsInTypeScript(create: string): ReturnType<typeof resultsOf> {
  workspace.write(
    "mine.ts",
    `export default definePolicy({ name: "Mine", create: ({ jobs, now }) => (${create}) });`,
  );
  return resultsOf("{ name: Mine, file: mine.ts }");
}

function startedPids(): number[] {
  return workspace.read("pids").split("\n").filter(Boolean).map(Number);
}

function runningPids(): number[] {
  return startedPids().filter((pid) => {
    try {
      return process.kill(pid, 0);
    } catch {
      return false;
    }
  });
}

describe("a policy program", () => {
  it("filters and scores as a TypeScript policy does, also in gangs and in preemption dry runs", async () => {
    writeProgram(
      { decisions: ["filter", "score"], normalizer: "byMax" },
      `if (request.dryRun) require("node:fs").writeFileSync("dry-run", "");
      const candidates = request.candidates.map((name) => nodes.get(name));
      return {
        filter: candidates.map(({ pods }) => (pods.length >= 2 ? "node(s) had two pods" : null)),
        score: candidates.map(({ requested }) => requested.cpu),
      };`,
    );
    const expected = await resultsInTypeScript(`{
      filter: (view, _, node) => (view.podCount(node) >= 2 ? "node(s) had two pods" : undefined),
      score: (view, _, node) => view.requested(node, CPU),
      normalizeScore: (_view, _pod, _nodes, scores) => {
        const max = Math.max(1, ...scores);
        scores.set(scores.map((score) => Math.floor((100 * score) / max)));
      } }`);
    expect(await resultsOf(PROGRAM)).toEqual(expected);
    expect([workspace.has("dry-run"), runningPids()]).toEqual([true, []]);
  });

  it("orders, holds, retries and preempts as a TypeScript policy does", async () => {
    const ready = "Math.ceil(job.submittedUs / 7e7) * 7e7";
    const isVictim = "other.user === '0' && job.user === '1'";
    writeProgram(
      { decisions: ["order", "hold", "preempt"] },
      `if (request.type === "preempt") {
        const job = jobs.get(request.job);
        return { preempt: inState("running").filter((other) => ${isVictim}).map(({ id }) => id).sort((a, b) => a - b) };
      }
      const early = inState("waiting").filter((job) => ${ready} > request.nowUs);
      return {
        order: inState("waiting").filter(({ user }) => user === "1").sort((a, b) => b.id - a.id).map(({ id }) => id),
        hold: Object.fromEntries(early.map(({ id }) => [id, "too early"])),
        retryAtUs: early.map((job) => ${ready})[0],
      };`,
    );
    const expected = await resultsInTypeScript(`{
      queueSort: (a, b) => (b.user === "1" ? b.id : -1) - (a.user === "1" ? a.id : -1),
      hold: (_, job) => (${ready} > now() ? (jobs.retryAt(${ready}), "too early") : undefined),
      preempt: (_, job) => jobs.running.filter((other) => ${isVictim}).sort((a, b) => a.id - b.id) }`);
    expect(await resultsOf(PROGRAM)).toEqual(expected);
    expect(expected.pods).toMatch(/preempt/i);
  });

  it.each(["backfilling", "strictOrder"])(
    "has %s beside its own rules, as in TypeScript",
    async (queueRule) => {
      const greeting = { decisions: ["order", "hold"] };
      const isHeld = "job.user === '2' && job.submittedUs < 1e8";
      const answer = `return {
      order: inState("waiting").sort((a, b) => b.id - a.id).map(({ id }) => id),
      hold: Object.fromEntries(inState("waiting").filter((job) => ${isHeld}).map(({ id }) => [id, "held"])) };`;
      workspace.write(
        "mine.ts",
        `import { ${queueRule}, definePolicy } from "seatrial";
      export default definePolicy({ name: "Mine", create: (context) => {
        const rules = ${queueRule}(context);
        return { ...rules, queueSort: (a, b) => b.id - a.id, hold: (view, job) => (${isHeld} ? "held" : rules.hold(view, job)) };
      } });`,
      );
      const expected = await resultsOf("{ name: Mine, file: mine.ts }");
      writeProgram({ ...greeting, queueRule }, answer);
      expect(await resultsOf(PROGRAM)).toEqual(expected);
      writeProgram(greeting, answer);
      expect((await resultsOf(PROGRAM)).jobs).not.toEqual(expected.jobs);
    },
  );

  it("gets its arguments, a seed and a new process in each replication, also on a worker", async () => {
    writeProgram(
      { decisions: ["score"], seed: true, args: { step: { default: 1 } } },
      `if (start.args.step !== 7 || !Number.isInteger(start.seed)) throw new Error(JSON.stringify(start));
      return { score: request.candidates.map(() => (start.seed + start.args.step * count++) % 101) };`,
    );
    const policy = PROGRAM.replace("file:", "args: { step: 7 }, file:");
    const expected = await resultsOf(policy, "--replications", "2");
    expect(await resultsOf(policy, "--replications", "2", "--workers", "1")).toEqual(expected);
    expect(runningPids()).toEqual([]);
  });

  it.skipIf(!isOnPath("python3"))("in Python equals its TypeScript version", async () => {
    const inLanguage = (extension: string, jobsPerUser: number) => {
      const file = JSON.stringify(join(ROOT, `docs/examples/fair-share.${extension}`));
      return resultsOf(`{ name: FairShare, file: ${file}, args: { jobsPerUser: ${jobsPerUser} } }`);
    };
    const expected = await inLanguage("ts", 2);
    expect(await inLanguage("py", 2)).toEqual(expected);
    expect(await inLanguage("ts", 8)).not.toEqual(expected);
  });
});

describe("a faulty policy program", () => {
  it.each([
    ["hold", 'throw new Error("no luck")', /"queue" request at .*ended with exit code 1\n[\s\S]*no luck/],
    ["hold", HANG, /within 1s; .*timeoutSeconds/],
    ["hold", "return { hodl: {} }", /got "hodl"; did you mean "hold"\?/],
    ["hold", "return { retryAtUs: 0 }", /retryAtUs: expected a time after nowUs/],
    ["score", "return { score: [1, 2, 3, 101] }", /the score 101 /],
  ])("that decides on %s with `%s` fails the run", async (decision, answer, message) => {
    writeProgram({ decisions: [decision], timeoutSeconds: answer === HANG ? 1 : 20 }, answer);
    writeScenario(PROGRAM);
    const { code, stderr } = await workspace.inProcess("run", "scenario.yaml", "--out", "none");
    expect(stderr).toMatch(/^error .*policy file .*mine\.cjs: /m);
    expect(stderr).toMatch(message);
    expect([code, workspace.has("none"), runningPids()]).toEqual([3, false, []]);
  });

  it.each([
    [{ protocol: 2 }, PROGRAM, "protocol: expected 1"],
    [{}, "{ name: Mine, file: mine.cjs, command: [./absent] }", '"./absent"'],
    [{ decisions: ["order"], queueRule: "easy" }, PROGRAM, '"easy"'],
    [{}, "{ name: Mine, command: [ruby] }", "file"],
  ])("is bad input in case %#, with the greeting %j", async (greeting, policy, named) => {
    writeProgram(greeting, "return {}");
    writeScenario(policy);
    const { code, stderr } = await workspace.inFolder("run", "scenario.yaml", "--out", "none");
    expect(stderr).toContain(named);
    expect(stderr.replaceAll(workspace.folder, ".").replaceAll(process.execPath, "node")).toMatchSnapshot();
    expect([code, runningPids()]).toEqual([2, []]);
  });
});

describe("a question about the snapshot of a scenario", () => {
  it("refuses a policy file", async () => {
    writeProgram({ decisions: ["hold"] }, "return {}");
    writeScenario(PROGRAM);
    const { code, stderr } = await workspace.inFolder("schedule", "--snapshot", "scenario.yaml");
    expect([code, stderr]).toEqual([2, expect.stringContaining("policy files")]);
    expect(stderr).toMatchSnapshot();
  });
});

describe("the processes of a policy program", () => {
  it.each(["0", "1"])("end on Ctrl-C with %s workers, even if they hang", async (workers) => {
    const marker = `busy-${workers}`;
    writeProgram(
      { decisions: ["hold"] },
      `if (request.nowUs < 3e8) return {};
      require("node:fs").writeFileSync("${marker}", "");
      ${HANG}`,
    );
    writeScenario(PROGRAM);
    const { child, ended } = workspace.start(
      "run",
      "scenario.yaml",
      "--workers",
      workers,
      "--out",
      `${marker}-out`,
    );
    await vi.waitUntil(() => workspace.has(marker), { timeout: 150_000 });
    child.kill("SIGINT");
    expect((await ended).code).toBe(130);
    await vi.waitFor(() => expect(runningPids()).toEqual([]), { timeout: 10_000 });
  });

  it("do not pile up, and a stopped one is restored with its state", () => {
    writeProgram({}, "return start.first + count++");
    const program = { command: [process.execPath, "mine.cjs"], folder: workspace.folder };
    const sessions = Array.from({ length: 9 }, (_, index) => new Session(program, { first: 10 * index }, 60));
    expect(sessions.map((session) => session.ask({})).at(-1)).toBe("80");
    expect(sessions[0]?.ask({})).toBe("1");
    expect([startedPids().length, runningPids().length]).toEqual([10, 8]);
    stopSessionsOf(program);
    expect(runningPids()).toEqual([]);
  });

  it("are not started by a check of the repository that holds them", async () => {
    const repository = new Workspace();
    const mark = `require("node:fs").writeFileSync(${JSON.stringify(join(repository.folder, "started"))}, "");`;
    writeScenario(`${PROGRAM}, { name: Other, file: other.js }`);
    repository.write("scenario.yaml", workspace.read("scenario.yaml"));
    for (const file of ["mine.cjs", "other.js"]) repository.write(file, mark);
    repository.write("web.yaml", deployment(1));
    const plain = await repository.inFolder("check", ".");
    const settings = `apiVersion: seatrial.dev/v1alpha1\nkind: Check\nspec: { policies: [${PROGRAM}] }\n`;
    repository.write("seatrial.yaml", settings);
    const withSettings = await repository.inFolder("check", ".");
    const isStarted = repository.has("started");
    repository.remove();
    expect(plain.stdout).toContain("web");
    expect(withSettings.stderr).toContain("policies");
    expect([withSettings.code, isStarted]).toEqual([2, false]);
  });
});
