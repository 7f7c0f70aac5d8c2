/** Law 12 for stores. Consecutive seeds take the facts in turn. The failure and the size of the cluster are random. */
import { isDeepStrictEqual } from "node:util";
import { present } from "../../src/base/assert.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import { resultOf, rto, specOf } from "../assessment/challenge/support.ts";
import { client, DB, STORE_FACTS, strimzi } from "../scenario/applications/stores.ts";
import { testLaw } from "./law.ts";

interface Fact {
  readonly objects: readonly object[];
  readonly spec?: object;
  readonly workload?: object;
  readonly stated: object;
  readonly denied: object;
  /** The subject of the objective, if it is not `DB`. */
  readonly of?: string;
  readonly harms?: string;
}

const BROKERS = "statefulset/default/k-p";
const TOPICS = [
  { name: "orders", replicas: 3 },
  { name: "audit", replicas: 2 },
];
const withTopics = (topics: readonly object[]) => ({ applications: { rules: [{ of: BROKERS, topics }] } });
const aurora = (more = {}) => ({
  external: [{ name: "db", preset: "aurora", centres: ["a", "b"], witness: "c", ...more }],
});

const FACTS = Object.entries<Fact>({
  ...STORE_FACTS,
  "several KafkaTopics": {
    objects: strimzi({ "min.insync.replicas": 2 }, TOPICS),
    of: BROKERS,
    stated: withTopics(TOPICS),
    denied: withTopics(TOPICS.slice(0, 1)),
  },
  "a former primary that reads": {
    objects: client("web", {}),
    of: "deployment/default/web",
    spec: {
      ...aurora(),
      actors: [{ name: "move", at: "70s", do: [{ switchover: { of: "external/db", to: "b" } }] }],
    },
    workload: { calls: [{ from: "deployment/default/web", to: "default/db", keepAliveFraction: 1 }] },
    stated: aurora({ formerPrimary: "reads" }),
    denied: aurora({ formerPrimary: "refuses" }),
  },
});

testLaw("stating what the manifests show of a store changes no result", {
  seeds: Array.from({ length: FACTS.length }, (_, index) => index),
  decidedFractionMin: 0.6,
  async check(seed) {
    const [name, { objects, spec, workload = {}, stated, denied, harms, of = DB }] = present(
      FACTS[seed % FACTS.length],
      "every seed has a fact",
    );
    const random = new RandomStreams(`stated-stores/${seed}`).stream("choices");
    const failure = {
      kind: ["power", "power", "isolate"][random.below(3)],
      scope: { eachCentre: true },
      at: `${150 + random.below(60)}s`,
      ...(random.below(2) === 0 && { for: "2m" }),
      separateRuns: true,
    };
    const count = 2 + random.below(2);
    const objectives = [
      rto(of, { atMost: "100s" }),
      ...(harms === "rpo" ? [rto(DB, { metric: "rpo", atMost: "0s" })] : []),
    ];
    const outcomeOf = async (more: object) => {
      const fields = { ...spec, seed, horizon: "8m", failures: [failure], objectives, ...more };
      const { answer } = await resultOf(specOf(objects, fields, workload, { a: count, b: count, c: count }), {
        replications: 1,
      });
      return { status: answer.verdict.status, reasons: answer.judgement.reasons, recovery: answer.recovery };
    };
    const [shown, written, without] = [await outcomeOf({}), await outcomeOf(stated), await outcomeOf(denied)];
    return {
      isDecided: !isDeepStrictEqual(shown.recovery, without.recovery),
      violations: isDeepStrictEqual(shown, written) ? [] : [{ name, failure, shown, written }],
    };
  },
});
