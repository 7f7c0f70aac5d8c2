/** The schema of `spec.workload`: manifests, arrivals, traces, rollouts and traffic. */
import { z } from "zod";
import { SIMULATION_LIMITS } from "../../kube/read/size-limits.ts";
import { call } from "../discovery.ts";
import { exactlyOne, flag, oneOf, optional, withExactlyOneOf } from "../fields.ts";
import {
  distribution,
  duration,
  fraction,
  locationName,
  name,
  namespacedName,
  path,
  positiveDuration,
  positiveNumber,
  positiveRate,
  quantity,
  rate,
  urlPath,
  wholeNumber,
} from "../scalars.ts";
import { source } from "./check-sources.ts";
import { diskWrite } from "./disks.ts";
import {
  clientBehaviour,
  connectionLifetime,
  deadConnectionTimeout,
  initContainer,
  requestCost,
  shape,
  timings,
} from "./load.ts";

const arrivalProcess = exactlyOne({
  poisson: positiveRate.describe("Pods arrive as a Poisson process with this rate.").optional(),
  every: positiveDuration.describe("One pod arrives after each interval of this length.").optional(),
  times: z.array(duration).min(1).describe("One pod arrives at each of these times.").optional(),
});

const arrivalSource = {
  job: path.describe("A manifest with one Job. Each arrival is a copy of the Job.").optional(),
  pods: path
    .describe("A manifest with one or more Pods. Each arrival is a copy of one of them, chosen at random.")
    .optional(),
};

const arrivalClass = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "The name of the class. Default: the name of the Job or Pod."),
    ...arrivalSource,
    weight: optional(positiveNumber(), "The relative frequency of this class among the arrivals.", 1),
    duration: optional(
      distribution,
      "How long each pod of this class runs. Default: the `duration` of the arrival stream.",
    ),
  }),
  ["job", "pods"],
);

const arrival = withExactlyOneOf(
  z.strictObject({
    name: optional(name, "A unique name for the arrival stream. Default: `arrivals-<ordinal from 0>`."),
    ...arrivalSource,
    classes: optional(
      z.array(arrivalClass).min(1),
      "Several classes of pods. Each arrival is chosen from them at random, by weight.",
    ),
    process: arrivalProcess.describe("The process that determines the arrival times."),
    duration: optional(
      distribution,
      "How long each pod runs. By default, it runs until the end of the simulation.",
    ),
    start: optional(duration, "The time at which arrivals begin.", "0s"),
    end: optional(positiveDuration, "The time at which arrivals end. Default: the end of the run."),
    count: optional(wholeNumber(1), "The largest number of arrivals. Default: no limit."),
  }),
  ["job", "pods", "classes"],
);

const openb = z
  .strictObject({
    nodes: path.describe(
      "The CSV file of nodes, with the columns `sn`, `cpu_milli`, `memory_mib`, `gpu` and `model`.",
    ),
    pods: path.describe(
      "The CSV file of pods, with the columns `name`, `cpu_milli`, `memory_mib`, `num_gpu`, `gpu_milli`, `gpu_spec` and others.",
    ),
    spacing: optional(
      positiveDuration,
      "Pods arrive in file order, one after each interval of this length, and never finish.",
    ),
    lifetimes: optional(flag, "If `true`, pods arrive and finish at the times in the trace.", false),
    limit: optional(wholeNumber(1), "Uses only this many pods from the start of the file."),
    shuffled: optional(
      flag,
      "If `true`, the pods arrive in a different random order in each replication. With `lifetimes`, they swap their arrival times.",
      false,
    ),
    load: optional(
      positiveNumber(),
      "With `shuffled` and `spacing`: pods arrive until their total GPU request reaches this multiple of the nodes' GPUs. If the list is too short, more pods are sampled from it. By default, each pod arrives once.",
    ),
  })
  .refine((value) => (value.spacing !== undefined) !== (value.lifetimes === true), {
    error: "expected exactly one of spacing and lifetimes: true",
  })
  .refine((value) => value.load === undefined || (value.shuffled === true && value.spacing !== undefined), {
    error: "expected spacing and shuffled: true where a load is given",
  });

