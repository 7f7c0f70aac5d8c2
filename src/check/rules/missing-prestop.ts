import { secondsText } from "../../base/units/duration-text.ts";
import { SECOND } from "../../base/units/time.ts";
import { subjectText } from "../../base/words.ts";
import { preStopSeconds } from "../../kube/api/pods.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { KNOWN_PRODUCTS } from "../../products/known-products.ts";
import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { causesOfDrops, droppingWorkload } from "../detection/changes.ts";
import { isChange } from "../detection/outages.ts";
import { specOf } from "../detection/workload-facts.ts";
import { outageTitle } from "../titles.ts";
import { type Explanation, type Impact, type Rule, rated } from "./rule.ts";

const DRAIN_SETTINGS = KNOWN_PRODUCTS.meshes.simulated.map(
  ({ name, drainSetting }) => `${name}'s \`${drainSetting.split("/").at(-1)}\``,
);

export const missingPrestop: Rule = {
  summary: "Terminating pods that exit while they still get requests",
  help: {
    description:
      "When a pod is deleted, the kubelet sends SIGTERM while kube-proxy and load balancers are still removing the pod from their endpoints. If the application exits at once, the requests that arrive in between fail. This happens in every rollout and drain.",
    remedy: `Delay SIGTERM with a \`preStop\` hook. If the application keeps serving after SIGTERM, say so in \`spec.workload.timings\` of seatrial.yaml. The proxy of a mesh must outlive the hook: make it a native sidecar, or set ${DRAIN_SETTINGS.join(" or ")}.`,
    example: `containers:
  - name: example
    lifecycle:
      preStop:
        sleep: { seconds: 5 }`,
  },
  detect: { inTrial: (impact, isOutage) => (isOutage ? [] : rated("info", earlyExit(impact))) },
  title: outageTitle,
  hintText: "can drop requests in a rollout",
  treatment: {
    candidates: candidatesOf("preStop"),
    advice:
      "Keep serving for a few seconds after the pod is deleted, with a preStop hook or in the application.",
  },
};

function earlyExit(impact: Impact): Explanation | undefined {
  const workload = droppingWorkload(impact, ["exitedEarly", "lateDeregistration"]);
  if (workload === undefined || !isChange(impact)) return undefined;
  const { setup, target } = impact;
  const name = subjectText(workload);
  const { containers: all, meshProxy } = specOf(setup, workload);
  const containers = meshProxy
    ? all.filter((container) => !KNOWN_PRODUCTS.meshes.injectors.has(container.name))
    : all;
  const hasHook = containers.some(({ preStop }) => preStop !== undefined);
  const hook = hasHook ? `The preStop hook of ${name} is too short` : `${name} has no preStop hook`;
  const isHeadless = setup.objects
    .get("Service")
    ?.some((one) => one.kind === "Service" && one.headless && subjectOf(one) === target.service);
  const sender = causesOfDrops(impact).has("lateDeregistration")
    ? "the load balancer has"
    : isHeadless
      ? "clients with cached DNS answers have"
      : "the proxies have";
  const early = `A pod that exits on SIGTERM is gone before ${sender} stopped sending to it.`;
  const sleepUs = SECOND * Math.max(...containers.map(({ preStop }) => preStopSeconds(preStop)));
  const proxy = meshProxy?.outlivesApplication === false ? meshProxy : undefined;
  const why =
    proxy !== undefined && proxy.drainUs < sleepUs
      ? `The ${proxy.mesh} proxy of ${name} is no native sidecar. It exits ${proxy.drainUs === 0 ? "at once" : `after ${secondsText(proxy.drainUs / SECOND)}`}, during the preStop hook and before ${sender} stopped sending to the pod.`
      : `${hook}. ${early}${proxy?.drainUs ? ` Its ${proxy.mesh} proxy runs on and answers with errors.` : ""}`;
  const field = { object: workload, setting: "lifecycle.preStop" } as const;
  return { workloads: [workload], why, field, ...(proxy === undefined && { needsEarlyExit: true }) };
}
