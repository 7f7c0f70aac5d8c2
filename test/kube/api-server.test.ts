/**
 * What a real API server says to manifests, and what Seatrial says to the same. The answers stand in api-server/. To have them
 * given anew, by a server that may be asked for anything (nothing is created, dryRun=All):
 *
 *   kubectl proxy --port 8001 &
 *   SEATRIAL_API_SERVER=http://127.0.0.1:8001 npx vitest run test/kube/api-server.test.ts
 */
import { writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { formatQuantity } from "../../src/base/units/quantity.js";
import type { Container, ResourceList } from "../../src/kube/api/objects.js";
import { readManifests } from "../../src/kube/read/manifests.js";
import { formatProblem, Problems } from "../../src/kube/read/problems.js";
import { readYaml } from "../../src/kube/read/yaml-reader.js";
import { admitObjects, DEFAULT_ADMISSION } from "../../src/kube/rules/admission.js";
import { LimitRanges } from "../../src/kube/rules/limit-ranges.js";
import { Quotas } from "../../src/kube/rules/quotas.js";
import { ask, askForPods } from "./api-server/ask.js";
import { type ApiCase, fileOf, readCases, withAnswers } from "./api-server/cases.js";

const server = process.env.SEATRIAL_API_SERVER;

/** What Seatrial takes all the same, and says so: what is meant is clear, or depends on the cluster. */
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
  "Pod {spec.runtimeClassName: none}",
]);

/** What differs on purpose. */
const OTHERWISE = new Set([
  // Manifests in short form: apiVersion and image decide nothing.
  "Deployment {apiVersion: null}",
  "Pod {spec.containers.0.image: null}",
  'Pod {spec.containers.0.image: ""}',
  // Pods of a cluster have what its admission gave them, and are read from files, too.
  "Pod {spec.overhead: {cpu: 1}}",
  "Pod {spec.preemptionPolicy: Never}",
  // Taken, but no pod would ever be made of it.
  "Deployment {spec.template.spec.priorityClassName: none}",
  // Coming versions take it.
  "Service {metadata.name: 1web}",
  "NetworkPolicy {spec.ingress: [{from: [{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/16]}}]}]}",
]);

function told({ manifest }: ApiCase): Problems {
  const problems = new Problems();
  const objects = readManifests(readYaml(JSON.stringify(manifest), "f.json", problems), problems);
  admitObjects(objects, { ...DEFAULT_ADMISSION, file: "f.json" }, problems);
  return problems;
}

describe("A manifest that the API server", () => {
  const cases = readCases("refusals.txt").filter(({ line }) => !OTHERWISE.has(line));
  const isTaken = ({ answer }: ApiCase): boolean => answer[0] === "taken";

  it("takes is taken", () => {
    const taken = cases.filter(isTaken);
    expect(taken.length).toBeGreaterThan(150);
    const refused = taken.flatMap((one) =>
      told(one)
        .list()
        .filter(({ severity }) => severity === "error")
        .map((problem) => `${one.line}: ${formatProblem(problem)}`),
    );
    expect(refused).toEqual([]);
  });

  it("refuses is refused, or at least not taken in silence", () => {
    const refused = cases.filter((one) => !isTaken(one));
    expect(refused.length).toBeGreaterThan(400);
    const silent = refused.filter((one) => {
      const problems = told(one);
      return WARNED.has(one.line) ? problems.count === 0 : !problems.hasErrors;
    });
    expect(silent.map(({ line }) => line)).toEqual([]);
  });
});

interface BoundedNamespace {
  readonly bounds: ApiCase[];
  readonly pods: ApiCase[];
}

/** The bounds and pods of namespaces.txt: bounds after pods are those of the next namespace. */
function readNamespaces(): BoundedNamespace[] {
  const namespaces: BoundedNamespace[] = [];
  for (const one of readCases("namespaces.txt")) {
    const isPod = one.manifest.kind === "Pod";
    const last = namespaces.at(-1);
    const isNext = last === undefined || (!isPod && last.pods.length > 0);
    const own = isNext ? { bounds: [], pods: [] } : last;
    if (isNext) namespaces.push(own);
    (isPod ? own.pods : own.bounds).push(one);
  }
  return namespaces;
}

describe("A bounded namespace", () => {
  it("gives pods the same requests and limits as the API server, or refuses them for the same reason", () => {
    const answers = readNamespaces().map(({ bounds, pods }) => {
      const problems = new Problems();
      const read = ({ manifest }: ApiCase) =>
        readManifests(readYaml(JSON.stringify(manifest), "f.json", problems), problems);
      const objects = bounds.flatMap(read);
      const [ranges, quotas] = [new LimitRanges(objects), new Quotas(objects)];
      return pods.flatMap((one) => {
        const [pod] = read(one);
        if (pod?.kind !== "Pod") throw new Error(`${one.line} is no pod`);
        const spec = ranges.admit(pod.spec, "default");
        const refused = ranges.refusals(spec, "default");
        const reason = refused.length === 0 ? quotas.create(spec, "default", 1).reason : refused.join(", ");
        const got = reason === undefined ? spec.containers.map(resourcesOf) : [`refused: ${reason}`];
        return isSameAnswer(got, one.answer) ? [] : [{ line: one.line, got, real: one.answer }];
      });
    });
    expect(answers.length).toBeGreaterThan(20);
    expect(answers.flat()).toEqual([]);
  });
});

/** Of a refusal the server says first which pod it is about, and calls some of them invalid, in other words. */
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

// Who writes the answers down anew is no test, and not counted as one that was skipped.
if (server !== undefined)
  describe("A real API server", () => {
    it("gives its answers anew", { timeout: 600_000 }, async () => {
      const answers: (readonly string[])[] = [];
      for (const { manifest } of readCases("refusals.txt")) answers.push(await ask(server ?? "", manifest));
      writeFileSync(fileOf("refusals.txt"), withAnswers("refusals.txt", answers));
    });

    it("creates its pods anew in bounded namespaces", { timeout: 600_000 }, async () => {
      const answers: (readonly string[])[] = [];
      for (const [nth, { bounds, pods }] of readNamespaces().entries()) {
        const manifests = (cases: readonly ApiCase[]) => cases.map(({ manifest }) => manifest);
        const got = await askForPods(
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
