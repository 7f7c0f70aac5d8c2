/** The schema of `spec.workload`: manifests, arrivals, traces, rollouts and traffic. */
import { z } from "zod";
import { call } from "../discovery.js";
import { exactlyOne, flag, oneOf, optional, withExactlyOneOf } from "../fields.js";
import {
  distribution,
  duration,
  fraction,
  name,
  namespacedName,
  path,
  positiveDuration,
  positiveNumber,
  positiveRate,
  rate,
  urlPath,
  wholeNumber,
} from "../scalars.js";
import { clientBehaviour, initContainer, requestCost, shape } from "./load.js";

const arrivalProcess = exactlyOne({
  poisson: positiveRate.describe("Poisson arrivals at this rate.").optional(),
  every: positiveDuration.describe("One arrival after each such interval.").optional(),
  times: z.array(duration).min(1).describe("Arrivals at these moments.").optional(),
});

const arrivalSource = {
  job: path.describe("Manifest of a Job; its pod template arrives as a bare pod.").optional(),
  pods: path.describe("Manifest with one or more Pods, equally likely.").optional(),
};

const arrivalClass = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "Default: the object's name."),
    ...arrivalSource,
    weight: optional(positiveNumber(), "Relative share of the arrivals.", 1),
    duration: optional(distribution, "How long its containers run; default: that of the arrivals."),
  }),
  ["job", "pods"],
);

const arrival = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "Unique; default: arrivals-<ordinal from 0>."),
    ...arrivalSource,
    classes: optional(z.array(arrivalClass).min(1), "What arrives, chosen by weight."),
    process: arrivalProcess.describe("When they arrive."),
    duration: optional(distribution, "How long their containers run; default: for ever."),
    start: optional(duration, "Nothing arrives before.", "0s"),
    end: optional(positiveDuration, "Nothing arrives from then on; default: the horizon."),
    count: optional(wholeNumber(1), "At most so many arrivals; default: no limit."),
  }),
  ["job", "pods", "classes"],
);

const openb = z
  .strictObject({
    nodes: path.describe("Node list (sn, cpu_milli, memory_mib, gpu, model)."),
    pods: path.describe("Pod list (name, cpu_milli, memory_mib, num_gpu, gpu_milli, gpu_spec, ...)."),
    spacing: optional(positiveDuration, "One pod after each such interval, in file order; nothing ends."),
    lifetimes: optional(flag, "true: pods come and go at the trace's own times.", false),
    limit: optional(wholeNumber(1), "Only the first so many pods."),
    shuffled: optional(
      flag,
      "true: in another order in each replication; with lifetimes, the pods change places in time.",
      false,
    ),
    load: optional(
      positiveNumber(),
      "With shuffled: pods come until so many times the nodes' GPUs have been asked for, drawn again from the list where it is too short. Default: each pod once.",
    ),
  })
  .refine((value) => (value.spacing !== undefined) !== (value.lifetimes === true), {
    error: "expected exactly one of spacing and lifetimes: true",
  })
  .refine((value) => value.load === undefined || (value.shuffled === true && value.spacing !== undefined), {
    error: "expected spacing and shuffled: true where a load is given",
  });

const tasks = z.strictObject({
  file: path.describe("Table of tasks, as `seatrial import` makes it of a published trace."),
  order: optional(
    oneOf(["recorded", "shuffled", "resampled"]),
    "Which task comes at which of the recorded moments: its own; another in each replication, each task once; or drawn from all of them, so that intervals say what other traces of this kind would do.",
    "recorded",
  ),
  limit: optional(wholeNumber(1), "Only the first so many tasks."),
});

const rollout = withExactlyOneOf(
  z.strictObject({
    at: duration.describe("When."),
    deployment: namespacedName.describe("namespace/name of a Deployment.").optional(),
    statefulSet: namespacedName.describe("namespace/name of a StatefulSet.").optional(),
    daemonSet: namespacedName.describe("namespace/name of a DaemonSet.").optional(),
    replicaSet: namespacedName.describe("namespace/name of a ReplicaSet.").optional(),
    service: namespacedName
      .describe("namespace/name of a Service that is not there before; with create.")
      .optional(),
    networkPolicy: namespacedName
      .describe("namespace/name of a NetworkPolicy that is not there before; with create.")
      .optional(),
    change: z
      .union(
        [
          oneOf(["template", "create"]),
          z.strictObject({ replicas: wholeNumber(0).describe("Pods wanted.") }),
        ],
        {
          error: "expected template, create, or {replicas: <number>}",
        },
      )
      .describe(
        "template: a new revision (as a new image would make); or a new number of replicas; create: a Service is made.",
      ),
  }),
  ["deployment", "statefulSet", "daemonSet", "replicaSet", "service", "networkPolicy"],
);

const trafficFields = z.strictObject({
  service: namespacedName.describe("namespace/name of a Service.").optional(),
  host: name
    .describe(
      "In place of service: the host that users ask. The Ingress and HTTPRoute objects of the manifests say which Services get them.",
    )
    .optional(),
  path: optional(urlPath, "The path that they ask for on this host.", "/"),
  method: optional(
    oneOf(["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"]),
    "The method of their requests.",
    "GET",
  ),
  headers: optional(z.record(z.string(), z.string()), "Headers that HTTPRoutes may ask for, by name.", {}),
  query: optional(z.record(z.string(), z.string()), "Parameters behind the path, by name.", {}),
  from: z
    .record(name, rate)
    .describe("Requests of users who enter at a centre, or at a site (split evenly over its centres)."),
  kept: optional(
    fraction,
    "Share of the requests on connections that stay open: they keep their pod, and miss only the one that dies.",
    0,
  ),
  shape: optional(shape, "How the rates change over the run; default: not at all."),
  ...clientBehaviour,
});
const traffic = withExactlyOneOf(trafficFields, ["service", "host"]);

export const workload = z.strictObject({
  manifests: optional(z.array(path), "Files, folders or globs of Kubernetes manifests and snapshots.", []),
  objects: optional(z.array(z.record(z.string(), z.unknown())), "Kubernetes objects written inline.", []),
  arrivals: optional(z.array(arrival), "Pods that arrive while the run goes on.", []),
  traces: optional(
    z.array(
      exactlyOne({
        openb: openb
          .describe("A trace in the format of Alibaba's openb (cluster-trace-gpu-v2023).")
          .optional(),
        tasks: tasks.describe("Tasks of any other trace, imported.").optional(),
      }),
    ),
    "Published traces.",
    [],
  ),
  rollouts: optional(z.array(rollout), "Changes of workloads while the run goes on.", []),
  traffic: optional(z.array(traffic), "Requests to services.", []),
  calls: optional(z.array(call), "What pods ask other services for before they can answer.", []),
  load: optional(
    z.array(requestCost),
    "What requests cost the pods that answer them; a pod without a cost answers any number at once.",
    [],
  ),
  initContainers: optional(
    z.array(initContainer),
    "How long init containers work; default: kubelet.initContainer.",
    [],
  ),
});

export type WorkloadInput = z.infer<typeof workload>;
export type ArrivalInput = z.infer<typeof arrival>;
