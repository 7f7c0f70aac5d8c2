/** Recognises the callers that look a name up only once. */

import { YEAR } from "../../base/units/time.ts";
import type { WorkloadObject } from "../../kube/api/workloads.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { PROXY_PROGRAMS } from "../balancers/registry.ts";
import { cacheOf } from "./jvm-cache.ts";

/** Returns the setting with which the caller keeps an address for ever, if it has one. */
export function lastingCacheOf(caller: WorkloadObject, configuration: PodConfiguration): string | undefined {
  const lines = configuration.linesOf(caller).join("\n");
  const image = caller.template.spec.containers[0]?.image ?? "";
  const [setting] = PROXY_PROGRAMS.flatMap((proxy) => proxy.staticResolution?.(image, lines) ?? []);
  return setting ?? cacheOf(caller, configuration).find(({ us }) => us >= YEAR)?.source;
}
