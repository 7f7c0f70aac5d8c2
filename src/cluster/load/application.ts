/**
 * Finds the part of a pod that handles its requests. A scenario gives the CPU and memory use of a whole pod, but
 * limits and probes belong to containers.
 */
import type { Container, Probe } from "../../kube/api/containers.ts";
import type { PodTemplate } from "../../kube/api/pods.ts";
import type { Model } from "../model/model.ts";
import type { PodRecord } from "../store/records.ts";

export interface Application {
  /** The container that declares a target port of the pod's Services, or else the first one. */
  readonly container: Container | undefined;
  /**
   * Whether the probe sends a request to a target port, and so waits in the same queue as the others. A TCP probe does
   * not, because the kernel accepts its connection however busy the application is.
   */
  sharesQueue(probe: Probe): boolean;
}

const cache = new WeakMap<Model, WeakMap<PodTemplate, Application>>();

export function applicationOf(model: Model, pod: Pick<PodRecord, "namespace" | "template">): Application {
  const known = cache.getOrInsertComputed(model, () => new WeakMap<PodTemplate, Application>());
  return known.getOrInsertComputed(pod.template, () => findApplication(model, pod));
}

function findApplication(
  { objects }: Model,
  { namespace, template }: Pick<PodRecord, "namespace" | "template">,
): Application {
  const { containers } = template.spec;
  const declared = containers.flatMap(({ ports }) => ports);
  const numberOf = (port: number | string | undefined): number | undefined =>
    typeof port === "string" ? declared.find(({ name }) => name === port)?.containerPort : port;
  const targets = new Set(
    objects.flatMap((object) => {
      if (object.kind !== "Service" || object.metadata.namespace !== namespace) return [];
      const { selector, ports } = object;
      if (
        selector === undefined ||
        Object.entries(selector).some(([key, value]) => template.labels[key] !== value)
      )
        return [];
      return ports.flatMap(({ port, targetPort }) => numberOf(targetPort ?? port) ?? []);
    }),
  );
  return {
    container:
      containers.find(({ ports }) => ports.some((one) => targets.has(one.containerPort))) ?? containers[0],
    // A headless Service need not list ports. Its clients may then use any of them.
    sharesQueue: ({ port, isTcp }) =>
      port !== undefined && !isTcp && (targets.size === 0 || targets.has(numberOf(port) ?? 0)),
  };
}
