/** Tests which values of `--set` reach a generated scenario. */
import { expect, it } from "vitest";
import { valuesToWrite, withoutCredentials } from "../../../src/app/experiments/init/given-values.ts";
import { NO_FILES, withTexts } from "../../../src/kube/read/texts.ts";
import type { Values } from "../../../src/repository/types.ts";

const FILES = withTexts(NO_FILES, "", [
  { path: "values.yaml", text: "ports: [{ name: a, port: 1 }, { name: b }]\n" },
]);
const REPLACED = "credential-left-out-by-seatrial";

function written(last: Values) {
  const warnings: string[] = [];
  const values: Values[] = [{ type: "file", file: "values.yaml" }, last];
  const source = { kind: "chart", chart: "shop", release: "shop", namespace: "default", values } as const;
  return { set: valuesToWrite(source, {}, FILES, (line) => warnings.push(line)), warnings };
}

it.each<[string, object]>([
  ["a.b=3,a.c=true,d=null,e=007,f=1.5,g=", { a: { b: 3, c: true }, d: null, e: "007", f: "1.5", g: "" }],
  ["zones={a,b\\,c,2},x=y=z", { zones: ["a", "b,c", 2], x: "y=z" }],
  ["nodeSelector.example\\.com/pool=a\\,b", { nodeSelector: { "example.com/pool": "a,b" } }],
  [
    "ports[1].port=2",
    {
      ports: [
        { name: "a", port: 1 },
        { name: "b", port: 2 },
      ],
    },
  ],
  ["hosts[1]=b", { hosts: [null, "b"] }],
  ["tag=20270105", { tag: "20270105" }],
  [
    "auth.enabled=true,auth.existingSecret=db,tolerations[0].key=gpu",
    { auth: { enabled: true, existingSecret: "db" }, tolerations: [{ key: "gpu" }] },
  ],
  [
    "db.password=123456,apiKey=x,secrets.db=x",
    { db: { password: REPLACED }, apiKey: REPLACED, secrets: { db: REPLACED } },
  ],
  ["env[0].name=DB_PASSWORD,env[0].value=x", { env: [{ name: "DB_PASSWORD", value: REPLACED }] }],
  ["url=postgres://shop:p@ss@db:5432/shop", { url: `postgres://shop:${REPLACED}@db:5432/shop` }],
])("--set %s is written as %j", (assignment, set) => {
  expect(written({ type: "set", assignment }).set).toEqual(set);
});

it("names each text of --set, whether it was replaced or written", () => {
  const { warnings } = written({ type: "set", assignment: "replicas=3,db.password=hunter2,licence=hunter3" });
  expect(warnings).toEqual([
    expect.stringMatching(/credential: db\.password$/),
    expect.stringContaining("--set licence;"),
  ]);
});

it("refuses values from a pipe, to which a scenario cannot refer", () => {
  expect(() => written({ type: "inline", data: { replicas: 3 } })).toThrow(/^--values: /);
});

it.each([
  ["replicas=3,hosts={a,b},note=x\\,y,gone=null", "replicas=3,hosts={a,b},note=x\\,y,gone=null"],
  ["replicas=3,db.password=a\\,b", `replicas=3,db.password=${REPLACED}`],
  ["url=postgres://shop:hunter2@pg/a\\,b", `url=postgres://shop:${REPLACED}@pg/a\\,b`],
  ["env[1].name=API_TOKEN,env[1].value=hunter2", `env[1].name=API_TOKEN,env[1].value=${REPLACED}`],
  ["tokens={a,b}", `tokens={${REPLACED},${REPLACED}}`],
])("repeats --set %s in a command as %s", (argument, printed) => {
  expect(withoutCredentials([argument])).toEqual([printed]);
});
