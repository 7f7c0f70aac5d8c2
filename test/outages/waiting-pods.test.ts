import { expect, it } from "vitest";
import { resultOf, rto, specOf, spread, ZONE } from "../assessment/challenge/support.ts";
import { app } from "./company.ts";

const pod = spread("web", ZONE, "DoNotSchedule");
const API = app("api", 3, { pod: spread("api", ZONE, "DoNotSchedule") });
const TERM = { topologyKey: ZONE, labelSelector: { matchLabels: { app: "web" } } };
const AVOIDS_WEB = {
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [TERM] } },
};
const objectives = [rto("deployment/default/web")];

it.each([
  ["one of three waits for its zone", app("web", 3, { pod }), ["a"], objectives, false],
  ["anti-affinity keeps them apart", app("web", 3, { pod: AVOIDS_WEB }), ["a"], objectives, false],
  ["there is no objective", app("web", 3, { pod }), ["a"], [], false],
  ["two of three wait", app("web", 3, { pod }), ["a", "b"], [{ ...objectives[0], under: undefined }], true],
  ["the objective is about another workload", [...app("web", 3), ...API], ["a"], objectives, false],
  ["they serve no request", [...app("web", 3), ...API.slice(0, 1)], ["a"], [rto("*")], false],
  ["the nodes are full", app("web", 3, { cpu: 5 }), ["a"], objectives, false],
])(
  "Pending replicas are harm only below half of a Service's pods: %s",
  async (_, objects, centres, own, warns) => {
    const failures = centres.map((centre) => ({ kind: "power", scope: { centre }, at: "3m" }));
    const spec = specOf(objects, { horizon: "12m", failures, objectives: own }, {}, { a: 1, b: 1, c: 1 });
    const { answer } = await resultOf(spec, { replications: 1, challenge: false });
    expect(answer.judgement.reasons.some(({ kind }) => kind === "badState")).toBe(warns);
  },
);
