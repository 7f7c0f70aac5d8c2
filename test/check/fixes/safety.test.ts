/** Which changes the manifests show to be safe, and which question the owner gets otherwise. */
import { describe, expect, it } from "vitest";
import { addedProbe } from "../../../src/remedies/manifests/evidence.ts";
import { questionAboutRestart } from "../../../src/remedies/manifests/replication.ts";
import { questionText } from "../../../src/remedies/safety.ts";
import {
  oneAtATime,
  replaceOne,
  stopFirst,
  surgeFirst,
} from "../../../src/remedies/workloads/disruptions.ts";
import {
  dropMinDomains,
  honorTaints,
  preferSpread,
  relaxAntiAffinity,
  requireSpread,
  unpin,
} from "../../../src/remedies/workloads/placement.ts";
import {
  higherPriority,
  preStopSleep,
  readinessProbe,
  shorterTolerations,
} from "../../../src/remedies/workloads/pods.ts";
import type { Remedy, RemedyStep } from "../../../src/remedies/workloads/remedy.ts";
import { oddMembers, secondReplica, thirdReplica } from "../../../src/remedies/workloads/replicas.ts";
import {
  application,
  autoscaler,
  budget,
  claim,
  claimSpec,
  DATA,
  document,
  HOSTNAME,
  ownTerms,
  stepOf,
  targetOf,
  ZONE,
  zoneSpread,
} from "./applications.ts";

const ANY = { "seatrial.dev/application": "any" };
const RECREATE = { strategy: { type: "Recreate" } };
const UNPROBED = { readinessProbe: undefined };
const limits = (rollingUpdate: object, replicas = 1) => ({ replicas, strategy: { rollingUpdate } });
const two = (parts = {}): string => application("a", { spec: { replicas: 2 }, ...parts });
const constraint = (more = {}) => ({ pod: { topologySpreadConstraints: [zoneSpread("a", more)] } });
const claims = { volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claimSpec() }] };

function askedBy({ question }: RemedyStep): string | undefined {
  return question && questionText(question);
}

