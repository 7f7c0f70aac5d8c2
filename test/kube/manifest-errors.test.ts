import { describe, expect, it } from "vitest";
import type { Problem } from "../../src/base/problem.ts";
import { loadManifests, readManifests } from "../../src/kube/read/manifests.ts";
import { Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { expectProblems, memorySource, messagesFor, problemsIn } from "./helpers.ts";

/** A typical valid manifest, into which the tests insert errors. */
const DEPLOYMENT = `apiVersion: apps/v1
kind: Deployment
metadata:
  name: frontend
  namespace: shop
spec:
  replicas: 3
  selector:
    matchLabels:
      app: frontend
  template:
    metadata:
      labels:
        app: frontend
    spec:
      containers:
        - name: web
          image: web:1
          ports:
            - containerPort: 8080
          resources:
            requests:
              cpu: 500m
              memory: 256Mi
      tolerations:
        - key: dedicated
          operator: Exists
          effect: NoSchedule
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: DoNotSchedule
`;

/** Each case has a description, the text to replace, its replacement and the outlines of its problems. */
const ERROR_CASES: readonly (readonly [
  what: string,
  from: string,
  to: string,
  outlines: readonly string[],
])[] = [
  ["a negative number of replicas", "replicas: 3", "replicas: -1", ["f.yaml:7:13 error spec.replicas = -1"]],
  ["replicas in quotes", "replicas: 3", 'replicas: "3"', ["f.yaml:7:13 error spec.replicas = 3"]],
  [
    "a fractional number of replicas",
    "replicas: 3",
    "replicas: 2.5",
    ["f.yaml:7:13 error spec.replicas = 2.5"],
  ],
  ["no name", "  name: frontend\n", "", ["f.yaml:3:1 error metadata.name"]],
  [
    "a name with capitals",
    "  name: frontend\n",
    "  name: Front_End\n",
    ["f.yaml:4:9 error metadata.name = Front_End -> front-end"],
  ],
  ["a number as name", "  name: frontend\n", "  name: 12\n", ["f.yaml:4:9 error metadata.name = 12"]],
  [
    "a label that YAML reads as a boolean",
    "      labels:\n        app: frontend",
    "      labels:\n        app: frontend\n        canary: yes",
    ["f.yaml:15:17 warning spec.template.metadata.labels.canary = true"],
  ],
  [
    "a quantity in MB",
    "memory: 256Mi",
    "memory: 256MB",
    ["f.yaml:24:23 error spec.template.spec.containers[0].resources.requests.memory = 256MB -> 256M"],
  ],
  [
    "a negative quantity",
    "cpu: 500m",
    "cpu: -1",
    ["f.yaml:23:20 error spec.template.spec.containers[0].resources.requests.cpu = -1"],
  ],
  [
    "an unknown effect",
    "effect: NoSchedule",
    "effect: NoScedule",
    ["f.yaml:28:19 error spec.template.spec.tolerations[0].effect = NoScedule -> NoSchedule"],
  ],
  [
    "an unknown operator",
    "operator: Exists",
    "operator: Exist",
    ["f.yaml:27:21 error spec.template.spec.tolerations[0].operator = Exist -> Exists"],
  ],
  [
    "an unknown whenUnsatisfiable",
    "whenUnsatisfiable: DoNotSchedule",
    "whenUnsatisfiable: Never",
    ["f.yaml:32:30 error spec.template.spec.topologySpreadConstraints[0].whenUnsatisfiable = Never"],
  ],
  [
    "a skew of 0",
    "maxSkew: 1",
    "maxSkew: 0",
    ["f.yaml:30:20 error spec.template.spec.topologySpreadConstraints[0].maxSkew = 0"],
  ],
  [
    "a port out of range",
    "containerPort: 8080",
    "containerPort: 80800",
    ["f.yaml:20:30 error spec.template.spec.containers[0].ports[0].containerPort = 80800"],
  ],
  [
    "containers that are not a list",
    "        - name: web\n          image: web:1\n",
    "          name: web\n          image: web:1\n",
    ["f.yaml:16:7 error spec.template.spec.containers"],
  ],
  [
    "a selector for other pods",
    "      app: frontend\n  template",
    "      app: backend\n  template",
    ["f.yaml:8:3 error spec.selector"],
  ],
  [
    "no selector",
    "  selector:\n    matchLabels:\n      app: frontend\n",
    "",
    ["f.yaml:6:1 error spec.selector"],
  ],
  [
    "wrong indentation",
    "  replicas: 3\n",
    "  replicas: 3\n   x: 1\n",
    ["f.yaml:7:13 error", "f.yaml:7:13 error"],
  ],
  [
    "a duplicate key",
    "  replicas: 3\n",
    "  replicas: 3\n  replicas: 4\n",
    ["f.yaml:8:3 warning spec.replicas"],
  ],
  ["a misspelt field", "  replicas: 3\n", "  replica: 3\n", ["f.yaml:7:12 error spec.replica -> replicas"]],
  [
    "a misspelt required field",
    "  selector:\n",
    "  selectors:\n",
    ["f.yaml:8:3 error spec.selectors -> selector"],
  ],
  [
    "a field too far up",
    "  template:\n",
    "  nodeSelector: { disk: ssd }\n  template:\n",
    ["f.yaml:11:3 warning spec.nodeSelector -> template.spec.nodeSelector"],
  ],
  [
    "a field too far down",
    "          image: web:1\n",
    "          image: web:1\n          nodeSelector: { disk: ssd }\n",
    ["f.yaml:19:11 warning spec.template.spec.containers[0].nodeSelector -> spec.template.spec.nodeSelector"],
  ],
  [
    "an environment variable whose value is not a string",
    "          image: web:1\n",
    "          image: web:1\n          env: [{ name: PORT, value: 80 }]\n",
    ["f.yaml:19:38 warning spec.template.spec.containers[0].env[0].value"],
  ],
  [
    "a probe without a handler",
    "          image: web:1\n",
    "          image: web:1\n          readinessProbe: { periodSeconds: 5 }\n",
    ["f.yaml:19:11 error spec.template.spec.containers[0].readinessProbe"],
  ],
  [
    "a misspelt kind",
    "kind: Deployment",
    "kind: Deploymnet",
    ["f.yaml:2:7 error kind = Deploymnet -> Deployment"],
  ],
];

describe("Errors in a manifest", () => {
  it("are absent from the valid one", () => {
    expect(messagesFor(DEPLOYMENT)).toEqual([]);
  });

  it.each(ERROR_CASES)("are reported with line, path, value and expectation: %s", (_, from, to, outlines) => {
    expect(DEPLOYMENT).toContain(from);
    expectProblems(problemsIn(DEPLOYMENT.replace(from, to)), outlines);
  });

  it("are warnings in a snapshot, except for unknown fields", () => {
    const problems = new Problems();
    const text = DEPLOYMENT.replace("cpu: 500m", "gpu: 1").replace("replicas: 3", "replica: 3");
    readManifests(readYaml(text, "f.yaml", problems), problems, {
      products: KNOWN_PRODUCTS,
      isSnapshot: true,
    });
    expectProblems(problems.list(), [
      "f.yaml:7:12 error spec.replica -> replicas",
      "f.yaml:23:20 warning spec.template.spec.containers[0].resources.requests.gpu -> nvidia.com/gpu",
    ]);
  });

  it("include warnings about fields that only a real cluster needs, if the file is meant to be applied", () => {
    const problems = new Problems();
    const text = "kind: Pod\nmetadata: { name: a }\nspec: { containers: [{ name: a }] }\n";
    expect(messagesFor(text)).toEqual([]);
    loadManifests(["f.yaml"], memorySource({ "f.yaml": text }), problems, {
      products: KNOWN_PRODUCTS,
      toApply: true,
    });
    expectProblems(problems.list(), [
      "f.yaml:1:1 warning apiVersion",
      "f.yaml:3:22 warning spec.containers[0].image",
    ]);
  });

  it("are all reported at once, in file order", () => {
    const text = DEPLOYMENT.replace("replicas: 3", "replicas: -1")
      .replace("500m", "half")
      .replace("maxSkew: 1", "maxSkew: x");
    expect(problemsIn(text).map(({ line }) => line)).toEqual([7, 23, 30]);
  });

  it.each([
    ["kind: Pod\nmetadata: {name: p}\n", ["f.yaml:1:1 error spec"]],
    ["kind: Pod\nmetadata: {name: p}\nspec: {}\n", ["f.yaml:3:1 error spec.containers"]],
    ["kind: Pod\nspec: {containers: [{name: c}]}\n", ["f.yaml:1:1 error metadata"]],
    ["kind: Deployment\nmetadata: {name: d}\n", ["f.yaml:1:1 error spec"]],
    [
      "kind: ReplicaSet\nmetadata: {name: d}\nspec: {selector: {matchLabels: {a: b}}}\n",
      ["f.yaml:3:1 error spec.template"],
    ],
    ["metadata: {name: p}\n", ["f.yaml:1:1 error kind"]],
    ["- a\n- b\n", ["f.yaml:1:1 error"]],
    [
      "kind: Node\nmetadata: {name: n1}\nspec: {taints: [{key: k}]}\n",
      ["f.yaml:3:17 error spec.taints[0].effect"],
    ],
    [
      "kind: Job\nmetadata: {name: j}\nspec: {template: {spec: {containers: [{name: c}]}}}\n",
      ["f.yaml:3:19 error spec.template.spec.restartPolicy"],
    ],
    [
      "kind: PodDisruptionBudget\nmetadata: {name: b}\nspec: {minAvailable: 1, maxUnavailable: 30}\n---\nkind: PodDisruptionBudget\nmetadata: {name: c}\nspec: {minAvailable: half}\n",
      ["f.yaml:3:41 error spec.maxUnavailable", "f.yaml:7:22 error spec.minAvailable = half"],
    ],
    [
      "kind: ReplicaSet\nmetadata: {name: j}\nspec: {selector: {matchLabels: {a: b}}, template: {metadata: {labels: {a: b}}, spec: {restartPolicy: Never, containers: [{name: c}]}}}\n",
      ["f.yaml:3:102 error spec.template.spec.restartPolicy = Never"],
    ],
    [
      "kind: PriorityClass\nmetadata: {name: p}\nvalue: 2000000000\n",
      ["f.yaml:3:8 error value = 2000000000"],
    ],
    [
      "kind: Pod\nmetadata: {name: p}\nspec:\n  containers: [{name: c}, {name: c}]\n  affinity:\n    nodeAffinity:\n      requiredDuringSchedulingIgnoredDuringExecution:\n        nodeSelectorTerms:\n        - matchExpressions: [{key: k, operator: In}, {key: k, operator: Exists, values: [a]}, {key: k, operator: Gt, values: [a]}]\n",
      [
        "f.yaml:4:34 error spec.containers[1].name = c",
        "f.yaml:9:30 error spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[0].values",
        "f.yaml:9:81 error spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[1].values",
        "f.yaml:9:118 error spec.affinity.nodeAffinity.requiredDuringSchedulingIgnoredDuringExecution.nodeSelectorTerms[0].matchExpressions[2].values",
      ],
    ],
    [
      "kind: Pod\nmetadata: {name: p}\nspec:\n  containers: [{name: c, resources: {requests: {cpu: 2}, limits: {cpu: 1}}}]\n",
      ["f.yaml:4:54 error spec.containers[0].resources.requests.cpu = 2"],
    ],
    [
      "kind: Pod\nmetadata: {name: p}\nspec:\n  containers: [{name: c}]\n  tolerations: [{value: x}, {key: k, effect: NoSchedule, tolerationSeconds: 5, operator: Exists}]\n",
      [
        "f.yaml:5:17 error spec.tolerations[0].operator",
        "f.yaml:5:46 error spec.tolerations[1].effect = NoSchedule",
      ],
    ],
    [
      "kind: PriorityClass\nmetadata: {name: a}\nvalue: 1\n---\nkind: PriorityClass\nmetadata:\n  name: a\nvalue: 2\n",
      ["f.yaml:7:9 error metadata.name"],
    ],
    [
      "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: c, namespace: shop}\n---\napiVersion: serving.knative.dev/v1\nkind: Service\nmetadata: {name: s}\n",
      ["f.yaml warning", "f.yaml:6:7 warning kind"],
    ],
  ])("are reported for %j", (text, outlines) => {
    expectProblems(problemsIn(text), outlines);
  });
});

describe("Manifest files", () => {
  const namespace = (name: string): string => `kind: Namespace\nmetadata: {name: ${name}}\n`;
  const files = {
    "m/b.yaml": namespace("b"),
    "m/a.yml": namespace("a"),
    "m/sub/c.json": '{"kind": "Namespace", "metadata": {"name": "c"}}',
    "m/sub/deep/d.yaml": namespace("d"),
    "m/notes.txt": "not a manifest",
    "m/.hidden.yaml": "a: [",
    "bad.yaml": "a: [",
    "empty/readme.md": "",
  };

  function load(...paths: string[]): { names: string[]; problems: readonly Problem[] } {
    const problems = new Problems();
    const objects = loadManifests(paths, memorySource(files), problems, { products: KNOWN_PRODUCTS });
    return {
      names: objects.map(({ metadata }) => metadata.name),
      problems: problems.list(),
    };
  }

  it("are read from folders recursively, in bytewise order of their paths", () => {
    expect(load("m")).toEqual({ names: ["a", "b", "c", "d"], problems: [] });
    expect(load("m/")).toEqual({ names: ["a", "b", "c", "d"], problems: [] });
    expect(load("m/sub", "m/a.yml", "m/sub/c.json")).toEqual({ names: ["c", "d", "a"], problems: [] });
  });

  it("are found by globs", () => {
    expect(load("m/*.yaml").names).toEqual(["b"]);
    expect(load("m/?.y*ml").names).toEqual(["a", "b"]);
    expect(load("m/**/*.yaml").names).toEqual(["b", "d"]);
    expect(load("m/**/d*").names).toEqual(["d"]);
    expect(load("*/sub/*").names).toEqual(["c"]);
  });

  it("are reported if they are missing", () => {
    expectProblems(load("nowhere.yaml", "m/*.yam", "empty", "bad.yaml").problems, [
      expect.stringMatching(/^bad\.yaml:.* error/),
      "empty error",
      "m/*.yam error",
      "nowhere.yaml error",
    ]);
  });
});
