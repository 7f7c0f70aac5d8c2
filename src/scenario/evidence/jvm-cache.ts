/** Lets the DNS cache of a JVM decide how long callers keep the old address of an external service. */
import { withNamespace } from "../../base/metrics/subject.ts";
import { SECOND, YEAR } from "../../base/units/time.ts";
import { subjectText } from "../../base/words.ts";
import type { Model } from "../../cluster/model/model.ts";
import type { KubernetesObject } from "../../kube/api/objects.ts";
import type { PodConfiguration } from "../../kube/read/pod-configuration.ts";
import { subjectOf } from "../../kube/rules/workload-kinds.ts";
import type { WrittenObjects } from "../compile/objects.ts";
import { EXTERNAL_PRESETS } from "../external/presets.ts";
import { durationUs } from "../scalars.ts";
import type { ExternalInput } from "../schema/external.ts";
import { type Timer, type TimerContext, warnOfOptimism, withTimer } from "./timers.ts";

export interface Callers {
  readonly loaded: WrittenObjects;
  readonly discovery: Model["discovery"];
}

/** In the order of sun.net.InetAddressCachePolicy. The first is a security property, which `-D` does not set. */
const PROPERTIES = [
  /^[ \t]*(networkaddress\.cache\.ttl)\s*=\s*(-?\d{1,9})/m,
  /-D(sun\.net\.inetaddr\.ttl)=["']?(-?\d{1,9})/,
];

export function withJvmCache(input: ExternalInput, all: Callers, context: TimerContext): ExternalInput {
  const usual = input.dnsTtl ?? EXTERNAL_PRESETS[input.preset ?? ""]?.dnsTtl;
  // Without a TTL, the address stays the same in a failover.
  if (usual === undefined) return input;
  const callers = callersOf(input, all);
  const caches = callers
    .flatMap((one) => cacheOf(one, all.loaded.configuration))
    .filter(({ us }) => us > durationUs(usual));
  if (caches.length === callers.length) return withTimer(input, "dnsTtl", caches, context);
  for (const { source } of caches)
    warnOfOptimism("dnsTtl", `all callers share a dnsTtl of ${usual}, but ${source} is longer`, context);
  return input;
}

export function callersOf(
  input: ExternalInput,
  { loaded: { objects }, discovery }: Callers,
): KubernetesObject[] {
  const name = withNamespace(input.service ?? input.name);
  const names = new Set(
    discovery?.calls.flatMap(({ from, namespace, service }) =>
      `${namespace}/${service}` === name ? from : [],
    ),
  );
  return objects.filter((one) => names.has(subjectOf(one)));
}

export function cacheOf(workload: KubernetesObject, configuration: PodConfiguration): Timer[] {
  const text = configuration.linesOf(workload).join("\n");
  const [, property, seconds] = PROPERTIES.map((one) => one.exec(text)).find(Boolean) ?? [];
  if (seconds === undefined) return [];
  const source = `the JVM's ${property}=${seconds} in ${subjectText(subjectOf(workload))}`;
  // A negative value caches an address until the process ends.
  return [{ us: Number(seconds) < 0 ? YEAR : Number(seconds) * SECOND, source }];
}
