/**
 * Compares Seatrial's validation with responses recorded from a real API server, which are in api-server/. To
 * record them again, use a disposable cluster. Most requests are dry runs, but the quota cases create
 * temporary namespaces.
 *
 *   kubectl proxy --port 8001 &
 *   SEATRIAL_API_SERVER=http://127.0.0.1:8001 npx vitest run test/kube/api-server.slow.test.ts
 */

import { writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatQuantity } from "../../src/base/units/quantity.ts";
import type { Container } from "../../src/kube/api/containers.ts";
import type { ResourceList } from "../../src/kube/api/metadata.ts";
import { readManifests } from "../../src/kube/read/manifests.ts";
import { formatProblem, Problems } from "../../src/kube/read/problems.ts";
import { readYaml } from "../../src/kube/read/yaml-reader.ts";
import { admitObjects, DEFAULT_ADMISSION } from "../../src/kube/rules/admission.ts";
import { LimitRanges } from "../../src/kube/rules/limit-ranges.ts";
import { Quotas } from "../../src/kube/rules/quotas.ts";
import { KNOWN_PRODUCTS } from "../../src/products/known-products.ts";
import { type ApiCase, fileOf, readCases, withAnswers } from "./api-server/cases.ts";
import { createPods, submitDryRun } from "./api-server/client.ts";

const server = process.env.SEATRIAL_API_SERVER;

/**
 * Cases that the API server rejects but Seatrial accepts with a warning, because the intent is clear or the
 * result depends on the cluster.
 */
const WARNED = new Set([
  "Deployment {apiVersion: apps/v1beta1}",
  "Deployment {apiVersion: extensions/v1beta1}",
  "CronJob {apiVersion: batch/v1beta1}",
  "PodDisruptionBudget {apiVersion: policy/v1beta1}",
  "Ingress {apiVersion: extensions/v1beta1}",
  "Ingress {apiVersion: networking.k8s.io/v1beta1}",
  "HorizontalPodAutoscaler {apiVersion: autoscaling/v2beta2}",
  "HorizontalPodAutoscaler {apiVersion: autoscaling/v2beta1}",
  "HorizontalPodAutoscaler {spec.minReplicas: 0}",
  "HorizontalPodAutoscaler {spec.scaleTargetRef: {kind: Deployment, name: web}}",
  "HorizontalPodAutoscaler {spec.scaleTargetRef: {apiVersion: v1, kind: Deployment, name: web}}",
  "HorizontalPodAutoscaler {apiVersion: autoscaling/v1, spec.scaleTargetRef: {kind: Deployment, name: web}}",
  "DaemonSet {spec.updateStrategy: {rollingUpdate: {maxSurge: 1}}}",
  "DaemonSet {spec.updateStrategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 1, maxUnavailable: 1}}}",
  "Pod {spec.priority: 5}",
  `Pod {spec.tolerations: [{key: a, operator: Gt, value: "5"}]}`,
  "Pod {spec.runtimeClassName: none}",
]);

/** Cases in which Seatrial deliberately differs from the API server. */
const DELIBERATE_DIFFERENCES = new Set([
  // Abbreviated manifests are accepted, because apiVersion and image do not affect the simulation.
  "Deployment {apiVersion: null}",
  "Pod {spec.containers.0.image: null}",
  'Pod {spec.containers.0.image: ""}',
  // Seatrial accepts fields that only admission may set, because pods exported from a cluster contain them.
  "Pod {spec.overhead: {cpu: 1}}",
  "Pod {spec.preemptionPolicy: Never}",
  // The API server accepts an unknown PriorityClass in a template. Seatrial rejects it, because the
  // controller could never create a pod.
  "Deployment {spec.template.spec.priorityClassName: none}",
  // Newer Kubernetes versions accept a Service name that starts with a digit.
  "Service {metadata.name: 1web}",
  "NetworkPolicy {spec.ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/16]}}]}]}",
]);

function problemsOf({ manifest }: ApiCase): Problems {
  const problems = new Problems();
  const objects = readManifests(readYaml(JSON.stringify(manifest), "f.json", problems), problems, {
    products: KNOWN_PRODUCTS,
  });
  admitObjects(objects, { ...DEFAULT_ADMISSION, file: "f.json" }, problems);
  return problems;
}

describe("A manifest that the API server", () => {
  const cases = readCases("refusals.txt").filter(({ line }) => !DELIBERATE_DIFFERENCES.has(line));
  const isAccepted = ({ answer }: ApiCase): boolean => answer[0] === "taken";

  it("accepts is accepted", () => {
    const accepted = cases.filter(isAccepted);
    expect(accepted.length).toBeGreaterThan(150);
    const refused = accepted.flatMap((testCase) =>
      problemsOf(testCase)
        .list()
        .filter(({ severity, isTolerated }) => severity === "error" || isTolerated)
        .map((problem) => `${testCase.line}: ${formatProblem(problem)}`),
    );
    expect(refused).toEqual([]);
  });

  it("rejects is rejected with --strict, or at least causes a warning", () => {
    const refused = cases.filter((testCase) => !isAccepted(testCase));
    expect(refused.length).toBeGreaterThan(400);
    const silent = refused.filter((testCase) => {
      const problems = problemsOf(testCase);
      problems.rejectTolerated();
      return WARNED.has(testCase.line) ? problems.count === 0 : !problems.hasErrors;
    });
    expect(silent.map(({ line }) => line)).toEqual([]);
  });
});

