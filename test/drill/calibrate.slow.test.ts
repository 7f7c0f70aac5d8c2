/** Which observations change an input, and which remain a difference. */
import { basename } from "node:path";
import { afterAll, expect, it } from "vitest";
import { Workspace } from "../app/cli/harness.ts";
import { compared, INPUTS, scenarioWith } from "./rehearsal.ts";

const workspace = new Workspace();
afterAll(() => workspace.remove());

const file = scenarioWith(workspace, INPUTS, true, [{ from: "deployment/default/web", to: "default/db" }]);
const compare = (times: Record<string, string>, ...flags: string[]) =>
  compared(
    workspace,
    file,
    Object.entries(times).map(([id, measured]) => ({ id, measured })),
    1,
    ...flags,
  );

it.each([
  ["T+16s", 180],
  ["T+8m55s", undefined],
])("with a callee that is back at %s, a pod that is Ready at T+9m needs %s s", async (back, seconds) => {
  const ready = "ready/deployment/default/web";
  const result = await compare({
    "start/deployment/default/web": "T+6m",
    [ready]: "3m",
    "failover/statefulset/default/db": back,
  });
  expect(result.inputs.ready).toBe(seconds);
  expect(result.unexplained.includes(ready)).toBe(seconds === undefined);
});

it.each([
  ["dnsRecord/gslb", "5m"],
  ["dnsCaches/gslb", "T+5m"],
  ["recovery/service/default/web", "15m"],
])("leaves %s of %s unexplained, because several inputs are part of it", async (id, time) => {
  expect(await compare({ [id]: time })).toEqual({ inputs: {}, differing: [id], unexplained: [id] });
});

it("drops an input with which the failover would not happen as observed", async () => {
  const repaired = workspace.write(
    "repaired.yaml",
    workspace.read(basename(file)).replace('"at":"5m"', '$&,"for":"2m"'),
  );
  const id = "failover/statefulset/default/db";
  expect(await compared(workspace, repaired, [{ id, measured: "10m" }])).toMatchObject({
    inputs: {},
    unexplained: [id],
  });
});

it.each([
  ["Pulling", "b-app-0", 40],
  ["Pulling", "a-app-0", undefined],
  ["FailedAttachVolume", "b-app-0", undefined],
])("after the event %s on %s, the time to attach a volume is %s", async (reason, node, attach) => {
  const items = [
    ["00:40", "Node", "a-app-0", "NodeNotReady"],
    ["00:40", "Pod", "db-0", "NodeNotReady"],
    ["05:40", "Pod", "db-0", "Killing"],
    ["06:00", "Pod", "db-0", "Scheduled"],
    ["06:00", "Pod", "db-0", reason],
    ["06:40", "Pod", "db-0", "SuccessfulAttachVolume"],
  ].map(([time, kind, name, reason]) => ({
    involvedObject: { kind, name },
    reason,
    message: `assigned default/db-0 to ${node}`,
    eventTime: `2027-03-01T10:${time}Z`,
  }));
  const events = workspace.write("events.json", JSON.stringify({ items }));
  expect(
    (await compare({ "begin/lost": "2027-03-01T10:00:00Z" }, "--cluster-events", events)).inputs,
  ).toEqual({ attach });
});
