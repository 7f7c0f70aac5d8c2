import { describe, expect, it } from "vitest";
import { parseQuantity, type Quantity } from "../../src/base/units/quantity.ts";
import { type Pod, podDeletionCost, preStopSeconds } from "../../src/kube/api/pods.ts";
import { expectProblems, objectOf, objectsOf, problemsIn } from "./helpers.ts";

const TEMPLATE = "  template:\n    metadata: {labels: {app: a}}\n    spec: {containers: [{name: c}]}\n";
const OWNER = `metadata: {name: a}\nspec:\n  selector: {matchLabels: {app: a}}\n${TEMPLATE}`;

function pod(spec: string): Pod {
  return objectOf("Pod", `kind: Pod\nmetadata: {name: p}\nspec:\n${spec}`);
}

function q(text: string): Quantity {
  return parseQuantity(text) ?? -1n;
}

describe("Reading a pod", () => {
  it("applies the API server's defaults to missing fields", () => {
    expect(
      objectOf("Pod", "apiVersion: v1\nkind: Pod\nmetadata: {name: p}\nspec: {containers: [{name: c}]}"),
    ).toEqual({
      kind: "Pod",
      metadata: {
        name: "p",
        namespace: "default",
        uid: "",
        labels: {},
        annotations: {},
        ownerReferences: [],
      },
      spec: {
        nodeSelector: {},
        tolerations: [],
        containers: [{ name: "c", image: "", resources: { requests: {}, limits: {} }, ports: [] }],
        initContainers: [],
        overhead: {},
        preemptionPolicy: "PreemptLowerPriority",
        schedulerName: "default-scheduler",
        schedulingGates: [],
        topologySpreadConstraints: [],
        hostNetwork: false,
        restartPolicy: "Always",
        terminationGracePeriodSeconds: 30,
        volumes: [],
      },
      status: { phase: "Pending", ready: false },
    });
  });

  it("generates a unique name from generateName", () => {
    const jobs = ["a", "b"].map(
      (image) =>
        `kind: Pod\nmetadata: {generateName: p-}\nspec: {containers: [{name: c, image: ${image}}]}\n`,
    );
    expect(objectsOf(jobs.join("---\n")).map(({ metadata }) => metadata.name)).toEqual([
      "p-00002",
      "p-00006",
    ]);
  });

  it("defaults a missing request to the limit, also in init containers", () => {
    const { containers, initContainers } = pod(
      "  containers: [{name: c, resources: {limits: {cpu: 2, memory: 1Gi, example.com/x: 1}, requests: {cpu: 500m}}}]\n" +
        "  initContainers: [{name: i, restartPolicy: Always, resources: {limits: {cpu: 1}}}]\n",
    ).spec;
    expect(containers[0]?.resources.requests).toEqual({
      cpu: q("500m"),
      memory: q("1Gi"),
      "example.com/x": q("1"),
    });
    expect(initContainers[0]).toMatchObject({
      restartPolicy: "Always",
      resources: { requests: { cpu: q("1") } },
    });
  });

  it("lets an init container use a different hostPort with hostNetwork, as the API server does", () => {
    const init = "  initContainers: [{name: i, ports: [{containerPort: 80, hostPort: 81}]}]\n";
    const { initContainers } = pod(`  hostNetwork: true\n  containers: [{name: c}]\n${init}`).spec;
    expect(initContainers[0]?.ports[0]?.hostPort).toBe(81);
  });

  it("makes every port a host port with hostNetwork", () => {
    const port = { containerPort: 80, hostIP: "", protocol: "TCP", name: "" };
    const spec = "  containers: [{name: c, ports: [{containerPort: 80}]}]\n";
    expect(pod(spec).spec.containers[0]?.ports).toEqual([{ ...port, hostPort: 0 }]);
    expect(pod(`${spec}  hostNetwork: true\n`).spec.containers[0]?.ports).toEqual([
      { ...port, hostPort: 80 },
    ]);
  });

  it.each([
    // With only pod-level limits, the requests default to the limits.
    ["{limits: {cpu: 2}}", "{}", { cpu: "2" }],
    // If the containers have requests, the pod-level requests default to their sum. This applies only to CPU
    // and memory.
    [
      "{limits: {cpu: 2}}",
      "{requests: {cpu: 250m, memory: 1Gi, x.io/y: 1}, limits: {x.io/y: 1}}",
      { cpu: "250m", memory: "1Gi" },
    ],
    // A container's request defaults to its limit, and the pod-level request then defaults to that request.
    ["{limits: {cpu: 2}}", "{limits: {cpu: 500m}}", { cpu: "500m" }],
    // Without pod-level limits, the pod-level requests get no defaults.
    ["{requests: {cpu: 1}}", "{requests: {cpu: 250m, memory: 1Gi}}", { cpu: "1" }],
    ["{requests: {cpu: 1}, limits: {cpu: 2, memory: 2Gi}}", "{}", { cpu: "1", memory: "2Gi" }],
  ])(
    "defaults the pod-level resources %s from the container resources %s",
    (resources, container, expected) => {
      const spec = pod(
        `  resources: ${resources}\n  containers: [{name: c, resources: ${container}}]\n`,
      ).spec;
      const amounts = Object.fromEntries(Object.entries(expected).map(([name, text]) => [name, q(text)]));
      expect(spec.resources?.requests).toEqual(amounts);
    },
  );

  it("counts an init container plus earlier sidecars if that exceeds the running pod's requests", () => {
    const spec = pod(
      "  resources: {limits: {cpu: 10}}\n" +
        "  containers: [{name: c, resources: {requests: {cpu: 1}}}]\n" +
        "  initContainers:\n" +
        "  - {name: s, restartPolicy: Always, resources: {requests: {cpu: 2}}}\n" +
        "  - {name: i, resources: {requests: {cpu: 3}}}\n",
    ).spec;
    // During initialisation, the sidecar (2 CPUs) runs with the init container (3 CPUs). Afterwards it runs
    // with the main container (1 CPU). The larger sum is 5.
    expect(spec.resources?.requests).toEqual({ cpu: q("5") });
  });

  it("applies defaults in tolerations, spread constraints, affinity and probes", () => {
    const { spec } = pod(
      "  containers: [{name: c, readinessProbe: {tcpSocket: {port: 80}, initialDelaySeconds: 5, periodSeconds: 0}}]\n" +
        "  tolerations: [{key: a, value: b}, {operator: Exists}, {key: c, operator: Exists, effect: NoExecute, tolerationSeconds: 5}]\n" +
        "  topologySpreadConstraints: [{maxSkew: 1, topologyKey: z, whenUnsatisfiable: DoNotSchedule}]\n" +
        "  affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: h, labelSelector: {}}]}}\n",
    );
    expect(spec.containers[0]?.readinessProbe).toEqual({
      port: 80,
      isTcp: true,
      initialDelaySeconds: 5,
      periodSeconds: 10,
      timeoutSeconds: 1,
      successThreshold: 1,
      failureThreshold: 3,
    });
    expect(spec.tolerations).toEqual([
      { key: "a", operator: "Equal", value: "b", effect: "" },
      { key: "", operator: "Exists", value: "", effect: "" },
      { key: "c", operator: "Exists", value: "", effect: "NoExecute", tolerationSeconds: 5 },
    ]);
    expect(spec.topologySpreadConstraints).toEqual([
      {
        maxSkew: 1,
        topologyKey: "z",
        whenUnsatisfiable: "DoNotSchedule",
        nodeAffinityPolicy: "Honor",
        nodeTaintsPolicy: "Ignore",
        matchLabelKeys: [],
      },
    ]);
    expect(spec.affinity).toEqual({
      podAntiAffinity: {
        required: [
          {
            labelSelector: { matchLabels: {}, matchExpressions: [] },
            namespaces: [],
            topologyKey: "h",
            matchLabelKeys: [],
            mismatchLabelKeys: [],
          },
        ],
        preferred: [],
      },
    });
  });

  it("reads all probe fields and the duration of a preStop hook", () => {
    const lifecycle = (preStop: string) =>
      pod(`  containers: [{name: c, lifecycle: {preStop: ${preStop}}}]\n`).spec.containers[0]?.preStop;
    expect(lifecycle("{sleep: {seconds: 15}}")).toEqual({ type: "sleep", seconds: 15 });
    expect(preStopSeconds(lifecycle("{sleep: {seconds: 15}}"))).toBe(15);
    expect(preStopSeconds(lifecycle('{exec: {command: [sleep, "5"]}}'))).toBe(5);
    expect(
      preStopSeconds(lifecycle('{exec: {command: [sh, -c, "sleep 10; nginx -s quit; sleep 1m"]}}')),
    ).toBe(70);
    expect(preStopSeconds(lifecycle("{exec: {command: [/stop.sh, --sleep, soon]}}"))).toBe(0);
    expect(lifecycle("{httpGet: {port: 80}}")).toEqual({ type: "httpGet", path: "/" });
    const { containers } = pod(
      "  containers: [{name: c, livenessProbe: {exec: {command: [a]}, timeoutSeconds: 3, terminationGracePeriodSeconds: 60}, startupProbe: {exec: {command: [a]}, periodSeconds: 5, failureThreshold: 30}}]\n",
    ).spec;
    const usual = { initialDelaySeconds: 0, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 };
    expect(containers[0]).toMatchObject({
      livenessProbe: { ...usual, timeoutSeconds: 3, terminationGracePeriodSeconds: 60 },
      startupProbe: { ...usual, timeoutSeconds: 1, periodSeconds: 5, failureThreshold: 30 },
    });
  });

  it.each([
    ["-10", -10],
    ["2147483647", 2_147_483_647],
    // Kubernetes (GetDeletionCostFromPodAnnotations) rejects a plus sign, a leading zero and values outside
    // int32. The cost is then 0.
    ["+5", 0],
    ["05", 0],
    ["2147483648", 0],
    ["low", 0],
  ])("parses the deletion cost %j as %i", (written, cost) => {
    expect(podDeletionCost({ "controller.kubernetes.io/pod-deletion-cost": written })).toBe(cost);
  });

  it("keeps the node and status of a bound pod from a snapshot", () => {
    const bound = objectOf(
      "Pod",
      "kind: Pod\nmetadata: {name: p, uid: u, deletionTimestamp: t}\nspec: {nodeName: n1, priority: 5, containers: [{name: c}]}\n" +
        'status: {phase: Running, startTime: s, conditions: [{type: Ready, status: "True"}, {type: DisruptionTarget, reason: r}]}\n',
    );
    expect(bound.spec).toMatchObject({ nodeName: "n1", priority: 5 });
    expect(bound.metadata.deletionTimestamp).toBe("t");
    expect(bound.status).toEqual({ phase: "Running", startTime: "s", disruptionReason: "r", ready: true });
  });
});

