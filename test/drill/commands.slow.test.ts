/**
 * Runs every command of a sheet, and its undo, in a shell and against the real program. kubectl talks to a private API
 * server on loopback. nft runs in network namespaces of this test, which have no route to anything else.
 */
import { type ChildProcess, execFile, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { HOUR, SECOND } from "../../src/base/units/time.ts";
import { command } from "../../src/report/drill/commands.ts";
import { Workspace } from "../app/cli/harness.ts";
import {
  type ApiServer,
  hasApiServer,
  isOnPath,
  START_TIMEOUT_MS,
  startApiServer,
} from "../real-api-server.ts";
import { commandsIn, TESTED_COMMANDS } from "./tested-commands.ts";

const hasNamespaces =
  ["nft", "ip", "nsenter"].every(isOnPath) &&
  spawnSync("unshare", ["--map-root-user", "--net", "true"]).status === 0;

const workspace = new Workspace();
const children: ChildProcess[] = [];
const ran: string[] = [];
const PATIENCE = { timeout: 60_000, interval: 200 };

afterAll(() => {
  for (const child of children) child.kill();
  workspace.remove();
});

function execute(args: readonly string[], env: object = {}): Promise<{ ok: boolean; output: string }> {
  const [program = "", ...rest] = args;
  return new Promise((resolve) => {
    execFile(
      program,
      rest,
      { cwd: workspace.folder, env: { ...process.env, ...env } },
      (error, stdout, stderr) => resolve({ ok: error === null, output: stdout + stderr }),
    );
  });
}

/** Starts a process that lasts until the tests end, and waits until it has printed `expected`. */
async function started([program = "", ...args]: readonly string[], expected: string, env: object = {}) {
  const child = spawn(program, args, { env: { ...process.env, ...env } });
  children.push(child);
  let output = "";
  while (!output.includes(expected)) output += await once(child.stdout, "data");
  return child;
}

/** Returns the text of a printed command, with its placeholders replaced. */
function typed(printed: string, values: Readonly<Record<string, string>> = {}): string {
  const [text = ""] = commandsIn(printed);
  ran.push(text);
  return text.replaceAll(/\b[A-Z][A-Z_]{3,}\b/g, (word) => values[word] ?? word);
}

describe.skipIf(!hasApiServer)("the commands for kubectl", () => {
  let server: ApiServer;
  const env = () => ({ KUBECONFIG: server.kubeconfig, KUBECACHEDIR: `${workspace.folder}/cache` });
  const run = (printed: string) => execute(["sh", "-c", typed(printed)], env());
  const succeeds = async (printed: string) => expect(await run(printed)).toMatchObject({ ok: true });
  // A start of kubectl costs far more than a request, so only the commands under test use it.
  const specOf = async (path: string) => ((await server.call("GET", path)) as { spec: object }).spec;
  const nodeSpec = async (node: string) => JSON.stringify(await specOf(`/api/v1/nodes/${node}`));
  const podsOn = async (node: string) => {
    const list = await server.call("GET", `/api/v1/pods?fieldSelector=spec.nodeName=${node}`);
    return (list as { items: { metadata: { name: string } }[] }).items
      .map(({ metadata }) => metadata.name)
      .join();
  };
  const containers = [{ name: "main", image: "app" }];

  /** No kubelet runs, so the pod has no grace period to wait for. */
  async function addPod(name: string, nodeName: string, hasController = true): Promise<void> {
    const owner = { apiVersion: "apps/v1", kind: "ReplicaSet", name: "web", uid: "1", controller: true };
    const pods = "/api/v1/namespaces/default/pods";
    await server.call("POST", pods, {
      metadata: { name, labels: { app: name }, ownerReferences: hasController ? [owner] : [] },
      spec: {
        nodeName,
        containers,
        terminationGracePeriodSeconds: 0,
        volumes: [{ name: "scratch", emptyDir: {} }],
      },
    });
    const status = { phase: "Running", conditions: [{ type: "Ready", status: "True" }] };
    await server.call("PATCH", `${pods}/${name}/status`, { status }, "application/merge-patch+json");
  }

  beforeAll(async () => {
    server = await startApiServer({ disabledAdmission: ["ServiceAccount", "TaintNodesByCondition"] });
    for (const name of ["n1", "n2", "n3", "n4"])
      await server.call("POST", "/api/v1/nodes", { metadata: { name } });
  }, START_TIMEOUT_MS);
  afterAll(() => server?.stop());

  it.each([
    ["cordon", "uncordon", "unschedulable"],
    ["taint", "untaint", "out-of-service"],
  ] as const)("%s changes only its nodes, and %s restores them", async (step, undo, mark) => {
    const specs = async () => Promise.all(["n1", "n2", "n3"].map(nodeSpec));
    const before = await specs();
    await succeeds(command(step, ["n1", "n2"]));
    expect((await specs()).map((spec) => spec.includes(mark))).toEqual([true, true, false]);
    await succeeds(command(undo, ["n1", "n2"]));
    expect(await specs()).toEqual(before);
  });

  it("drain evicts the pods, after a trial that changes nothing", async () => {
    await addPod("web", "n1");
    await succeeds(command("tryDrain", ["n1"], false));
    expect([await podsOn("n1"), await nodeSpec("n1")]).toEqual(["web", "{}"]);
    await succeeds(command("drain", ["n1"], false, 60 * SECOND));
    expect(await podsOn("n1")).toBe("");
    await succeeds(command("uncordon", ["n1"]));
    expect(await nodeSpec("n1")).toBe("{}");
  });

  it("drain deletes a pod without a controller only if it is forced, and the trial shows that", async () => {
    await addPod("bare", "n2", false);
    expect(await run(command("tryDrain", ["n2"], false))).toEqual({
      ok: false,
      output: expect.stringContaining("default/bare"),
    });
    await succeeds(command("tryDrain", ["n2"], true));
    expect([await podsOn("n2"), await nodeSpec("n2")]).toEqual(["bare", "{}"]);
    await succeeds(command("drain", ["n2"], true, 60 * SECOND));
    await succeeds(command("uncordon", ["n2"]));
    expect([await podsOn("n2"), await nodeSpec("n2")]).toEqual(["", "{}"]);
  });

  it("drain gives up if a PodDisruptionBudget blocks it", async () => {
    await addPod("db", "n3");
    const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
    await server.call("POST", budgets, {
      metadata: { name: "db" },
      spec: { maxUnavailable: 0, selector: { matchLabels: { app: "db" } } },
    });
    const status = {
      observedGeneration: 1,
      currentHealthy: 1,
      desiredHealthy: 1,
      expectedPods: 1,
      disruptionsAllowed: 0,
    };
    await server.call("PATCH", `${budgets}/db/status`, { status }, "application/merge-patch+json");
    expect(await run(command("drain", ["n3"], false, 2 * SECOND))).toEqual({
      ok: false,
      output: expect.stringContaining("timeout"),
    });
    await succeeds(command("uncordon", ["n3"]));
    expect([await podsOn("n3"), await nodeSpec("n3")]).toEqual(["db", "{}"]);
  });

  it.each(["deployment", "statefulset", "replicaset", "replicationcontroller"])(
    "scale changes a %s, and changes it back",
    async (kind) => {
      const labels = { app: kind };
      const [api, selector] =
        kind === "replicationcontroller" ? ["api", labels] : ["apis/apps", { matchLabels: labels }];
      const collection = `/${api}/v1/namespaces/default/${kind}s`;
      await server.call("POST", collection, {
        metadata: { name: "shop" },
        spec: { replicas: 2, selector, template: { metadata: { labels }, spec: { containers } } },
      });
      for (const replicas of [5, 2]) {
        await succeeds(command("scale", `${kind}/shop`, "default", replicas));
        expect(await specOf(`${collection}/shop`)).toMatchObject({ replicas });
      }
    },
  );

  it("rollout restart changes the template of each workload", async () => {
    const kinds = ["deployment", "statefulset", "daemonset"];
    const collectionOf = (kind: string): string => `/apis/apps/v1/namespaces/default/${kind}s`;
    for (const kind of kinds) {
      const labels = { restarted: kind };
      await server.call("POST", collectionOf(kind), {
        metadata: { name: "web" },
        spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec: { containers } } },
      });
    }
    await succeeds(
      command(
        "restart",
        kinds.map((kind) => `${kind}/web`),
        "default",
      ),
    );
    for (const kind of kinds)
      expect(JSON.stringify(await specOf(`${collectionOf(kind)}/web`))).toContain("restartedAt");
  });

  it("show and save the state of the cluster", async () => {
    await addPod("seen", "n4");
    await started(["sh", "-c", `exec ${typed(command("watchNodes"))}`], "n4", env());
    await started(["sh", "-c", `exec ${typed(command("watchPods", "default"))}`], "seen", env());
    for (const child of children.splice(-2)) child.kill();
    await succeeds(command("saveEvents"));
    await succeeds(command("saveObjects"));
    expect(JSON.parse(workspace.read("events.json")).kind).toBe("List");
    expect(workspace.read("after.yaml")).toMatch(/kind: Node.*name: seen/s);
  });
});

