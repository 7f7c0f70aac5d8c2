import { candidatesOf } from "../../remedies/workloads/candidates.ts";
import { shorterTolerations } from "../../remedies/workloads/pods.ts";
import { causeSentence, isChange, lastPodText, lostPods } from "../detection/outages.ts";
import { outageTitle } from "../titles.ts";
import { brokenPodsText } from "../trials/broken-pods.ts";
import type { Explanation, Outage, Rule } from "./rule.ts";

export const serviceDown: Rule = {
  summary: "A Service or worker that a failure takes down for a reason without a rule of its own",
  help: {
    description:
      "A zone or node failure takes the Service completely down for longer than failure detection and the application's own failover take. None of the more specific rules explains it.",
    remedy:
      "Run the finding's replay command. Its summary names the causes of the failed requests and the stages of the recovery, each with the setting that controls it.",
  },
  detect: { outage: otherOutage },
  title: outageTitle,
  treatment: {
    candidates: candidatesOf("replicas", "spread", "unpin", "tolerations"),
    mitigation: shorterTolerations,
    spareNodesMax: 1,
    advice: "Replay the trial to see what the Service waits for.",
  },
};

function otherOutage(impact: Outage): Explanation | undefined {
  if (isChange(impact)) return undefined;
  const lost = lostPods(impact);
  if (lost === undefined) return { workloads: impact.target.backends, why: causeSentence(impact) };
  const broken = impact.setup.broken.get(lost.main);
  const others =
    broken === undefined ? lastPodText(impact, lost.main) : ` It also has ${brokenPodsText(broken)}.`;
  return { workloads: lost.workloads, why: `${lost.pods} runs there.${others}` };
}