const tasks = z.strictObject({
  file: path.describe("A table of tasks that `seatrial import` has created from a published trace."),
  order: optional(
    oneOf(["recorded", "shuffled", "resampled"]),
    "Which task arrives at each recorded time. `recorded`: the original task. `shuffled`: every task once, in a different order in each replication. `resampled`: tasks are sampled with replacement, so that confidence intervals also cover similar traces.",
    "recorded",
  ),
  limit: optional(wholeNumber(1), "Uses only this many tasks from the start of the file."),
  requeue: optional(
    flag,
    "What happens to a job (a row with the column `job`) that loses a pod to a failure or to preemption. All its pods are stopped. If `true`, it then runs again in full and keeps its submission time, as with Slurm's `--requeue`. If `false`, it fails.",
    true,
  ),
});

const rollout = withExactlyOneOf(
  z.strictObject({
    at: duration.describe("The time at which the change is applied."),
    deployment: namespacedName.describe("The Deployment to change, as `namespace/name`.").optional(),
    statefulSet: namespacedName.describe("The StatefulSet to change, as `namespace/name`.").optional(),
    daemonSet: namespacedName.describe("The DaemonSet to change, as `namespace/name`.").optional(),
    replicaSet: namespacedName.describe("The ReplicaSet to change, as `namespace/name`.").optional(),
    service: namespacedName
      .describe(
        "With `change: create`: a Service in the manifests that does not exist until this time, as `namespace/name`.",
      )
      .optional(),
    networkPolicy: namespacedName
      .describe(
        "With `change: create`: a NetworkPolicy in the manifests that does not exist until this time, as `namespace/name`.",
      )
      .optional(),
    change: z
      .union(
        [
          oneOf(["template", "create"]),
          z.strictObject({
            replicas: wholeNumber(0, SIMULATION_LIMITS.podsPerWorkload).describe(
              "The new number of replicas.",
            ),
          }),
          z.strictObject({
            image: optional(z.string().min(1), "The name of the new version in the results."),
            ready: optional(
              flag,
              "If `false`, the new version starts but never responds. Its probes fail, and without a readiness probe its pods become Ready and fail every request.",
              true,
            ),
            crashes: optional(
              flag,
              "If `true`, the new version exits as soon as it starts (CrashLoopBackOff).",
              false,
            ),
          }),
        ],
        {
          error: "expected template, create, {replicas: <number>}, {ready: false} or {crashes: true}",
        },
      )
      .describe(
        "The change to apply. `template`: rolls out a new revision of the pod template, as a new image would. `{ready: false}` or `{crashes: true}`: rolls out a broken revision. `{replicas: N}`: scales the workload. `create`: creates the Service or NetworkPolicy.",
      ),
  }),
  ["deployment", "statefulSet", "daemonSet", "replicaSet", "service", "networkPolicy"],
);

const trafficFields = z.strictObject({
  service: namespacedName.describe("The Service that receives the requests, as `namespace/name`.").optional(),
  host: name
    .describe(
      "The host name of the requests, as an alternative to `service`. The Ingress and HTTPRoute objects in the manifests route them to Services.",
    )
    .optional(),
  path: optional(urlPath, "With `host`: the URL path of the requests.", "/"),
  method: optional(
    oneOf(["GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"]),
    "With `host`: the HTTP method of the requests.",
    "GET",
  ),
  headers: optional(
    z.record(z.string(), z.string()),
    "With `host`: the request headers, which HTTPRoute rules can match.",
    {},
  ),
  query: optional(
    z.record(z.string(), z.string()),
    "With `host`: the query parameters, which HTTPRoute rules can match.",
    {},
  ),
  from: z
    .record(locationName, rate)
    .describe(
      "The request rate of the clients at each centre, site or cluster. The rate of a site or cluster is split evenly among its centres.",
    ),
  inCluster: optional(
    flag,
    "Whether the clients are pods of the cluster. Their requests pass no entry point and no NetworkPolicy is applied to them. The clients in a centre without power send nothing.",
    false,
  ),
  keepAliveFraction: optional(
    fraction,
    "The fraction of requests that use keep-alive connections. Such a connection stays with its pod. It is replaced at once if the pod exits, but hangs if the pod's node vanishes.",
    0,
  ),
  deadConnectionTimeout,
  connectionLifetime,
  shape: optional(shape, "How the request rates change during the run. By default, they are constant."),
  ...clientBehaviour,
});
const traffic = withExactlyOneOf(trafficFields, ["service", "host"]);

