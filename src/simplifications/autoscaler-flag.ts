import { unsimulatedAutoscalerFlags } from "../scenario/evidence/cluster-autoscaler.ts";
import type { Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { REQUESTS, RESPONSE_TIMES } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "autoscalerFlag",
  rank: 450,
  help: {
    description:
      "A flag of the Cluster Autoscaler that has no field, such as `--new-pod-scale-up-delay` or a `--nodes` below the scenario's `max`, holds back no scale-up.",
    when: "The autoscaler added a node.",
  },
  metrics: [...REQUESTS, ...RESPONSE_TIMES, "fullCapacity"],
  warnings: {
    autoscalerFlag: { about: "A flag of the Cluster Autoscaler that limits scale-ups is not simulated." },
  },
  ...fromDependencies((input) =>
    unsimulatedAutoscalerFlags(input).map((flag) => ({
      id: flag,
      users: ["cluster"],
      needs: { kind: "noScaleUp" },
      text: `the Cluster Autoscaler is not held back by ${flag}`,
    })),
  ),
};
