/** Recognises the callers that look a name up only once. */

import { YEAR } from "../../base/units/time.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { runs } from "./infer-calls.ts";
import { cacheOf } from "./jvm-cache.ts";

/** Returns the setting with which the caller keeps an address for ever, if it has one. */
export function lastingCacheOf(caller: WorkloadObject, configuration: PodConfiguration): string | undefined {
  const lines = configuration.linesOf(caller).join("\n");
  const isStatic = runs(caller, /nginx/) && /proxy_pass\s/.test(lines) && !/\bresolver\s/.test(lines);
  if (isStatic) return "nginx's proxy_pass without a resolver";
  return cacheOf(caller, configuration).find(({ us }) => us >= YEAR)?.source;
}
