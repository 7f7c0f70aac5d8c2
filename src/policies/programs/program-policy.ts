/**
 * Makes a policy of a program that reads requests on stdin and answers on stdout. The scheduler calls a policy for one
 * job or node at a time, so the first call of a decision asks the program, and the others read its answer.
 */
import { basename, dirname, resolve } from "node:path";
import { present } from "../../base/assert.ts";
import { PolicyRunError } from "../../base/policy-run-error.ts";
import { formatDuration } from "../../base/units/time.ts";
import type { PolicyJob } from "../framework/jobs.ts";
import type { PluginFactory } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import type { SchedulerView } from "../framework/view.ts";
import { definePolicy, type PolicyContext, type PolicyRules } from "../policy.ts";
import {
  checkFields,
  DECISIONS,
  type Fields,
  fail,
  type Greeting,
  type NodeRating,
  QUEUE_RULES,
  type RequestType,
  readGreeting,
  readHolds,
  readJobs,
  readObject,
  readPlacements,
} from "./answers.ts";
import { Changes } from "./changes.ts";
import { Connection } from "./connection.ts";
import type { Program } from "./pipe-messages.ts";
import { DEFAULT_TIMEOUT_SECONDS, Session, stopSessionsOf } from "./session.ts";

/** Sends a request with the changes in `view`, and returns what `read` makes of the answer. */
type Ask = <Result>(
  type: RequestType,
  view: SchedulerView,
  fields: object,
  read: (answer: Fields) => Result,
) => Result;

/** Starts the program once, to read its greeting. Without a command, the file is run with Python. */
export function programPolicy(file: string, command: readonly string[] | undefined): PluginFactory {
  const path = resolve(file);
  const python = process.platform === "win32" ? "python" : "python3";
  const program = { command: command ?? [python, path], folder: dirname(path) };
  const greeting = greetingOf(program);
  const create = (context: PolicyContext, args: unknown): PolicyRules => {
    const seed = greeting.seed ? { seed: context.streams.stream("policy-program").below(2 ** 32) } : {};
    const start = { type: "start", args: args ?? {}, ...seed };
    const session = new Session(program, start, greeting.timeoutSeconds ?? DEFAULT_TIMEOUT_SECONDS);
    const changes = new Changes(context);
    const own = rulesOf(greeting, context, changes, askThrough(session, file, greeting, context, changes));
    return greeting.queueRule === undefined
      ? own
      : withQueueRule(own, QUEUE_RULES[greeting.queueRule](context));
  };
  return { ...definePolicy({ ...greeting.definition, create }), close: () => stopSessionsOf(program) };
}

function greetingOf(program: Program): Greeting {
  const connection = new Connection(program);
  try {
    const greeting = readGreeting(connection.exchange("", "a greeting", DEFAULT_TIMEOUT_SECONDS));
    // The program gets no start message, so the end of its input would be a surprise.
    connection.stop("SIGKILL");
    return greeting;
  } catch (error) {
    throw new Error(withStderr(error, connection.stop("SIGKILL")));
  }
}

function askThrough(
  session: Session,
  file: string,
  { decisions, definition }: Greeting,
  { now, jobs }: PolicyContext,
  changes: Changes,
): Ask {
  return (type, view, fields, read) => {
    const nowUs = now();
    const request = { type, nowUs, ...changes.take(view), ...fields };
    try {
      const answer = readObject(session.ask(request));
      checkFields(answer, [...DECISIONS[type].filter((one) => decisions.includes(one)), "retryAtUs"]);
      const { retryAtUs = null } = answer;
      if (typeof retryAtUs === "number" && retryAtUs > nowUs) jobs.retryAt(retryAtUs);
      else if (retryAtUs !== null) fail("retryAtUs", `a time after nowUs (${nowUs})`, retryAtUs);
      return read(answer);
    } catch (error) {
      const stderr = session.stop();
      const message = `policy ${definition.name}, "${type}" request at ${formatDuration(nowUs)}: ${withStderr(error, stderr)}`;
      throw new PolicyRunError(file, linesInTraceback(stderr, file), new Error(message));
    }
  };
}