describe("Reading a workload", () => {
  it("defaults a Deployment to one replica, 25% maxSurge and 25% maxUnavailable", () => {
    expect(objectOf("Deployment", `apiVersion: apps/v1\nkind: Deployment\n${OWNER}`)).toMatchObject({
      replicas: 1,
      minReadySeconds: 0,
      strategy: { type: "RollingUpdate", maxSurge: { percent: 25 }, maxUnavailable: { percent: 25 } },
      selector: { matchLabels: { app: "a" }, matchExpressions: [] },
      template: { labels: { app: "a" }, annotations: {}, spec: { restartPolicy: "Always" } },
    });
    const rolling = `kind: Deployment\n${OWNER}  replicas: 0\n  strategy: {rollingUpdate: {maxSurge: 1, maxUnavailable: 0%}}\n`;
    expect(objectOf("Deployment", rolling)).toMatchObject({
      replicas: 0,
      strategy: { maxSurge: { absolute: 1 }, maxUnavailable: { percent: 0 } },
    });
    expect(
      objectOf("Deployment", `kind: Deployment\n${OWNER}  strategy: {type: Recreate}\n`).strategy,
    ).toEqual({
      type: "Recreate",
    });
  });

  it("defaults a StatefulSet to OrderedReady and a DaemonSet to maxUnavailable 1", () => {
    expect(objectOf("StatefulSet", `kind: StatefulSet\n${OWNER}  serviceName: s\n`)).toMatchObject({
      replicas: 1,
      serviceName: "s",
      podManagementPolicy: "OrderedReady",
      updateStrategy: "RollingUpdate",
    });
    expect(objectOf("DaemonSet", `kind: DaemonSet\n${OWNER}`)).toMatchObject({
      updateStrategy: "RollingUpdate",
      maxUnavailable: { absolute: 1 },
    });
    expect(objectOf("ReplicaSet", `kind: ReplicaSet\n${OWNER}  replicas: 3\n`).replicas).toBe(3);
  });

  it("applies defaults for paused, partition, a DaemonSet's maxSurge and claim retention", () => {
    const deployment = `kind: Deployment\n${OWNER}`;
    expect(objectOf("Deployment", deployment)).toMatchObject({ paused: false, progressDeadlineSeconds: 600 });
    expect(objectOf("Deployment", `${deployment}  paused: true\n`).paused).toBe(true);
    const set = `kind: StatefulSet\n${OWNER}`;
    expect(objectOf("StatefulSet", set)).toMatchObject({
      partition: 0,
      maxUnavailable: { absolute: 1 },
      persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain", whenScaled: "Retain" },
    });
    const update = (written: string) =>
      objectOf("StatefulSet", `${set}  updateStrategy: ${written}\n`).partition;
    expect(update("{rollingUpdate: {partition: 3}}")).toBe(3);
    expect(update("{type: RollingUpdate, rollingUpdate: {}}")).toBe(0);
    // SetDefaults_StatefulSet does not add rollingUpdate if only the type is set.
    expect(update("{type: RollingUpdate}")).toBeUndefined();
    const daemons = `kind: DaemonSet\n${OWNER}  updateStrategy: {rollingUpdate:`;
    expect(objectOf("DaemonSet", `${daemons} {maxSurge: 10%, maxUnavailable: 0}}\n`)).toMatchObject({
      maxSurge: { percent: 10 },
      maxUnavailable: { absolute: 0 },
    });
    expectProblems(
      problemsIn(`kind: DaemonSet\n${OWNER}  updateStrategy: {rollingUpdate: {maxSurge: 1}}\n`),
      ["f.yaml:8:46 warning spec.updateStrategy.rollingUpdate.maxSurge = 1"],
    );
  });

  it("defaults a ReplicationController's selector to its template's labels", () => {
    const text = `kind: ReplicationController\nmetadata: {name: a}\nspec:\n${TEMPLATE}`;
    expect(objectOf("ReplicationController", text).selector).toEqual({
      matchLabels: { app: "a" },
      matchExpressions: [],
    });
  });

  it.each([
    ["", { parallelism: 1, completions: 1, backoffLimit: 6, podReplacementPolicy: "TerminatingOrFailed" }],
    ["  completions: 4\n", { parallelism: 1, completions: 4 }],
    [
      "  completions: 4\n  parallelism: 2\n  backoffLimit: 0\n",
      { parallelism: 2, completions: 4, backoffLimit: 0 },
    ],
    ["  podFailurePolicy: {rules: []}\n", { podReplacementPolicy: "Failed" }],
  ])("applies the defaults of a Job with %j", (spec, expected) => {
    const template = "  template: {spec: {restartPolicy: Never, containers: [{name: c}]}}\n";
    expect(objectOf("Job", `kind: Job\nmetadata: {name: j}\nspec:\n${template}${spec}`)).toMatchObject(
      expected,
    );
  });

  it("defaults a Job to unsuspended and NonIndexed, and keeps its status from a snapshot", () => {
    const text =
      "kind: Job\nmetadata: {name: j}\nspec:\n  template: {spec: {restartPolicy: Never, containers: [{name: c}]}}\n";
    expect(objectOf("Job", text)).toMatchObject({
      suspend: false,
      completionMode: "NonIndexed",
      status: { succeeded: 0, failed: 0 },
    });
    const more =
      "  suspend: true\n  completionMode: Indexed\n  completions: 3\n  activeDeadlineSeconds: 60\n";
    expect(objectOf("Job", `${text}${more}`)).toMatchObject({
      suspend: true,
      completionMode: "Indexed",
      activeDeadlineSeconds: 60,
    });
    const ended = (type: string) =>
      objectOf(
        "Job",
        `${text}status: {succeeded: 1, failed: 2, conditions: [{type: Suspended, status: "False"}, {type: ${type}, status: "True"}]}\n`,
      ).status;
    expect(ended("Complete")).toEqual({ finished: "Complete", succeeded: 1, failed: 2 });
    expect(ended("Failed").finished).toBe("Failed");
    // A Job with the condition FailureTarget has not finished yet, because it is still waiting for its pods
    // to terminate.
    expect("finished" in ended("FailureTarget")).toBe(false);
  });

  it("leaves completions unset in a work-queue Job that sets only parallelism", () => {
    const text =
      "kind: Job\nmetadata: {name: j}\nspec:\n  parallelism: 3\n  template: {spec: {restartPolicy: OnFailure, containers: [{name: c}]}}\n";
    const job = objectOf("Job", text);
    expect(job.parallelism).toBe(3);
    expect("completions" in job).toBe(false);
  });
});