describe.skipIf(!hasNamespaces)("the packet filters", () => {
  // The machine has one link to its peer. The peer stands for a neighbour and, behind the default route, for the rest.
  const [OWN, NEIGHBOUR, OTHER] = ["192.0.2.1", "192.0.2.2", "198.51.100.2"];
  const LISTEN = `for (const port of [6443, 8080]) net.createServer((one) => one.on("error", () => {}).end()).listen(port, "0.0.0.0", () => console.log(port))`;
  let machine: string[];
  let peer: string[];
  const inside = ({ pid }: ChildProcess) => [
    "nsenter",
    "-t",
    `${pid}`,
    "--user",
    "--net",
    "--preserve-credentials",
  ];
  const shell = (host: readonly string[], text: string) => execute([...host, "bash", "-ec", text]);
  const reaches = async (host: readonly string[], address: string, port = 8080) =>
    (await shell(host, `timeout 3 bash -c ": </dev/tcp/${address}/${port}"`)).ok;
  const paths = () =>
    Promise.all([
      reaches(machine, OTHER),
      reaches(machine, OTHER, 6443),
      reaches(machine, NEIGHBOUR),
      reaches(peer, OWN),
      reaches(machine, OWN),
    ]);
  const state = async () => (await shell(machine, "nft list ruleset; ip -4 route; ip -4 address")).output;
  const values = {
    OTHER_ADDRESSES: `198.51.100.0/24, ${OWN}`,
    API_ADDRESSES: OTHER,
    API_PORT: "6443",
    INTERFACE: "wan",
  };

  beforeAll(async () => {
    const server = [process.execPath, "-e", LISTEN];
    machine = inside(await started(["unshare", "--map-root-user", "--net", ...server], "8080"));
    const other = await started([...machine, "unshare", "--net", ...server], "8080");
    peer = inside(other);
    const setUp = [
      await shell(
        machine,
        `ip link add wan type veth peer name wan netns ${other.pid}; ip address add ${OWN}/24 dev wan; ip link set lo up; ip link set wan up`,
      ),
      await shell(
        peer,
        `ip address add ${NEIGHBOUR}/24 dev wan; ip address add ${OTHER}/24 dev wan; ip link set wan up`,
      ),
      await shell(machine, `ip route add default via ${NEIGHBOUR}; nft add table inet firewall`),
    ];
    expect(setUp).toEqual(Array(3).fill({ ok: true, output: "" }));
    await vi.waitFor(async () => expect(await paths()).not.toContain(false), PATIENCE);
  });

  describe.each([
    ["isolate", [false, false, true, true, true]],
    ["blockApi", [true, false, true, true, true]],
    ["blockLink", [false, false, false, false, true]],
  ] as const)("of %s", (name, expected) => {
    const add = (forUs: number) =>
      shell(machine, typed(command(name, { table: "seatrial1", forUs }), values));
    const remove = () => shell(machine, typed(command("removeFilter", "seatrial1")));

    it("drop only their packets, and the undo leaves the routes and the other rules as they were", async () => {
      const before = await state();
      expect(await add(HOUR)).toEqual({ ok: true, output: "" });
      expect(await paths()).toEqual(expected);
      expect(await remove()).toEqual({ ok: true, output: "" });
      expect(await paths()).not.toContain(false);
      expect(await state()).toBe(before);
    });

    it("end by themselves, and cannot be added twice", async () => {
      expect((await add(2 * SECOND)).ok).toBe(true);
      expect((await add(HOUR)).ok).toBe(false);
      await vi.waitFor(async () => expect(await paths()).not.toContain(false), PATIENCE);
      expect((await remove()).ok).toBe(true);
    });
  });
});

it.skipIf(!hasApiServer || !hasNamespaces)("has run every command of the tested list, and no other", () => {
  expect(TESTED_COMMANDS.filter((pattern) => !ran.some((text) => pattern.test(text)))).toEqual([]);
  expect(ran.filter((text) => !TESTED_COMMANDS.some((pattern) => pattern.test(text)))).toEqual([]);
});