function rulesOf({ decisions }: Greeting, context: PolicyContext, changes: Changes, ask: Ask): PolicyRules {
  const { jobs } = context;
  const queue = queuePlans(context, ask);
  const placement = placements(context, changes, ask, decisions.includes("score"));
  const byDecision: Record<Greeting["decisions"][number], PolicyRules> = {
    order: { queueSort: (a, b) => queue().rankOf(a) - queue().rankOf(b) },
    hold: { hold: (_view, job) => queue().holds.get(job) },
    filter: { filter: (view, pod, node) => placement(view, pod, node).reason },
    score: {
      preScore: (view, pod, nodes) => {
        for (const node of nodes) placement(view, pod, node, nodes);
      },
      score: (view, pod, node) => placement(view, pod, node).score,
    },
    gpus: { chooseGpus: (view, pod, node) => placement(view, pod, node, [node]).gpus },
    preempt: {
      preempt: (view, job) =>
        ask("preempt", view, { job: job.id }, ({ preempt }) =>
          readJobs("preempt", preempt ?? [], jobs.running, "running"),
        ),
    },
  };
  const following: PolicyRules = {
    started: (job) => changes.noteJob(job, "running"),
    ended: (job) => changes.noteJob(job, "ended"),
  };
  return Object.assign(following, ...decisions.map((decision) => byDecision[decision]));
}

/** Either can hold a job or reject a node. */
function withQueueRule(own: PolicyRules, { hold, filter }: PolicyRules): PolicyRules {
  return {
    ...own,
    hold: (view, job) => own.hold?.(view, job) ?? hold?.(view, job),
    ...(filter && { filter: (view, pod, node) => filter(view, pod, node) ?? own.filter?.(view, pod, node) }),
  };
}

interface QueuePlan {
  readonly pass: number;
  readonly holds: ReadonlyMap<PolicyJob, string>;
  rankOf(job: PolicyJob): number;
}

/** Returns a function that asks once for each pass over the queue. */
function queuePlans({ jobs, view }: PolicyContext, ask: Ask): () => QueuePlan {
  let plan: QueuePlan | undefined;
  const read = ({ order, hold }: Fields): QueuePlan => {
    const ranks = new Map(
      readJobs("order", order ?? [], jobs.waiting, "waiting").map((job, rank) => [job, rank]),
    );
    return {
      pass: jobs.pass,
      holds: readHolds(hold ?? {}, jobs.waiting),
      rankOf: (job) => ranks.get(job) ?? ranks.size,
    };
  };
  return () => {
    if (plan?.pass !== jobs.pass) plan = ask("queue", view, {}, read);
    return plan;
  };
}

/**
 * Returns a function that gives the answer for one node. If it has to ask, it includes the nodes that will be needed
 * next: by default, those with enough free resources. A dry run changes its view after each node, so it includes none.
 */
function placements(context: PolicyContext, changes: Changes, ask: Ask, isScoring: boolean) {
  const attempts = new WeakMap<
    SchedulerView,
    { pod: PodInfo; version: number; atUs: number; answers: Map<number, NodeRating> }
  >();
  return (view: SchedulerView, pod: PodInfo, node: number, next?: Iterable<number>): NodeRating => {
    // Both versions only increase, so their sum changes whenever one of them does.
    const [version, atUs] = [view.version + context.jobs.version, context.now()];
    let attempt = attempts.get(view);
    if (attempt?.pod !== pod || attempt.version !== version || attempt.atUs !== atUs) {
      attempt = { pod, version, atUs, answers: new Map() };
      attempts.set(view, attempt);
    }
    const { answers } = attempt;
    if (!answers.has(node)) {
      const dryRun = view !== context.view;
      const isWanted = (one: number): boolean => one === node || (!dryRun && hasCapacity(view, pod, one));
      const nodes = [...(next ?? view.nodeOrder.filter(isWanted))].filter((one) => !answers.has(one));
      const candidates = nodes.map((one) => view.node(one).name);
      const fields = { pod: changes.describePod(pod), candidates, dryRun };
      const results = ask("place", view, fields, (answer) => readPlacements(answer, candidates, isScoring));
      for (const [index, result] of results.entries()) answers.set(nodes[index] ?? node, result);
    }
    return present(answers.get(node), "the program has answered for the node");
  };
}

function hasCapacity(view: SchedulerView, { shape }: PodInfo, node: number): boolean {
  return shape.requests.every(
    ({ resource, amount }) => view.requested(node, resource) + amount <= view.allocatable(node, resource),
  );
}

function withStderr(error: unknown, stderr: string): string {
  const { message } = error as Error;
  return stderr === "" ? message : `${message}\nThe end of its stderr:\n${stderr.replace(/^/gm, "  ")}`;
}

/** Returns the lines of the file in a traceback of Python, the innermost first. */
function linesInTraceback(stderr: string, file: string): number[] {
  const frames = [...stderr.matchAll(/^ *File "(.*)", line (\d+)/gm)];
  const own = frames.filter(([, path = ""]) => basename(path) === basename(file));
  return [...new Set(own.map(([, , line]) => Number(line)).reverse())];
}