const defaultTraffic = z.strictObject({
  rate: positiveRate.describe(
    "The request rate of each Service, split evenly among the centres that have nodes.",
  ),
  except: optional(
    z.array(z.string().min(1)),
    "The Services to leave out, as `namespace/name`. `*` matches any characters.",
    [],
  ),
});

const nodeNames = z.array(z.string().min(1)).min(1);

const placement = z.strictObject({
  of: z.string().min(1).describe("The workload, as `kind/namespace/name`, such as `deployment/shop/web`."),
  nodes: optional(
    nodeNames,
    "The node of each pod, in the order of their creation. Only an entry with `primaryOn`, `synchronousOn` or `updated` can omit it.",
  ),
  exact: optional(
    flag,
    "Starts the pods on `nodes` even against topology spread constraints and pod affinity or anti-affinity, which are not enforced on running pods. Other pods leave them their capacity and keep their required rules. If another filter rejects a node, the run warns. The order is by ordinal for a StatefulSet, and each cluster takes its own nodes. The pods of a snapshot move, the named nodes of an autoscaler exist from the start and stay, and a scale-down first deletes the pods beyond the list. It ends with the first failure.",
    false,
  ),
  updated: optional(
    flag,
    "For a DaemonSet: whether it was updated just before the first failure. Its pods are then the youngest on their nodes, so they are preempted first among pods of equal priority.",
    false,
  ),
  primaryOn: optional(
    nodeNames,
    "For the workload that an application is named after: the node whose member starts as the primary, regardless of `primaryIn` and of the labels in a snapshot. Give one node for each shard, in their order, and for each cluster that has a primary of its own.",
  ),
  synchronousOn: optional(
    nodeNames,
    "The nodes whose members start as that application's synchronous standbys, instead of the nearest. Its primary must be one that chooses them.",
  ),
});

const resources = z.strictObject({
  requests: optional(z.record(z.string(), quantity), "The resource requests, which replace all others.", {}),
  limits: optional(z.record(z.string(), quantity), "The resource limits, which replace all others.", {}),
});

const override = z.strictObject({
  of: z.string().min(1).describe("The object, as `kind/namespace/name`, such as `deployment/shop/web`."),
  replicas: optional(
    wholeNumber(0, SIMULATION_LIMITS.podsPerWorkload),
    "The number of replicas, or the parallelism of a Job.",
  ),
  minReplicas: optional(
    wholeNumber(1, SIMULATION_LIMITS.podsPerWorkload),
    "For a HorizontalPodAutoscaler: its `minReplicas`.",
  ),
  maxReplicas: optional(
    wholeNumber(1, SIMULATION_LIMITS.podsPerWorkload),
    "For a HorizontalPodAutoscaler: its `maxReplicas`.",
  ),
  traffic: optional(
    z.number().min(0),
    "For a Service: the factor by which the requests of its users are multiplied. The factors of several entries are multiplied too.",
  ),
  work: optional(
    z.number().min(1),
    "For a workload in `load`: the factor by which the `cpu` and the `tasks` of each request are multiplied. A plan sets it for a workload that grows faster than its callers.",
  ),
  completions: optional(wholeNumber(0), "The completions of a Job."),
  containers: optional(
    z.record(z.string(), resources),
    "The resources of containers and init containers, by name.",
  ),
  resources: optional(resources, "The pod-level resources."),
  schedulerName: optional(z.string().min(1), "The scheduler of the pods."),
  centres: optional(
    z.array(locationName).min(1),
    "The centres over which the pods are spread evenly. They get a required node affinity for these zones, and a topology spread constraint with `maxSkew: 1` and `DoNotSchedule`. Those replace the pods' own rules on zones and regions, and an anti-affinity between zones becomes one between nodes.",
  ),
  remove: optional(flag, "For a ResourceQuota: if `true`, it is not enforced.", false),
});

