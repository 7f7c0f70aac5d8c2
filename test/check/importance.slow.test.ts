import { describe, expect, it } from "vitest";
import type { CheckResult, ImportanceLevel } from "../../src/base/check/result.ts";
import { newOmission } from "../../src/base/problem.ts";
import { annotatedAcceptances } from "../../src/check/annotations.ts";
import { compareWithBaseline } from "../../src/check/baseline.ts";
import { describeCluster } from "../../src/check/cluster.ts";
import { NO_CONFIG, readCheckConfig } from "../../src/check/config.ts";
import { groupsOf } from "../../src/check/groups.ts";
import { weigher } from "../../src/check/importance/weigh.ts";
import { reviewCheck } from "../../src/check/review.ts";
import type { Symptom } from "../../src/check/trials/types.ts";
import type { Mapping } from "../../src/kube/read/operators/manifest.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { NO_FILES, withTexts } from "../../src/kube/read/texts.ts";
import { baselineOf } from "../../src/migration/baseline.ts";
import { checkMarkdown } from "../../src/report/check/markdown.ts";
import { checkReport } from "../../src/report/data/check.ts";
import { checkLines } from "../../src/report/terminal/check.ts";
import { plainText } from "../../src/report/terminal/styles.ts";
import type { StatedImportance } from "../../src/scenario/importance/stated.ts";
import { partly } from "../hand-made.ts";
import { finding, result } from "../report/check/results.ts";
import { assess, checkedWithFixes, inputOf } from "./harness.ts";

const object = (apiVersion: string, kind: string, name: string, rest: Mapping, annotations?: Mapping) =>
  `---\n${JSON.stringify({ apiVersion, kind, metadata: { name, annotations }, ...rest })}\n`;

interface Parts {
  readonly kind?: string;
  readonly spec?: Mapping;
  readonly container?: Mapping;
  readonly annotations?: Mapping;
}

function workload(name: string, { kind = "Deployment", spec, container, annotations }: Parts = {}): string {
  const containers = [{ name: "main", image: "registry.example/program:1", ...container }];
  const template = { metadata: { labels: { app: name } }, spec: { containers } };
  return object(
    "apps/v1",
    kind,
    name,
    { spec: { selector: { matchLabels: { app: name } }, template, ...spec } },
    annotations,
  );
}

function service(portNames: readonly string[], spec: Mapping = {}): string {
  const ports = portNames.map((name, index) => ({ name, port: 443 + index }));
  return object("v1", "Service", "app", { spec: { selector: { app: "app" }, ports, ...spec } });
}

const reference = { name: "app", namespace: "default" };
const webhook = (failurePolicy: string) =>
  object("admissionregistration.k8s.io/v1", "ValidatingWebhookConfiguration", failurePolicy.toLowerCase(), {
    webhooks: [
      {
        name: "app.example.com",
        admissionReviewVersions: ["v1"],
        sideEffects: "None",
        failurePolicy,
        clientConfig: { service: reference },
      },
    ],
  });
const caller = (name: string, image = "registry.example/client:1") =>
  workload("caller", { container: { image, env: [{ name, value: "http://app.default.svc:443" }] } });
const running = (image: string) => workload("app", { container: { image } });
const stated = (of: string, level: ImportanceLevel): StatedImportance => ({
  of,
  level,
  file: "seatrial.yaml",
  line: 4,
});

const APP = workload("app");
const IGNORED = APP + service(["https"]) + webhook("Ignore");
const SCRAPED = APP + service(["metrics"]);
const API = object("apiregistration.k8s.io/v1", "APIService", "v1.example.com", {
  spec: { service: reference },
});
const CONVERSION = object("apiextensions.k8s.io/v1", "CustomResourceDefinition", "things.example.com", {
  spec: { conversion: { webhook: { clientConfig: { service: reference } } } },
});
const ROUTE = object("route.openshift.io/v1", "Route", "www", { spec: { to: { name: "app" } } });
const COLLECTOR = running("otel/opentelemetry-collector:1") + service(["grpc"]);
const CONSOLE = running("dpage/pgadmin4:9");
const OTHER = (APP + service(["http"])).replaceAll(':"app"', ':"mail-worker"');

