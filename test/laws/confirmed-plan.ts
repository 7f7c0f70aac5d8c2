/** The check of law 8: it plans a generated company, and runs the `planned.yaml` on new seeds. */
import { present } from "../../src/base/assert.ts";
import { findPlan } from "../../src/capacity/plan-capacity.ts";
import type { PlanOptions } from "../../src/capacity/plan-options.ts";
import { RandomStreams } from "../../src/engine/random.ts";
import type { Workspace } from "../app/cli/harness.ts";
import { tenantsOf } from "../capacity/tenants.ts";
import { autoscalerOf, nodePool, serviceOf, sizedWorkload, writeScenario } from "../small-scenario.ts";
import type { Finding } from "./law.ts";

/** Each round of the losses has random numbers of its own, as with another seed. */
const ROUNDS = 10;

export async function checkConfirmedPlan(workspace: Workspace, seed: number): Promise<Finding> {
  const random = new RandomStreams("confirmed plans").counted("inputs");
  let count = 0;
  const oneOf = <Value>(...values: Value[]): Value =>
    present(values[Math.floor(random.uniform(seed, count++) * values.length)], "there is a value");
  const isAutoscaled = oneOf(true, false);
  const tenants = tenantsOf(seed);
  const objects = [
    sizedWorkload("web", oneOf(3, 4), 1),
    sizedWorkload("medium", oneOf(2, 3, 5), oneOf(1.5, 2)),
    sizedWorkload("large", oneOf(1, 2, 3), oneOf(3, 4)),
    serviceOf("web"),
    ...(isAutoscaled ? [autoscalerOf("web", oneOf(8, 20))] : []),
    ...tenants.objects,
  ];
  const shape = { steps: [{ at: "90s", times: oneOf(1, 1.5) }] };
  const workload = {
    objects,
    traffic: [{ service: "default/web", from: { metro: "100/s" }, ...(isAutoscaled && { shape }) }],
    ...(isAutoscaled && {
      load: [oneOf<object>({ busy: "50%" }, { of: "deployment/default/web", cpu: "20ms" })],
    }),
  };
  const pools = [nodePool("app", oneOf(1, 2), { allocatable: { cpu: oneOf("6", "8"), memory: "32Gi" } })];
  const { isolation } = tenants;
  const file = writeScenario(workspace, { a: pools, b: pools, c: pools }, [], { workload, isolation });
  const growth = oneOf<PlanOptions>({}, { load: 1.5, scaleFixed: true }, { growth: 0.2, months: 2 });
  const drained = oneOf(0, 1, 1);
  const options: PlanOptions = { out: `${file}-plan`, survive: ["anyCentre"], drained, ...growth };
  const { planned } = await findPlan(file, options, { workers: 0 });
  if (planned === undefined) return { isDecided: false, violations: [] };
  const { text } = planned;
  const path = workspace.write("planned.yaml", text);
  const { code, stdout, stderr } = await workspace.inFolder(
    "run",
    path,
    "--seed",
    "new",
    "--replications",
    `${3 * ROUNDS}`,
  );
  const violations = [
    code !== 0 && { growth, drained, isAutoscaled, isolation, stdout, stderr },
    drained > 0 && !text.includes("drain:") && "no drain",
    (growth.load ?? growth.months) && !/traffic: 1\.(5|44)\b/.test(text) && "today's traffic",
    /except:|enabled: false/.test(text) && "an exception, or no HPA",
  ];
  return { isDecided: true, violations: violations.filter(Boolean) };
}
