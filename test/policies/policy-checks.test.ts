/** Tests what `definePolicy` says about errors that a type checker would have found. */
import { describe, expect, expectTypeOf, it } from "vitest";
import { RandomStreams } from "../../src/engine/random.ts";
import { ResourceTable } from "../../src/policies/framework/resources.ts";
import { definePolicy } from "../../src/policies/policy.ts";
import { registryWith } from "../../src/policies/registry.ts";
import { withUnseededWarning } from "../../src/policies/unseeded.ts";

const context = { streams: new RandomStreams("checks"), resources: new ResourceTable() };
const created = (fields: object, args?: object) =>
  definePolicy({ name: "P", ...fields }).create(args, context);
const score = () => 0;

describe("a policy", () => {
  it.each<[object, RegExp]>([
    [{ score, filtre: () => "no" }, /"filtre".*did you mean "filter"/],
    [{ score, normaliser: "byMax" }, /"normaliser".*did you mean "normalizer"/],
    [{ create: () => ({ score, postFilter: () => {} }) }, /"postFilter"/],
    [{ create: () => ({ score }), filter: () => "no" }, /filter.*create/],
    [{ create: () => ({ score, backfilling: { hold: () => "no" } }) }, /"backfilling"/],
    [{ score, preScore: async () => {} }, /preScore is async/],
    [{ filter: () => undefined, preScore: () => {} }, /preScore.*\bscore/],
  ])("gets a warning for a field without effect (%#)", (fields, warning) => {
    const { warnings } = created(fields);
    expect(warnings).toEqual([expect.stringMatching(warning)]);
    expect(warnings?.[0]).toMatchSnapshot();
  });

  it("gets no warning for state beside its functions", () => {
    expect(created({ create: () => ({ score, count: 0, started: 0, hold: 5, placed: [1] }) })).toMatchObject({
      warnings: [],
      jobRules: {},
    });
  });

  it("gets no warning if create returns nothing, so that its own functions apply", () => {
    expect(created({ create: () => undefined, score }).warnings).toEqual([]);
  });

  it("may have the name of a built-in policy only if an earlier release allowed that", () => {
    const own = definePolicy({ name: "Fcfs", score });
    expect(registryWith([own]).get("Fcfs")).toBe(own);
    expect(() => registryWith([own, own])).toThrow("already registered");
    expect(() => registryWith([definePolicy({ name: "BestFit", score })])).toThrow("already registered");
  });

  it.each([
    ["score: () => Math.floor(Math.random() * 100)", true],
    ["import random\nrandom.shuffle(jobs)", true],
    ['import random\nrandom.seed(start["seed"])', false],
    ["score: () => 0, // It never calls Math.random().", false],
  ])("with the text %j gets a warning and a run that counts as random: %s", (text, isUnseeded) => {
    const streams = new RandomStreams("unseeded");
    const plugin = withUnseededWarning(definePolicy({ name: "P", score }), text).create(
      {},
      { ...context, streams },
    );
    expect([plugin.warnings?.length, streams.used().length]).toEqual(isUnseeded ? [1, 1] : [0, 0]);
  });

  it.each([
    [{ create: () => ({ score, hold: { hold: () => "no" } }) }, "hold is object, expected a function"],
    [{ filter: async () => undefined }, "filter is async"],
    [{ create: async () => ({ score }) }, "create is async"],
    [{ create: () => ({ queuesort: score }) }, "but found queuesort"],
    [{ create: () => ({ score }), args: { limit: 4 } }, "expected args such as"],
    [{ score, args: { limit: { default: 4 } } }, "expected a create function"],
  ])("is refused if it cannot decide anything: %o", (fields, message) => {
    expect(() => created(fields)).toThrow(message);
  });
});

describe("the arguments of a policy", () => {
  const received: unknown[] = [];
  const policy = definePolicy({
    name: "P",
    args: {
      limit: { default: 4, min: 1 },
      by: { default: "cpu", choices: ["cpu", "memory"] },
      users: { default: ["a"] },
    },
    create: (_context, args) => {
      expectTypeOf(args).toEqualTypeOf<{
        readonly limit: number;
        readonly by: "cpu" | "memory";
        readonly users: readonly string[];
      }>();
      received.push(args);
      return { score };
    },
  });

  it("have their defaults unless the scenario sets them", () => {
    policy.create({ limit: 2 }, context);
    expect(received).toEqual([{ limit: 2, by: "cpu", users: ["a"] }]);
  });

  it.each([
    [{ limit: "2" }, /args.limit: .*"2"/],
    [{ limit: 0 }, /args.limit: .*\b1\b/],
    [{ by: "gpu" }, /args.by: .*cpu, memory/],
    [{ users: [1] }, /args.users: /],
    [{ limt: 2 }, /args.limt: /],
  ])("are refused if they are %j", (args, message) => {
    expect(() => policy.create(args, context)).toThrow(message);
    expect(() => policy.create(args, context)).toThrowErrorMatchingSnapshot();
  });
});