describe("Reading other kinds", () => {
  it("defaults a Service to TCP and ClusterIP, and leaves a missing selector unset", () => {
    expect(
      objectOf(
        "Service",
        "kind: Service\nmetadata: {name: s}\nspec: {selector: {app: a}, ports: [{port: 80}]}",
      ),
    ).toMatchObject({
      type: "ClusterIP",
      selector: { app: "a" },
      ports: [{ port: 80, protocol: "TCP" }],
    });
    expect(
      "selector" in objectOf("Service", "kind: Service\nmetadata: {name: s}\nspec: {ports: [{port: 80}]}"),
    ).toBe(false);
  });

  it("recognises a headless Service and publishNotReadyAddresses", () => {
    const service = (spec: string) =>
      objectOf("Service", `kind: Service\nmetadata: {name: s}\nspec: ${spec}\n`);
    expect(service("{clusterIP: 10.0.0.1, ports: [{port: 80}]}")).toMatchObject({
      headless: false,
      publishNotReadyAddresses: false,
    });
    expect(service("{clusterIP: None, publishNotReadyAddresses: true}")).toMatchObject({
      headless: true,
      publishNotReadyAddresses: true,
    });
  });

  it("defaults a Node to Ready, and its allocatable to its capacity", () => {
    const text =
      "kind: Node\nmetadata: {name: n1, labels: {a: b}}\nstatus: {capacity: {cpu: 4, memory: 8Gi, pods: 110}}\n";
    expect(objectOf("Node", text)).toMatchObject({
      metadata: { namespace: "" },
      unschedulable: false,
      taints: [],
      ready: true,
      allocatable: { cpu: q("4"), memory: q("8Gi"), pods: q("110") },
    });
    const down = `${text.replace("status: {", "status: {conditions: [{type: Ready, status: Unknown}], ")}spec: {unschedulable: true, taints: [{key: k, effect: NoSchedule}]}\n`;
    expect(objectOf("Node", down)).toMatchObject({
      ready: false,
      unschedulable: true,
      taints: [{ key: "k", value: "", effect: "NoSchedule" }],
    });
  });

  it("applies the defaults of PriorityClass, PodDisruptionBudget and Namespace", () => {
    const text =
      "kind: PriorityClass\nmetadata: {name: high}\nvalue: 1000\n---\nkind: Namespace\nmetadata: {name: shop}\n---\n" +
      "kind: PodDisruptionBudget\nmetadata: {name: b, namespace: shop}\nspec: {minAvailable: 50%, selector: {}}\nstatus: {disruptionsAllowed: 2, disruptedPods: {p: t}}\n";
    expect(objectsOf(text)).toMatchObject([
      { kind: "PriorityClass", value: 1000, globalDefault: false, preemptionPolicy: "PreemptLowerPriority" },
      { kind: "Namespace", metadata: { name: "shop", namespace: "" } },
      {
        kind: "PodDisruptionBudget",
        metadata: { namespace: "shop" },
        minAvailable: { percent: 50 },
        selector: { matchLabels: {}, matchExpressions: [] },
        disruptionsAllowed: 2,
        disruptedPods: ["p"],
      },
    ]);
  });

  it("unpacks Lists, typed lists and nested lists", () => {
    const text =
      "apiVersion: v1\nkind: List\nitems:\n- kind: Namespace\n  metadata: {name: a}\n- kind: List\n  items:\n  - kind: Namespace\n    metadata: {name: b}\n" +
      "---\napiVersion: v1\nkind: NodeList\nitems:\n- metadata: {name: c}\n- metadata: {name: d}\n";
    expect(objectsOf(text).map(({ kind, metadata }) => `${kind} ${metadata.name}`)).toEqual([
      "Namespace a",
      "Namespace b",
      "Node c",
      "Node d",
    ]);
  });
});
