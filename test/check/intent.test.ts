/** Finds the intent that hand-made symptoms contradict. The Service of web calls that of db. */
import { expect, it } from "vitest";
import { intentFinder } from "../../src/check/intent.ts";
import type { Symptom } from "../../src/check/trials/types.ts";
import type { CheckSettings } from "../../src/check/types.ts";
import { DB, type Partly, partly, SERVICE, seconds, WEB } from "../hand-made.ts";

const DB_SERVICE = "service/shop/db";
const WITHOUT_SERVICE = {
  workloads: [DB],
  involved: [DB],
  severity: "critical",
  trial: {},
  figures: { degradedSeconds: 300 },
} as const;
const OUTAGE = { ...WITHOUT_SERVICE, service: DB_SERVICE };
const named = (name: string) => ({ metadata: { namespace: "shop", name } });

function intentOf(symptom: Partly<Symptom>, settings: Partly<CheckSettings> = {}, replicas = 1) {
  const find = intentFinder(
    partly({ settings: { gate: "intent", ...settings } }),
    partly({ fields: new Map(), facts: { objects: [{ kind: "StatefulSet", ...named("db"), replicas }] } }),
    partly({
      backends: new Map([
        [DB_SERVICE, [DB]],
        ["service/shop/both", [DB, WEB]],
        ["service/shop/other", [WEB]],
      ]),
    }),
    partly({
      observations: [OUTAGE],
      objectives: settings.objectives ?? [],
      withDependents: (all: readonly string[]) => (all.includes(DB_SERVICE) ? [...all, SERVICE] : [...all]),
    }),
  );
  return find([partly<Symptom>(symptom)]);
}

it.each<[string, Partly<Symptom>, number, boolean]>([
  ["one replica", {}, 1, false],
  ["two replicas", {}, 2, true],
  ["a Service with two workloads", { service: "service/shop/both" }, 1, true],
  ["two involved workloads", { involved: [DB, WEB] }, 1, true],
  ["a single pod, whatever else is involved", { involved: [DB, WEB], hasOnePod: true }, 1, false],
  ["the cluster itself", { workloads: [] }, 1, true],
  ["a PodDisruptionBudget", { object: "poddisruptionbudget/shop/db" }, 1, true],
  ["another object", { object: DB }, 1, false],
])("decides whether redundancy is intended for %s", (_, symptom, replicas, isIntended) => {
  expect(intentOf({ ...OUTAGE, ...symptom }, {}, replicas)?.kind).toBe(isIntended ? "redundancy" : undefined);
});

it.each([
  [DB, "critical", DB_SERVICE],
  [SERVICE, "critical", SERVICE],
  [SERVICE, "auxiliary", undefined],
  ["service/shop/both", "critical", undefined],
] as const)("with %s stated as %s, finds the importance of %s", (of, level, subject) => {
  expect(intentOf(OUTAGE, { importance: [{ of, level }] })).toEqual(
    subject && { kind: "importance", of: subject, severity: "critical" },
  );
});

it.each([
  ["service/shop/both", "importance"],
  ["service/shop/other", undefined],
])("relates a symptom without a Service to the important %s: %s", (of, kind) => {
  expect(intentOf(WITHOUT_SERVICE, { importance: [{ of, level: "critical" }] })?.kind).toBe(kind);
});

it("gives a missed objective the lesser severity, and prefers the most severe intent", () => {
  const objective = (severity: "warning" | "critical") => ({
    objectives: [{ of: SERVICE, atMostUs: seconds(60), severity }],
  });
  const missed = { kind: "objective", of: SERVICE, severity: "warning" };
  expect(intentOf(OUTAGE, objective("warning"))).toEqual(missed);
  expect(intentOf({ ...OUTAGE, severity: "warning" }, objective("critical"))).toEqual(missed);
  expect(intentOf(OUTAGE, objective("warning"), 2)).toEqual({ kind: "redundancy", severity: "critical" });
});
