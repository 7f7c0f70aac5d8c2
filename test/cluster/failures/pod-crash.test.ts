/** Tests failures inside pods: a container crash, and the loss of the sandbox. */
import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/cluster/simulate.ts";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { memory, SMALL_SCENARIO, WEB_MANIFEST } from "../../scenario/support.ts";

function runCrash(scope: string, manifest = WEB_MANIFEST) {
  const text = SMALL_SCENARIO.replace("kind: power", "kind: crash")
    .replace("{ centre: production }", `{ ${scope} }`)
    .replace("      for: 1m\n", "")
    .replace("  workload:\n", "  network: { addresses: { pods: 10.244.0.0/16 } }\n  workload:\n");
  const { compiled, problems } = loadScenario(
    "small.yaml",
    memory({ "small.yaml": text, "web.yaml": manifest }),
  );
  const policy = compiled?.policies[0];
  if (compiled === undefined || policy === undefined)
    throw new Error(problems.list().map(formatProblem).join("\n"));
  const run = simulate(compiled.model, policy, 0, { events: true, checkInvariants: true });
  const starts = run.events.filter(({ kind, atUs }) => kind === "Pod/started" && atUs >= 120e6);
  return { run, starts, pods: run.pods };
}

describe("a crash in a pod", () => {
  it("restarts the containers on the same node and in the same pod", () => {
    const { run, starts, pods } = runCrash("containersOf: deployment/web");
    expect(starts).toHaveLength(2);
    expect(pods).toHaveLength(2);
    const [row] = run.failures;
    expect(row?.rtoUs).toBeGreaterThan(0);
    expect(row?.rtoUs).toBeLessThan(20e6);
  });

  it("takes longer if the sandbox has to be recreated", () => {
    const first = ({ starts }: ReturnType<typeof runCrash>): number =>
      Math.min(...starts.map(({ atUs }) => atUs));
    expect(first(runCrash("sandboxesOf: deployment/web"))).toBeGreaterThan(
      first(runCrash("containersOf: deployment/web")),
    );
  });

  it("stops the containers gracefully if the sandbox dies, or at once if they share its process namespace", () => {
    const spec = "      containers:\n";
    const hook = "          lifecycle: { preStop: { sleep: { seconds: 7 } } }\n";
    const image = "          image: web:1\n";
    const graceful = WEB_MANIFEST.replace(image, image + hook);
    expect(graceful).toContain(hook);
    const shared = graceful.replace(spec, `      shareProcessNamespace: true\n${spec}`);
    expect(shared).toContain("shareProcessNamespace");
    const stops = (manifest: string): number[] =>
      runCrash("sandboxesOf: deployment/web", manifest)
        .run.events.filter(({ kind, atUs }) => kind === "Pod/stopped" && atUs >= 120e6)
        .map(({ atUs }) => atUs - 120e6);
    // The preStop hook sleeps for 7 s, and the container receives SIGTERM only after that.
    expect(Math.min(...stops(graceful))).toBeGreaterThanOrEqual(7e6);
    expect(stops(shared)).toEqual([0, 0]);
  });

  it("never leaves the pod Ready if two of its containers use the same port", () => {
    const container = "        - name: web\n          image: web:1\n";
    const twice = `${container}          ports: [{ containerPort: 80 }]\n`;
    const manifest = WEB_MANIFEST.replace(container, twice.replace("name: web", "name: other") + twice);
    const { pods } = runCrash("containersOf: deployment/web", manifest);
    expect(pods.map(({ outcome }) => outcome)).toEqual(["NotReady", "NotReady"]);

    // A worker of the same image only declares the port, if it has no probe and the server has one.
    const server = `${twice}          readinessProbe: { tcpSocket: { port: 80 } }\n`;
    const withWorker = WEB_MANIFEST.replace(container, server + twice.replace("name: web", "name: jobs"));
    const outcomes = runCrash("containersOf: deployment/web", withWorker).pods.map(({ outcome }) => outcome);
    expect(outcomes).toEqual(["Ready", "Ready"]);
  });
});