describe("a safe fix", () => {
  it.each<[string, Remedy, string]>([
    ["scales a server that has a readiness probe and surges", secondReplica, application("a")],
    [
      "scales a server whose probe shows its port",
      secondReplica,
      application("a", { container: { ports: undefined } }),
    ],
    [
      "scales a server with several worker processes",
      secondReplica,
      application("a", { container: { args: ["--worker-class", "gevent"] } }),
    ],
    ["scales what already has several replicas", thirdReplica, two({ container: UNPROBED })],
    [
      "scales what its autoscaler may scale",
      secondReplica,
      application("a", { container: UNPROBED }) + autoscaler("a", 4),
    ],
    [
      "scales a controller with leader election",
      secondReplica,
      application("a", { container: { ...UNPROBED, args: ["--leader-elect"] } }),
    ],
    [
      "scales pods that are declared interchangeable",
      secondReplica,
      application("a", { spec: RECREATE, annotations: ANY }),
    ],
    [
      "drops Recreate for pods that are declared interchangeable",
      surgeFirst,
      application("a", { spec: RECREATE, annotations: ANY }),
    ],
    [
      "lowers the maxUnavailable of several replicas",
      surgeFirst,
      application("a", { spec: limits({ maxUnavailable: 2 }, 2) }),
    ],
    ["lets a rollout with the default limits stop one pod", replaceOne, two()],
    ["probes a declared port", readinessProbe, application("a", { container: UNPROBED })],
    [
      "probes a port that another probe uses",
      readinessProbe,
      application("a", {
        container: { ...UNPROBED, ports: undefined, livenessProbe: { tcpSocket: { port: 8080 } } },
      }),
    ],
    ["adds a preStop sleep", preStopSleep(5), application("a", { container: { lifecycle: undefined } })],
    ["adds a preference to spread", preferSpread, two()],
    ["ignores lost nodes in a constraint", honorTaints, two(constraint())],
    ["adds a budget", oneAtATime, two()],
    ["tightens a budget", oneAtATime, two() + budget("a", { minAvailable: 0 })],
    [
      "corrects a budget that equals the replicas of a server",
      oneAtATime,
      two() + budget("a", { minAvailable: 2 }),
    ],
    ["shortens the default tolerations", shorterTolerations, application("a", { spec: RECREATE })],
  ])("%s", (_, remedy, text) => {
    expect(stepOf(remedy, text).question).toBeUndefined();
  });

  it("gives an ingress controller a second pod, but not the operator of one", () => {
    const ports = [{ name: "http", containerPort: 8080 }, { containerPort: 443 }];
    const questionOf = (name: string, container: Record<string, unknown> = { ports }) =>
      askedBy(stepOf(secondReplica, application(name, { container }), { name }));
    expect(questionOf("alb-ingress-controller", {})).toContain("elects a leader");
    const webhook = { ports: [{ containerPort: 8080 }, { name: "https", containerPort: 8443 }] };
    expect(questionOf("tunnel-ingress-controller", webhook)).toContain("elects a leader");
    expect(questionOf("ingress-controller")).toBeUndefined();
    for (const name of ["ingress-operator", "ingress-controller-operator", "gateway-controller"])
      expect(questionOf(name)).toContain("elects a leader");
  });

  it("says that a preference to spread needs zone labels, unless the nodes are known", () => {
    expect(stepOf(preferSpread, two()).caveat).toContain(`without the label ${ZONE}`);
    expect(stepOf(preferSpread, two(), { knowsNodes: true }).caveat).toBeUndefined();
  });

  it.each([
    [
      "the storage class local-path",
      document("v1", "PersistentVolumeClaim", "x", { ...claimSpec(), storageClassName: "local-path" }),
    ],
    [
      "the storage class longhorn",
      document("example.com/v1", "Store", "x", { pools: [{ storageClass: "longhorn" }] }),
    ],
    [
      "the storage class local-path",
      "---\n{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: local-path}, provisioner: rancher.io/local-path}\n",
    ],
    ["the API group metallb.io", document("metallb.io/v1beta1", "IPAddressPool", "x", {})],
  ])("does not spread over assumed zones beside %s", (sign, other) => {
    expect(askedBy(stepOf(preferSpread, two() + other))).toContain(`The manifests use ${sign},`);
    expect(stepOf(preferSpread, two() + other, { knowsNodes: true }).question).toBeUndefined();
  });

  it("says that a preference for zones can end one for nodes, but not a requirement", () => {
    const overNodes = (whenUnsatisfiable: string) =>
      two(constraint({ topologyKey: HOSTNAME, whenUnsatisfiable }));
    const metalLb = document("metallb.io/v1beta1", "IPAddressPool", "x", {});
    const preferred = stepOf(preferSpread, overNodes("ScheduleAnyway") + metalLb);
    expect(preferred.caveat).toContain("ends the other preferred ones");
    expect(askedBy(preferred)).toContain("metallb.io");
    const required = stepOf(preferSpread, overNodes("DoNotSchedule") + metalLb);
    expect([required.caveat, required.question]).toEqual([undefined, undefined]);
  });

  it("spreads over assumed zones beside a cloud's storage class", () => {
    const other = document("v1", "PersistentVolumeClaim", "x", { ...claimSpec(), storageClassName: "gp3" });
    expect(stepOf(preferSpread, two() + other).question).toBeUndefined();
  });

  it("adds no sleep action beside an API version that only older clusters serve", () => {
    const old = budget("a", { maxUnavailable: 1 }).replace("policy/v1", "policy/v1beta1");
    const text = application("a", { container: { lifecycle: undefined } }) + old;
    expect(askedBy(stepOf(preStopSleep(5), text))).toContain("The manifests use policy/v1beta1");
  });

  it("requires a spread only where the nodes are known", () => {
    expect(stepOf(requireSpread, two(), { knowsNodes: true }).question).toBeUndefined();
    const question = askedBy(stepOf(requireSpread, two()));
    expect(question).toContain(ZONE);
    expect(question).toMatchSnapshot();
  });
});