const renamed = (manifests: string, name: string) => manifests.replace(/(?<=:"|\/\/)app\b/g, name);
const REPLICAS = renamed(APP + service(["db"]), "db-replicas");
const PRIMARY = renamed(APP + service(["db"]) + caller("DB_URL"), "db-primary");
const UNKNOWN = workload("web", { container: { envFrom: [{ configMapRef: { name: "missing" } }] } });

const WITHOUT_ROLE =
  APP.replace('"containers"', '"serviceAccountName":"own","containers"') + service(["http"]);
const WITH_ACCOUNT =
  WITHOUT_ROLE +
  object("rbac.authorization.k8s.io/v1", "ClusterRoleBinding", "own", {
    roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
    subjects: [{ kind: "ServiceAccount", name: "own", namespace: "default" }],
  });
const webhookFor = (group: string) =>
  webhook("Fail").replace(
    '"sideEffects"',
    `"rules":[{"apiGroups":["${group}"],"apiVersions":["v1"],"operations":["CREATE"],"resources":["*"]}],"sideEffects"`,
  );

const LOKI =
  APP.replace('"metadata":{', '"metadata":{"labels":{"app.kubernetes.io/name":"loki"},') + service(["http"]);

/** Weighs a critical outage of the first workload, which is a worker unless its Service gets requests. */
function outageOf(manifests: string, importance: readonly StatedImportance[] = []): string {
  const input = inputOf(manifests, { importance });
  const cluster = describeCluster(input, []);
  const name = /"name":"(.*?)"/.exec(manifests)?.[1];
  const isWorker = !cluster.model.traffic.some(({ service }) => service === name);
  const outage = partly<Symptom>({
    severity: "critical",
    involved: [`deployment/default/${name}`],
    ...(isWorker ? { isWorker } : { service: `service/default/${name}` }),
  });
  const weighed = weigher(input, cluster, groupsOf(cluster.model))(outage);
  return `${weighed.severity} ${weighed.importance?.evidence ?? ""}`.trim();
}

describe("the importance of an outage", () => {
  it.each([
    ["a Service that nothing is known about", APP + service(["https"]), "critical"],
    ["an ignored webhook", IGNORED, "warning ignoredWebhooks"],
    ["an ignored webhook beside a failing one", IGNORED + webhook("Fail"), "critical"],
    [
      "an ignored webhook with a second port",
      APP + service(["https", "grpc"]) + webhook("Ignore"),
      "critical",
    ],
    ["an ignored webhook that is an APIService", IGNORED + API, "critical"],
    ["an ignored webhook that converts resources", IGNORED + CONVERSION, "warning ownWebhooks"],
    ["an ignored webhook behind a route", IGNORED + ROUTE, "critical"],
    ["an ignored webhook that a worker calls", IGNORED + caller("POLICY_URL"), "critical"],
    ["ports for metrics and health checks", APP + service(["metrics", "healthz"]), "warning monitoringPorts"],
    ["a collector of traces", COLLECTOR + caller("OTEL_EXPORTER_OTLP_ENDPOINT"), "warning telemetry"],
    ["a collector without known clients", COLLECTOR, "critical"],
    [
      "a collector of payments",
      renamed(APP + service(["http"]) + caller("COLLECTOR_URL"), "fee-collector"),
      "critical",
    ],
    ["an exporter of documents", running("acme/pdf-exporter:1") + service(["http"]) + OTHER, "critical"],
    ["a stand-in for an application", running("pause:3") + service(["http"]) + OTHER, "critical"],
    [
      "a mail server with an external IP",
      running("mailhog/mailhog:1") + service(["http"], { externalIPs: ["192.0.2.1"] }) + OTHER,
      "critical",
    ],
    ["replicas beside a primary that is called", REPLICAS + PRIMARY, "warning uncalledReplicas"],
    [
      "replicas beside a primary that is called, with unknown settings",
      REPLICAS + PRIMARY + UNKNOWN,
      "critical",
    ],
    ["a worker with a port for requests", renamed(APP + service(["grpc"]), "ml-worker") + OTHER, "critical"],
    ["a worker that unknown settings may name", OTHER + APP + service(["http"]) + UNKNOWN, "critical"],
    ["a console", CONSOLE + service(["http"]) + OTHER, "warning tool"],
    ["a store of logs", LOKI + OTHER, "warning monitoringSystem"],
    ["a store of logs by itself", LOKI, "critical"],
    ["a console by itself", CONSOLE + service(["http"]), "critical"],
    ["an exposed console", CONSOLE + service(["http"], { type: "NodePort" }) + OTHER, "warning dashboard"],
    ["an application's dashboard", running("acme/dashboard:1") + service(["http"]) + OTHER, "critical"],
    [
      "a webhook for custom resources",
      APP + service(["https"]) + webhookFor("example.com"),
      "warning ownWebhooks",
    ],
    ["a webhook for Ingresses", APP + service(["https"]) + webhookFor("networking.k8s.io"), "critical"],
    ["a controller", renamed(WITH_ACCOUNT, "backup-controller"), "warning controller"],
    ["an application with a ServiceAccount", renamed(WITHOUT_ROLE, "order-controller"), "critical"],
    ["a controller that is called", renamed(WITH_ACCOUNT + caller("URL"), "game-controller"), "critical"],
    [
      "a controller with a webhook for pods",
      renamed(WITH_ACCOUNT + webhookFor(""), "policy-controller"),
      "critical",
    ],
    ["an ingress controller", renamed(WITH_ACCOUNT, "ingress-nginx-controller"), "critical"],
    [
      "an application that is named like a controller",
      renamed(APP + service(["http"]), "game-controller"),
      "critical",
    ],
    [
      "a controller whose name begins the host of a route",
      SCRAPED + ROUTE.replace('"to":{"name":"app"}', '"host":"app.example.com"'),
      "warning metricsService",
    ],
    ["a worker", APP, "warning noService"],
    ["a controller with a Service for metrics", SCRAPED, "warning metricsService"],
    [
      "a controller that Prometheus scrapes",
      SCRAPED + caller("TARGET", "prom/prometheus:3"),
      "warning metricsService",
    ],
    ["a port for metrics that is an APIService", SCRAPED + API, "critical used"],
    ["a port for metrics that is called", SCRAPED + caller("RATES_URL"), "critical used"],
    ["an exporter", running("prom/blackbox-exporter:1") + service(["metrics"]), "info tool"],
    [
      "an annotated worker",
      workload("app", { annotations: { "seatrial.dev/importance": "critical" } }),
      "critical stated",
    ],
  ])("follows from the input for %s", (_, manifests, expected) => {
    expect(outageOf(manifests)).toBe(expected);
  });

  it("is what the last matching entry says, of a Service or of its workload", () => {
    const plain = APP + service(["https"]);
    expect(outageOf(plain, [stated("deployment/*", "auxiliary")])).toBe("warning stated");
    expect(outageOf(plain, [stated("*/*", "auxiliary"), stated("service/*", "critical")])).toBe("critical");
    expect(outageOf(IGNORED, [stated("service/default/app", "critical")])).toBe("critical");
    expect(outageOf(SCRAPED, [stated("service/default/app", "critical")])).toBe("critical stated");
    expect(outageOf(APP, [stated("deployment/default/app", "auxiliary")])).toBe("info stated");
  });

  it("is lower for a queue worker whose Service nothing calls", async () => {
    const { findings } = await assess(inputOf(APP + service(["https"]) + OTHER));
    expect(findings.filter(({ rule }) => rule === "single-replica")).toMatchObject([
      { subject: "service/default/app", severity: "critical" },
      {
        subject: "service/default/mail-worker",
        severity: "warning",
        importance: { evidence: "uncalledWorker" },
      },
    ]);
  });

  it("is read from the pods of a controller that a snapshot lacks", async () => {
    const status = { allocatable: { cpu: "4", memory: "8Gi", pods: "110" } };
    const nodes = ["one", "two"].map((name) => object("v1", "Node", name, { status }));
    const pod = object("v1", "Pod", "app-0", {
      metadata: {
        name: "app-0",
        labels: { app: "app" },
        annotations: { "seatrial.dev/importance": "critical" },
        ownerReferences: [
          { apiVersion: "apps/v1", kind: "StatefulSet", name: "app", uid: "1", controller: true },
        ],
      },
      spec: { nodeName: "one", containers: [{ name: "main", image: "registry.example/program:1" }] },
      status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
    });
    const { findings } = await assess(inputOf(nodes.join("") + pod));
    expect(findings).toMatchObject([{ severity: "critical", importance: { evidence: "stated" } }]);
  });

  it("does not hide a missed objective", async () => {
    const objectives = [{ of: "service/*", atMostUs: 60e6, severity: "critical" } as const];
    const { findings } = await assess(inputOf(IGNORED, { objectives }));
    expect(findings[0]).toMatchObject({ rule: "objective-missed", severity: "critical" });
  });

  it.each([
    [{ "seatrial.dev/importance": "low" }, /^app.yaml:2:.*expected critical or auxiliary/],
    [{ "seatrial.io/importance": "critical" }, /expected the annotation seatrial.dev\/importance/],
  ])("is an error in the annotation %j", (annotations, message) => {
    expect(() => annotatedAcceptances(inputOf(workload("app", { annotations })).documents)).toThrow(message);
  });

  it("is validated in seatrial.yaml, and gets a warning if it matches nothing", () => {
    const problems = new Problems();
    const configOf = (entry: string) => {
      const text = `apiVersion: seatrial.dev/v1alpha1\nkind: Check\nspec:\n  importance: [${entry}]`;
      return readCheckConfig(
        "seatrial.yaml",
        withTexts(NO_FILES, "", [{ path: "seatrial.yaml", text }]),
        problems,
      );
    };
    const config = configOf("{ of: service/shop/crat, level: auxiliary }") ?? NO_CONFIG;
    const { warnings } = reviewCheck(result([]), { config });
    expect(warnings).toEqual([expect.stringMatching(/^seatrial.yaml:4: .*service\/shop\/crat/)]);
    expect(warnings).toMatchSnapshot();
    expect(configOf("{ of: cart, level: low }")).toBeUndefined();
    expect(problems.list().map(formatProblem)).toHaveLength(2);
  });
});

describe("a worker", () => {
  it("is without a pod until that is replaced, which a StatefulSet does not do", async () => {
    const manifests =
      APP + workload("once", { kind: "StatefulSet" }) + workload("agent", { kind: "DaemonSet" });
    const { findings, workers } = await assess(inputOf(manifests));
    expect(workers).toEqual(["deployment/default/app", "statefulset/default/once"]);
    expect(
      findings.map(({ title, otherTrials }) => [title, ...otherTrials.map(({ trial }) => trial.kind)]),
    ).toEqual([
      ["once has no running pod for as long as one zone is down", "nodeFailure"],
      [
        expect.stringMatching(/^app has no running pod for (5m 5\ds|6m( 0\ds)?) if one zone fails$/),
        "nodeFailure",
      ],
    ]);
    const { stages = [], figures } = findings[1] ?? {};
    expect(stages.reduce((sum, { seconds }) => sum + seconds, 0)).toBeCloseTo(figures?.downSeconds ?? -1);
  });

  it("gets a second pod as a safe fix only if it elects a leader", async () => {
    const elected = workload("elected", { container: { args: ["--leader-elect"] } });
    const single = workload("dns", { container: { image: "registry.k8s.io/external-dns/external-dns:1" } });
    const { result } = await checkedWithFixes(inputOf(APP + elected + single));
    const fixes = result.findings.map(({ subject, fix }) => [
      subject,
      `${fix?.applicability} ${fix?.summary.split(" ")[0]}`,
    ]);
    expect(Object.fromEntries(fixes)).toEqual({
      "deployment/default/app": "unsafe replicas",
      "deployment/default/elected": "safe replicas",
      "deployment/default/dns": "unsafe tolerationSeconds",
    });
  });

  it("is new in a baseline, unless its release skipped workers", async () => {
    const now = await assess(inputOf(APP));
    const stateWith = (earlier: Partial<CheckResult>) =>
      compareWithBaseline(
        now,
        baselineOf({ findings: [], workloads: ["deployment/default/web"], ...earlier }, { file: "b" }),
      ).states.get("single-replica:deployment/default/app")?.state;
    const unchecked = [
      newOmission({ type: "workload", subject: "deployment/default/app", message: "", affectsVerdict: true }),
    ];
    expect([stateWith({ unchecked }), stateWith({}), stateWith({ unchecked, workers: [] })]).toEqual([
      "known",
      "new",
      "new",
    ]);
  });

  it("has lost its coverage if it had a Service in the baseline", async () => {
    const before = baselineOf(await assess(inputOf(APP + service(["https"]))), { file: "b" });
    const { lost } = compareWithBaseline(await assess(inputOf(APP)), before).changes;
    expect(lost.map(({ subject }) => subject)).toEqual(["service/default/app", "deployment/default/app"]);
  });
});

describe("a hint that applies to several Services", () => {
  it("takes one line in the terminal, in Markdown and on the page", () => {
    const hints = ["cart", "web", "search"].map((name) =>
      finding(name, { id: name, rule: "missing-prestop", severity: "info" }),
    );
    const review = reviewCheck(result(hints));
    const text = checkReport(review).hints?.[0]?.text;
    expect(text).toMatch(/^3 Services .*missing-prestop/);
    expect(text).toMatchSnapshot();
    expect(checkLines(review, { width: 80, details: false }).map(plainText)).toContain(`INFO      ${text}`);
    expect(checkMarkdown(review)).toContain(`\n- ${text}\n`);
    expect(checkReport(review).hints).toEqual([{ text, findingIds: ["cart", "web", "search"] }]);
    expect(review.findings).toHaveLength(3);
  });
});
