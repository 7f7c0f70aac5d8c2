import { nameText } from "../base/words.ts";
import { earlyProxies } from "../scenario/evidence/pod-proxies.ts";
import type { Simplification } from "./shared/definition.ts";
import { type Dependency, fromDependencies } from "./shared/dependencies.ts";
import { FAILED_REQUESTS } from "./shared/metrics.ts";

export const SIMPLIFICATION: Simplification<Dependency> = {
  name: "earlyProxy",
  rank: 390,
  help: {
    description:
      "A proxy container, such as cloud-sql-proxy, works until its pod's longest preStop hook ends.",
    when: "A drain or a rollout stopped a pod whose proxy stops sooner.",
  },
  metrics: FAILED_REQUESTS,
  ...fromDependencies((input) =>
    earlyProxies(input).map(({ of, container }) => ({
      id: `${of} ${container}`,
      users: [of],
      needs: { kind: "noTermination", workload: of },
      text: `a terminating pod of ${nameText(of)} serves without its container ${container}, which is not a native sidecar and stops before the application's preStop hook ends`,
    })),
  ),
};
