/** Makes the errors of a user's policy point at the line in the policy file, instead of at the scheduler that called it. */
import { PolicyRunError } from "../base/policy-run-error.ts";
import type { JobRules } from "./framework/jobs.ts";
import type { Plugin, PluginFactory } from "./framework/plugin.ts";

export interface PolicySource {
  /** The path as the user gave it. */
  readonly file: string;
  /** The forms in which a stack can name the file: its real path and its URL. */
  readonly stackNames: readonly string[];
  readonly text: string;
}

export function withLocatedErrors(factory: PluginFactory, source: PolicySource): PluginFactory {
  const locate = (cause: unknown, point: string): PolicyRunError => {
    if (cause instanceof PolicyRunError) return cause;
    const lines = linesOnStack(cause, source);
    return new PolicyRunError(source.file, lines.length > 0 ? lines : [lineOfPoint(point, source)], cause);
  };
  const guarded =
    <Args extends unknown[], Result>(point: string, call: (...args: Args) => Result) =>
    (...args: Args): Result => {
      try {
        return call(...args);
      } catch (cause) {
        throw locate(cause, point);
      }
    };
  const guardedJobRules = ({ queueSort, hold, preempt, started, ended }: JobRules): JobRules => ({
    ...(queueSort && { queueSort: guarded("queueSort", queueSort) }),
    ...(hold && { hold: guarded("hold", hold) }),
    ...(preempt && { preempt: guarded("preempt", preempt) }),
    ...(started && { started: guarded("started", started) }),
    ...(ended && { ended: guarded("ended", ended) }),
  });
  return {
    ...factory,
    create: guarded("create", (args, context): Plugin => {
      const plugin = factory.create(args, context);
      const { filter, preScore, score, normalizeScore, chooseGpus, reserve, jobRules } = plugin;
      // A plugin that is an instance of a class would lose its methods in a copy.
      if (Object.getPrototypeOf(plugin) !== Object.prototype) return plugin;
      return {
        ...plugin,
        ...(filter && { filter: guarded("filter", filter.bind(plugin)) }),
        ...(preScore && { preScore: guarded("preScore", preScore.bind(plugin)) }),
        ...(score && { score: guarded("score", score.bind(plugin)) }),
        ...(normalizeScore && { normalizeScore: guarded("normalizeScore", normalizeScore.bind(plugin)) }),
        ...(chooseGpus && { chooseGpus: guarded("chooseGpus", chooseGpus.bind(plugin)) }),
        ...(reserve && { reserve: guarded("reserve", reserve.bind(plugin)) }),
        ...(jobRules && { jobRules: guardedJobRules(jobRules) }),
        locateScoreError: (error) => locate(error, normalizeScore === undefined ? "score" : "normalizeScore"),
      };
    }),
  };
}

/** Returns the lines of the file that the error's stack passes through, the innermost first. */
export function linesOnStack(error: unknown, { stackNames }: Pick<PolicySource, "stackNames">): number[] {
  const frames = error instanceof Error ? (error.stack ?? "").split("\n") : [];
  const own = frames.filter(
    (frame) => /^\s+at /.test(frame) && stackNames.some((name) => frame.includes(`${name}:`)),
  );
  return [...new Set(own.map((frame) => Number(/:(\d+):\d+\)?$/.exec(frame)?.[1] ?? 1)))];
}

/** Finds where the file defines an extension point. An error that is raised after the call has no frame in the file. */
function lineOfPoint(point: string, { text }: PolicySource): number {
  const definition = new RegExp(`(?:^|[{,]|function|const)\\s*${point}\\s*[:(=,]`);
  return Math.max(1, text.split(/\r\n|\n|\r/).findIndex((line) => definition.test(line)) + 1);
}