interface BoundedNamespace {
  readonly bounds: ApiCase[];
  readonly pods: ApiCase[];
}

/**
 * Reads the cases in namespaces.txt and groups them by namespace. Each group consists of LimitRanges and
 * ResourceQuotas followed by pods, so the first such object after a pod starts a new group.
 */
function readNamespaces(): BoundedNamespace[] {
  const namespaces: BoundedNamespace[] = [];
  for (const testCase of readCases("namespaces.txt")) {
    const isPod = testCase.manifest.kind === "Pod";
    const last = namespaces.at(-1);
    const isNext = last === undefined || (!isPod && last.pods.length > 0);
    const current = isNext ? { bounds: [], pods: [] } : last;
    if (isNext) namespaces.push(current);
    (isPod ? current.pods : current.bounds).push(testCase);
  }
  return namespaces;
}

describe("A namespace with LimitRanges and ResourceQuotas", () => {
  it("gives pods the same requests and limits as the API server, or rejects them for the same reason", () => {
    const answers = readNamespaces().map(({ bounds, pods }) => {
      const problems = new Problems();
      const read = ({ manifest }: ApiCase) =>
        readManifests(readYaml(JSON.stringify(manifest), "f.json", problems), problems, {
          products: KNOWN_PRODUCTS,
        });
      const objects = bounds.flatMap(read);
      const [ranges, quotas] = [new LimitRanges(objects), new Quotas(objects)];
      return pods.flatMap((testCase) => {
        const [pod] = read(testCase);
        if (pod?.kind !== "Pod") throw new Error(`${testCase.line} is not a pod`);
        const spec = ranges.admit(pod.spec, "default");
        const refused = ranges.refusals(spec, "default");
        const reason = refused.length === 0 ? quotas.create(spec, "default", 1).reason : refused.join(", ");
        const got = reason === undefined ? spec.containers.map(resourcesOf) : [`refused: ${reason}`];
        return isSameAnswer(got, testCase.answer)
          ? []
          : [{ line: testCase.line, got, real: testCase.answer }];
      });
    });
    expect(answers.length).toBeGreaterThan(20);
    expect(answers.flat()).toEqual([]);
  });
});

/**
 * Compares Seatrial's admission result for a pod (`got`) with the API server's (`real`). The server puts the
 * pod's name before a rejection, so its message only has to contain Seatrial's reason. If the server's
 * message says "is invalid", any rejection matches, because Seatrial words those differently.
 */
function isSameAnswer(got: readonly string[], real: readonly string[]): boolean {
  const [first = ""] = real;
  const isRefused = got[0]?.startsWith("refused: ") === true;
  if (!first.startsWith("refused: ") || !isRefused) return got.join() === real.join();
  return / is invalid: /.test(first) || first.includes(got[0]?.slice("refused: ".length) ?? "");
}

function resourcesOf({ name, resources }: Container): string {
  return `${name}: requests ${listOf(resources.requests)}, limits ${listOf(resources.limits)}`;
}

function listOf(amounts: ResourceList): string {
  const list = Object.entries(amounts).map(([name, amount]) => `${name}=${formatQuantity(amount)}`);
  return list.length === 0 ? "none" : list.sort().join(" ");
}

// The block below records the API server's responses and tests nothing. It is defined only if
// SEATRIAL_API_SERVER is set, so that normal runs do not list it as skipped.
if (server !== undefined)
  describe("A real API server", () => {
    it("records its responses to the manifests", { timeout: 600_000 }, async () => {
      const answers: (readonly string[])[] = [];
      for (const { manifest } of readCases("refusals.txt"))
        answers.push(await submitDryRun(server ?? "", manifest));
      writeFileSync(fileOf("refusals.txt"), withAnswers("refusals.txt", answers));
    });

    it("records its responses to pods in namespaces with limits", { timeout: 600_000 }, async () => {
      const answers: (readonly string[])[] = [];
      for (const [nth, { bounds, pods }] of readNamespaces().entries()) {
        const manifests = (cases: readonly ApiCase[]) => cases.map(({ manifest }) => manifest);
        const got = await createPods(
          server ?? "",
          `bounded-${Date.now()}-${nth}`,
          manifests(bounds),
          manifests(pods),
        );
        answers.push(...bounds.map(() => []), ...got);
      }
      writeFileSync(fileOf("namespaces.txt"), withAnswers("namespaces.txt", answers));
    });
  });
