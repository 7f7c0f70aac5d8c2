/** Finds the proxies that stop before the application in their pod. Each container is signalled after its own hook. */

import { type Micros, SECOND } from "../../base/units/time.ts";
import type { Container } from "../../kube/api/containers.ts";
import { preStopSeconds } from "../../kube/api/pods.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import { anySign } from "../applications/signs.ts";
import { imagesNamed, PROXY_PROGRAMS } from "../balancers/registry.ts";
import type { CompiledInput } from "./compiled-input.ts";
import { timerUs } from "./manifests.ts";

const STORE_PROXY = anySign(({ proxies }) => proxies);
/** Requests pass through these programs, which accept no connection after their stop signal. */
const PROXY = imagesNamed([
  /(?:cloud-?sql|gce|alloydb-auth|oauth2)-proxy/,
  new RegExp(STORE_PROXY),
  ...PROXY_PROGRAMS.flatMap(({ abruptImageName }) => abruptImageName ?? []),
]);
/** Google's proxies can delay that. `--max-sigterm-delay` and v1's `-term_timeout` end with the last open connection. */
const DELAY = /min[-_]sigterm[-_]delay[= ]["']?([\w.]+)/i;

interface EarlyProxy {
  readonly of: string;
  readonly container: string;
}

export function earlyProxies({ graph, configuration }: CompiledInput): EarlyProxy[] {
  return graph.running.flatMap((workload) => {
    const [of, { containers }] = [subjectOf(workload), workload.template.spec];
    const servesUs = Math.max(0, ...containers.filter(({ image }) => !PROXY.test(image)).map(hookUs));
    return containers.flatMap((proxy): EarlyProxy[] => {
      // A hook that does not sleep may wait for the application.
      if (!PROXY.test(proxy.image) || (proxy.preStop !== undefined && hookUs(proxy) === 0)) return [];
      const delay = /sql-proxy|alloydb/.test(proxy.image)
        ? DELAY.exec(configuration.linesOf(workload).join("\n"))
        : null;
      if (hookUs(proxy) + timerUs(delay?.[1] ?? "") >= servesUs) return [];
      return [{ of, container: proxy.name }];
    });
  });
}

function hookUs({ preStop }: Container): Micros {
  return preStopSeconds(preStop) * SECOND;
}