describe("the owner is asked before a second replica of", () => {
  it.each<[string, string, string]>([
    ["a workload with the strategy Recreate", application("a", { spec: RECREATE }), "Recreate"],
    [
      "a workload that never surges",
      application("a", { spec: limits({ maxSurge: 0, maxUnavailable: 1 }) }),
      "without waiting",
    ],
    [
      "a workload whose rollout does not wait",
      application("a", { spec: limits({ maxUnavailable: "100%" }) }),
      "without waiting",
    ],
    ["a workload without a readiness probe", application("a", { container: UNPROBED }), "no readiness probe"],
    [
      "a workload with only the probe of an earlier fix",
      application("a", { container: { readinessProbe: addedProbe(8080) } }),
      "no readiness probe",
    ],
    [
      "a workload whose probe is in a sidecar",
      application("a", {
        pod: {
          containers: [
            { name: "main", image: "a", ports: [{ containerPort: 8080 }] },
            { name: "proxy", image: "b", readinessProbe: { tcpSocket: { port: 15_021 } } },
          ],
        },
      }),
      "no readiness probe",
    ],
    [
      "a workload without the port of its Service",
      application("a", { container: { ports: undefined, readinessProbe: { exec: { command: ["true"] } } } }),
      "serves requests",
    ],
    [
      "a workload that only serves metrics",
      application("a").replace("- port: 80", "- name: metrics\n      port: 80"),
      "serves requests",
    ],
    [
      "a scheduler with a web server's port and probe",
      application("a", { container: { command: ["celery", "-A", "app", "beat"] } }),
      '"beat"',
    ],
    [
      "a controller without leader election",
      application("a", { container: { args: ["--leader-elect=false"] } }),
      "switched off",
    ],
    [
      "a controller that also serves requests",
      application("a", { container: { image: "acme/secrets-controller:1" } }),
      "elects a leader",
    ],
    ["a server in development mode", application("a", { container: { args: ["start-dev"] } }), "development"],
    [
      "a Celery worker with a scheduler",
      application("a", { container: { args: ["celery", "worker", "-B"] } }),
      '"beat"',
    ],
    [
      "a scheduler that only its image names",
      application("a", { container: { image: "acme/cron-runner:1" } }),
      '"cron"',
    ],
    [
      "a script without leader election",
      application("a", { container: { args: ["exec run --leader-elect=false --port=80"] } }),
      "switched off",
    ],
    [
      "a server with SQLite",
      application("a", { container: { env: [{ name: "DB", value: "sqlite:///a.db" }] } }),
      "SQLite",
    ],
    [
      "a server with data in an emptyDir",
      application("a", {
        pod: { volumes: [{ name: "d", emptyDir: {} }] },
        container: { volumeMounts: [{ name: "d", mountPath: "/var/lib/app" }] },
      }),
      "emptyDir",
    ],
    ["a workload whose autoscaler allows one pod", application("a") + autoscaler("a", 1), "allows only 1"],
    [
      "a workload that scales to zero",
      application("a") +
        document("keda.sh/v1alpha1", "ScaledObject", "a", {
          scaleTargetRef: { name: "a" },
          triggers: [{ type: "cron" }],
        }),
      "scaling to zero",
    ],
    [
      "an operator's database",
      document("postgresql.cnpg.io/v1", "Cluster", "a", { instances: 1 }),
      "grow to 2 pods",
    ],
  ])("%s", (_, text, question) => {
    expect(askedBy(stepOf(secondReplica, text))).toContain(question);
  });
});

describe("an object that could not be read", () => {
  // biome-ignore lint/suspicious/noTemplateCurlyInString: Flux substitutes this variable.
  const variable = "${LIMIT}";

  it("keeps a fix from setting the replicas that it may own", () => {
    const text = application("a") + autoscaler("a", 7).replace("7", variable);
    expect(() => stepOf(secondReplica, text)).toThrow("may own the replicas");
  });

  it("keeps a fix from adding a second budget", () => {
    expect(() => stepOf(oneAtATime, two() + budget("a", { maxUnavailable: variable }))).toThrow(
      "may already protect",
    );
  });
});

