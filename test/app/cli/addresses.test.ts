/** Tests how a scenario's IP address ranges are checked. Each is refused with its line number, gets a warning, or is accepted. */
import { describe, expect, it } from "vitest";
import { formatProblem } from "../../../src/kube/read/problems.ts";
import { loadScenario } from "../../../src/scenario/compile/compile.ts";
import { PLACEMENT } from "./harness.ts";

const SCENARIO = PLACEMENT.replace("manifests: [pods.yaml]", "objects: []");

/**
 * The line number of the first address field in the test scenario. It follows the first seven lines of
 * `PLACEMENT` and the lines `network:` and `addresses:`.
 */
const FIRST_LINE = 10;

/**
 * Validates a scenario in which each entry of `addresses` is one line under `spec.network.addresses`. In the
 * result, `lines` holds the indexes of the entries that got an error or a warning.
 */
function validateAddresses(addresses: readonly string[]) {
  const text = addresses.map((entry) => `      ${entry}\n`).join("");
  const scenario = SCENARIO.replace("  horizon: 1m\n", `  network:\n    addresses:\n${text}  horizon: 1m\n`);
  const { problems } = loadScenario("scenario.yaml", { readFile: () => scenario, list: () => undefined });
  const messages = problems
    .list()
    .map(formatProblem)
    .filter((line) => line.includes("spec.network.addresses"));
  const isWarning = (line: string): boolean => line.includes(": warning: ");
  const lines = new Set(messages.map((line) => Number(/scenario\.yaml:(\d+):/.exec(line)?.[1]) - FIRST_LINE));
  const verdict = messages.length === 0 ? "accept" : messages.every(isWarning) ? "warn" : "refuse";
  // Every message points to one of the fields, and nothing else is an error.
  expect([...lines].every((line) => line >= 0 && line < addresses.length)).toBe(true);
  expect(problems.hasErrors).toBe(verdict === "refuse");
  return { verdict, lines: [...lines], messages: messages.join("\n") };
}

describe("validation of one address range", () => {
  // Each row has an address range and a text that its error or warning must contain. The last three columns
  // are the expected verdicts when the range is used for pods, for Services and for nodes.
  it.each([
    ["10.20.0.0/16", "", "accept", "accept", "accept"],
    ["172.20.0.0/16", "", "accept", "accept", "accept"],
    ["192.168.0.0/16", "", "accept", "accept", "accept"],
    ["100.64.0.0/16", "carrier-grade NAT", "warn", "warn", "warn"],
    ["8.8.0.0/16", "public", "warn", "warn", "accept"],
    ["130.10.0.0/16", "public", "warn", "warn", "accept"],
    ["200.10.0.0/16", "public", "warn", "warn", "accept"],
    ["0.0.0.0/8", "this host", "refuse", "refuse", "refuse"],
    ["127.0.0.0/8", "loopback", "refuse", "refuse", "refuse"],
    ["169.254.0.0/16", "link-local", "refuse", "refuse", "refuse"],
    ["192.0.2.0/24", "documentation", "warn", "warn", "warn"],
    ["198.51.100.0/24", "documentation", "warn", "warn", "warn"],
    ["203.0.113.0/24", "documentation", "warn", "warn", "warn"],
    ["198.18.0.0/15", "benchmarking", "warn", "warn", "warn"],
    ["224.0.0.0/16", "class D, multicast", "refuse", "refuse", "refuse"],
    ["240.0.0.0/16", "class E", "refuse", "refuse", "refuse"],
    ["255.255.255.0/24", "broadcast", "refuse", "refuse", "refuse"],
    ["fd00:10::/56", "/64", "accept", "refuse", "accept"], // The API server rejects a Service range wider than /64.
    ["fd00:10::/64", "", "accept", "accept", "accept"],
    ["fe80::/64", "link-local", "refuse", "refuse", "refuse"],
    ["ff00::/64", "multicast", "refuse", "refuse", "refuse"],
    ["::1/128", "loopback", "refuse", "refuse", "refuse"],
    ["::/128", "unspecified", "refuse", "refuse", "refuse"],
  ])("%s (%s): pods %s, Services %s, nodes %s", (range, name, ...expected) => {
    for (const [place, use] of ["pods", "services", "nodes"].entries()) {
      const { verdict, messages } = validateAddresses([`${use}: ${range}`]);
      expect(`${use}: ${verdict}`).toBe(`${use}: ${expected[place]}`);
      if (verdict !== "accept") expect(messages).toContain(name);
    }
  });
});

describe("validation of two address ranges", () => {
  const peer = (range: string, routed = true): string =>
    `peers: [{ name: north, ranges: ${range}, routed: ${routed} }]`;
  const two = (first: string, second: string, routed: boolean): string =>
    `peers: [{ name: a, ranges: ${first} }, { name: b, ranges: ${second}, routed: ${routed} }]`;
  it.each([
    ["refuse", "pods: 10.96.0.0/14", "services: 10.96.0.0/12"],
    ["refuse", "pods: 10.0.0.0/8", "services: 10.96.0.0/12"],
    ["refuse", "pods: 10.244.0.0/16", "services: 10.244.0.0/16"],
    ["refuse", "pods: 192.168.0.0/16", "nodes: 192.168.10.0/24"],
    ["refuse", "services: 10.96.0.0/16", "nodes: 10.0.0.0/8"],
    ["refuse", "pods: 10.244.0.0/16", "virtual: 10.244.7.0/24"],
    ["refuse", "services: 10.96.0.0/16", "virtual: 10.96.255.0/24"],
    ["refuse", "nodes: 192.168.0.0/16", "virtual: 192.168.7.0/24"],
    ["refuse", "pods: fd00:1::/48", "services: fd00:1::/112"],
    ["refuse", "pods: 10.244.0.0/16", peer("10.244.0.0/16")],
    ["refuse", "services: 10.96.0.0/16", peer("10.0.0.0/8")],
    ["refuse", "nodes: 192.168.0.0/16", peer("192.168.7.0/24")],
    ["refuse", "virtual: 192.168.7.0/24", peer("192.168.0.0/16")],
    ["refuse", "pods: 10.244.0.0/16", two("10.9.0.0/16", "10.9.7.0/24", true)],
    ["warn", "pods: 10.244.0.0/16", peer("10.244.0.0/16", false)],
    ["warn", "services: 10.96.0.0/16", peer("10.0.0.0/8", false)],
    ["warn", "pods: 10.244.0.0/16", two("10.9.0.0/16", "10.9.7.0/24", false)],
    ["warn", "pods: 10.244.0.0/16", "nodes: 172.16.0.0/12"], // Contains Docker's 172.17.0.0/16.
    ["accept", "pods: 10.244.0.0/16", "services: 10.245.0.0/16"],
    ["accept", "pods: 10.244.0.0/16", peer("10.245.0.0/16")],
    ["accept", "pods: 10.244.0.0/16", "services: 10.96.0.0/12"],
  ])("%s: %s, %s", (expected, first, second) => {
    const { verdict, lines, messages } = validateAddresses([first, second]);
    expect(verdict).toBe(expected);
    if (expected === "accept") return;
    expect(lines).toEqual([1]);
    expect(messages).toContain("overlaps with ");
  });
});
