import { expect, it } from "vitest";
import type { ImportanceLevel } from "../../src/base/check/result.ts";
import { MINUTE } from "../../src/base/units/time.ts";
import { NO_CONFIG } from "../../src/check/config.ts";
import { reviewCheck } from "../../src/check/review.ts";
import type { CheckSettings } from "../../src/check/types.ts";
import { application, document, ZONE } from "./fixes/applications.ts";
import { assessed } from "./harness.ts";

const PIN = { nodeSelector: { [ZONE]: "zone-a" } };
const SINGLE = application("db");
const PINNED = application("db", { spec: { replicas: 2 }, pod: PIN });
const CALLER = application("web", {
  spec: { replicas: 2 },
  container: { env: [{ name: "DATABASE_URL", value: "http://db:80" }] },
});
const AUTOSCALER = document("autoscaling/v2", "HorizontalPodAutoscaler", "db", {
  scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "db" },
  minReplicas: 2,
  maxReplicas: 4,
});

const stated = (levels: Record<string, ImportanceLevel>) => ({
  importance: Object.entries(levels).map(([of, level]) => ({ of, level, file: "seatrial.yaml", line: 1 })),
});
const objective = (minutes: number, severity: "critical" | "warning" = "critical") => ({
  objectives: [{ of: "service/default/db", atMostUs: minutes * MINUTE, severity }],
});

it.each<[string, string, Partial<CheckSettings>, string[]]>([
  ["a single replica", SINGLE, {}, []],
  ["an important Service", SINGLE, stated({ "service/default/db": "critical" }), ["importance"]],
  ["an important workload", SINGLE, stated({ "deployment/default/db": "critical" }), ["importance"]],
  [
    "an annotation, also against an entry",
    application("db", { annotations: { "seatrial.dev/importance": "critical" } }),
    stated({ "*/*": "auxiliary" }),
    ["importance"],
  ],
  [
    "an auxiliary Service that an important one calls",
    SINGLE + CALLER,
    stated({ "*/*": "auxiliary", "service/default/web": "critical" }),
    ["importance"],
  ],
  ["a missed objective that the single replica explains", SINGLE, objective(2), ["objective"]],
  ["an objective that is met", SINGLE, objective(20), []],
  ["an objective that only warns", SINGLE, objective(2, "warning"), []],
  ["replicas in one zone", PINNED, {}, ["redundancy"]],
  ["auxiliary replicas in one zone", PINNED, stated({ "*/*": "auxiliary" }), ["redundancy"]],
  ["an autoscaler's replicas in one zone", application("db", { pod: PIN }) + AUTOSCALER, {}, ["redundancy"]],
])("the gate of intent decides %s", async (_, manifests, wishes, expected) => {
  const result = await assessed(manifests, { ...wishes, gate: "intent" });
  const settings = { ...NO_CONFIG.settings, gate: "intent" } as const;
  const { findings, passed } = reviewCheck(result, { config: { ...NO_CONFIG, settings } });
  expect(findings.some(({ figures }) => figures.downSeconds > 300)).toBe(true);
  expect(findings.flatMap(({ fails, intent }) => (fails ? intent?.kind : []))).toEqual(expected);
  expect(passed).toBe(expected.length === 0);
});
