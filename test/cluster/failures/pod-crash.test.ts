/** Failures inside of pods: a container that crashes, and a sandbox that is lost with all that shares it. */
import { describe, expect, it } from "vitest";
import { simulate } from "../../../src/cluster/simulate.js";
import { formatProblem } from "../../../src/kube/read/problems.js";
import { loadScenario } from "../../../src/scenario/compile/compile.js";
import { memory, SMALL_SCENARIO, WEB_MANIFEST } from "../../scenario/support.js";

function play(scope: string, manifest = WEB_MANIFEST) {
  const text = SMALL_SCENARIO.replace("kind: power", "kind: crash")
    .replace("{ centre: production }", `{ ${scope} }`)
    .replace("      for: 1m\n", "")
    .replace("  workload:\n", "  network: { addresses: { pods: 10.244.0.0/16 } }\n  workload:\n");
  const { study, problems } = loadScenario(
    "small.yaml",
    memory({ "small.yaml": text, "web.yaml": manifest }),
  );
  const policy = study?.policies[0];
  if (study === undefined || policy === undefined)
    throw new Error(problems.list().map(formatProblem).join("\n"));
  const run = simulate(study.model, policy, 0, { events: true, checkInvariants: true });
  const starts = run.events.filter(({ kind, atUs }) => kind === "Pod/started" && atUs >= 120e6);
  return { run, starts, pods: run.pods };
}

describe("a crash in a pod", () => {
  it("has its containers started again, on their node and under their name", () => {
    const { run, starts, pods } = play("containersOf: deployment/web");
    expect(starts).toHaveLength(2);
    expect(pods).toHaveLength(2);
    const [row] = run.failures;
    expect(row?.rtoUs).toBeGreaterThan(0);
    expect(row?.rtoUs).toBeLessThan(20e6);
  });

  it("takes longer with the sandbox, which is made anew", () => {
    const first = ({ starts }: ReturnType<typeof play>): number =>
      Math.min(...starts.map(({ atUs }) => atUs));
    expect(first(play("sandboxesOf: deployment/web"))).toBeGreaterThan(
      first(play("containersOf: deployment/web")),
    );
  });

  it("of the sandbox stops containers in their own time, or kills them with it where they share its processes", () => {
    const spec = "      containers:\n";
    const hook = "          lifecycle: { preStop: { sleep: { seconds: 7 } } }\n";
    const image = "          image: web:1\n";
    const graceful = WEB_MANIFEST.replace(image, image + hook);
    expect(graceful).toContain(hook);
    const shared = graceful.replace(spec, `      shareProcessNamespace: true\n${spec}`);
    expect(shared).toContain("shareProcessNamespace");
    const stops = (manifest: string): number[] =>
      play("sandboxesOf: deployment/web", manifest)
        .run.events.filter(({ kind, atUs }) => kind === "Pod/stopped" && atUs >= 120e6)
        .map(({ atUs }) => atUs - 120e6);
    // The hook takes 7 s, and SIGTERM comes after it.
    expect(Math.min(...stops(graceful))).toBeGreaterThanOrEqual(7e6);
    expect(stops(shared)).toEqual([0, 0]);
  });

  it("never ends where two containers want one port: the pod is not Ready", () => {
    const container = "        - name: web\n          image: web:1\n";
    const twice = `${container}          ports: [{ containerPort: 80 }]\n`;
    const manifest = WEB_MANIFEST.replace(container, twice.replace("name: web", "name: other") + twice);
    const { pods } = play("containersOf: deployment/web", manifest);
    expect(pods.map(({ outcome }) => outcome)).toEqual(["NotReady", "NotReady"]);
  });
});