export const workload = z.strictObject({
  manifests: optional(
    z.array(
      z.union([path, source], {
        error: "expected a path, relative to this file, or a mapping with chart, kustomization or manifests",
      }),
    ),
    "The Kubernetes manifests or cluster snapshots. A path names files, folders or globs, which are read as they are. A mapping names a Helm chart, a kustomization, or manifests with Flux or Argo CD objects, which are rendered as in `seatrial check`, for the `kubernetesVersion` of the scenario. That needs `helm`, or `kustomize` or `kubectl`. Nothing is downloaded, and a missing part that could matter turns a `PASS` into a `WARN`.",
    [],
  ),
  objects: optional(
    z.array(z.record(z.string(), z.unknown())),
    "Kubernetes objects that are written inline in the scenario.",
    [],
  ),
  overrides: optional(
    z.array(override),
    "Changes to the size and the traffic of workloads, which apply after admission and leave the manifests as they are. `seatrial plan` writes the load that it planned for here.",
    [],
  ),
  placement: optional(
    z.array(placement),
    "Where the first pods of individual workloads start. The scheduler tries each pod on its node first, and places it as usual if a filter rejects that node.",
    [],
  ),
  arrivals: optional(z.array(arrival), "Streams of pods that arrive during the run.", []),
  traces: optional(
    z.array(
      exactlyOne({
        openb: openb.describe("A trace in Alibaba's openb format (cluster-trace-gpu-v2023).").optional(),
        tasks: tasks.describe("A trace in another format, converted by `seatrial import`.").optional(),
      }),
    ),
    "Workload traces to replay.",
    [],
  ),
  rollouts: optional(
    z.array(rollout),
    "Changes that are applied during the run, such as rolling updates and scaling. Those that change one workload at the same time apply in the order of this list, and before the steps of `actors`.",
    [],
  ),
  traffic: optional(z.array(traffic), "The requests that clients send to Services.", []),
  defaultTraffic: optional(
    defaultTraffic,
    "Requests for every Service that has pods and no entry in `traffic`, except peer-discovery, metrics and node-local Services. They come from outside for a LoadBalancer or NodePort Service and for the backend of an Ingress or HTTPRoute, and otherwise from inside the cluster.",
  ),
  calls: optional(
    z.array(call),
    "The calls that workloads make to other Services in order to serve a request.",
    [],
  ),
  load: optional(
    z.array(requestCost),
    "The memory that a workload's pods use, and the CPU time and memory that each request costs. A workload that is not listed can serve any number of requests instantly.",
    [],
  ),
  diskWrites: optional(
    z.array(diskWrite),
    "What the pods of a workload write to the disk of their node. Entries for the same workload add up.",
    [],
  ),
  timings: optional(
    z.array(timings),
    "How long the pods of individual workloads take to start, to become Ready and to stop. A later entry overrides an earlier one, field by field.",
    [],
  ),
  nativeSidecars: optional(
    z.boolean(),
    "Whether Istio or Linkerd injects its proxy as a native sidecar, unless an annotation of the pod chooses. Default: what the pods, the nodes or the mesh's version show, and otherwise true.",
  ),
  initContainers: optional(
    z.array(initContainer),
    "How long individual init containers run. The others run for `kubelet.initContainer`.",
    [],
  ),
});

export type WorkloadInput = z.infer<typeof workload>;
export type ArrivalInput = z.infer<typeof arrival>;
export type OverrideInput = z.infer<typeof override>;
