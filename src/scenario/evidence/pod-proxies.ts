/** Finds the proxies that stop before the application in their pod. Each container is signalled after its own hook. */

import { type Micros, SECOND } from "../../base/units/time.ts";
import { nameText } from "../../base/words.ts";
import type { HiddenDependency } from "../../cluster/model/dependencies.ts";
import type { Container } from "../../kube/api/containers.ts";
import { preStopSeconds } from "../../kube/api/pods.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { anySign } from "../applications/signs.ts";
import type { Evidence } from "./hosts.ts";
import { timerUs } from "./manifests.ts";

const STORE_PROXY = anySign(({ proxies }) => proxies);
/** Requests pass through these programs, which accept no connection after their stop signal. */
const PROXY = new RegExp(
  `(?:^|/)(?:(?:cloud-?sql|gce|alloydb-auth|oauth2)-proxy|${STORE_PROXY}|haproxy|nginx(?:-unprivileged)?)(?:[:@]|$)`,
);
/** Google's proxies can delay that. `--max-sigterm-delay` and v1's `-term_timeout` end with the last open connection. */
const DELAY = /min[-_]sigterm[-_]delay[= ]["']?([\w.]+)/i;

export function earlyProxies({ graph, configuration }: Evidence): HiddenDependency[] {
  return graph.running.flatMap((workload) => {
    const [of, { containers }] = [subjectOf(workload), workload.template.spec];
    const servesUs = Math.max(0, ...containers.filter(({ image }) => !PROXY.test(image)).map(hookUs));
    return containers.flatMap((proxy): HiddenDependency[] => {
      // A hook that does not sleep may wait for the application.
      if (!PROXY.test(proxy.image) || (proxy.preStop !== undefined && hookUs(proxy) === 0)) return [];
      const delay = /sql-proxy|alloydb/.test(proxy.image)
        ? DELAY.exec(configuration.linesOf(workload).join("\n"))
        : null;
      if (hookUs(proxy) + timerUs(delay?.[1] ?? "") >= servesUs) return [];
      const text = `a terminating pod of ${nameText(of)} serves without its container ${proxy.name}, which is not a native sidecar and stops before the application's preStop hook ends`;
      return [{ name: "earlyProxy", users: [of], needs: { kind: "noTermination", workload: of }, text }];
    });
  });
}

function hookUs({ preStop }: Container): Micros {
  return preStopSeconds(preStop) * SECOND;
}