describe("the owner is asked before a fix", () => {
  it.each<[string, Remedy, string, string]>([
    ["drops Recreate", surgeFirst, application("a", { spec: { ...RECREATE, replicas: 2 } }), "side by side"],
    [
      "adds a surge",
      surgeFirst,
      application("a", { spec: limits({ maxSurge: 0, maxUnavailable: 2 }, 2) }),
      "side by side",
    ],
    [
      "mixes versions in a rollout that stops all pods first",
      replaceOne,
      application("a", { spec: limits({ maxSurge: 0, maxUnavailable: 2 }, 2) }),
      "side by side",
    ],
    [
      "overrides maxUnavailable: 0",
      replaceOne,
      application("a", { spec: limits({ maxUnavailable: 0 }, 2) }),
      "one pod less",
    ],
    [
      "makes every rollout an outage",
      stopFirst,
      application("a", { pod: DATA }) + claim(),
      "down in every rollout",
    ],
    [
      "probes an undeclared port",
      readinessProbe,
      application("a", { container: { ...UNPROBED, ports: undefined } }),
      "declare that port",
    ],
    [
      "probes a port that is declared only for UDP",
      readinessProbe,
      application("a", { container: { ...UNPROBED, ports: [{ containerPort: 8080, protocol: "UDP" }] } }),
      "declare that port",
    ],
    [
      "probes a queue worker",
      readinessProbe,
      application("a", { container: { ...UNPROBED, args: ["bundle", "exec", "sidekiq"] } }),
      "no server",
    ],
    ["removes a pin", unpin, two({ pod: { nodeSelector: { [ZONE]: "a" } } }), "any zone"],
    [
      "relaxes an anti-affinity",
      relaxAntiAffinity,
      two({ pod: { affinity: { podAntiAffinity: ownTerms("a", ZONE) } } }),
      "share a zone",
    ],
    ["drops minDomains", dropMinDomains, two(constraint({ minDomains: 3 })), "minDomains"],
    ["overrides nodeTaintsPolicy", honorTaints, two(constraint({ nodeTaintsPolicy: "Ignore" })), "Ignore"],
    ["tightens a required spread", preferSpread, two(constraint({ maxSkew: 3 })), "stay Pending"],
    [
      "lets a drain evict the only pod",
      oneAtATime,
      application("a") + budget("a", { minAvailable: 1 }),
      "on purpose",
    ],
    [
      "overrides a budget that forbids all evictions",
      oneAtATime,
      two() + budget("a", { maxUnavailable: 0 }),
      "on purpose",
    ],
    ["lets pods preempt others", higherPriority, two(), "preempt"],
    [
      "overrides a toleration",
      shorterTolerations,
      two({
        pod: {
          tolerations: [
            {
              key: "node.kubernetes.io/unreachable",
              operator: "Exists",
              effect: "NoExecute",
              tolerationSeconds: 3600,
            },
          ],
        },
      }),
      "stay longer",
    ],
    [
      "adds a member to a quorum",
      oddMembers,
      two({ kind: "StatefulSet", annotations: { "seatrial.dev/application": "majority" } }),
      "join",
    ],
  ])("%s", (_, remedy, text, question) => {
    expect(askedBy(stepOf(remedy, text))).toContain(question);
  });

  it("requires pods with volumes to spread, even on known nodes", () => {
    const text = application("a", { kind: "StatefulSet", spec: { replicas: 3, ...claims } });
    expect(askedBy(stepOf(requireSpread, text, { knowsNodes: true }))).toContain("existing volumes");
  });

  it("replaces the pod of a data store without a persistent volume", () => {
    const container = { image: "postgres:17" };
    expect(questionAboutRestart(targetOf(application("a", { container })))?.text).toContain("lose its data");
    expect(
      questionAboutRestart(targetOf(application("a", { container, pod: DATA }) + claim())),
    ).toBeUndefined();
  });
});
