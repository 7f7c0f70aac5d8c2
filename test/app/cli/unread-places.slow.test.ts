/**
 * Plants markers in the comments, values and cells that nothing reads, and searches every output for them. The seed chooses
 * their places and forms. secrets.slow.test.ts does the same for the fields of manifests.
 */

import { gunzipSync } from "node:zlib";
import { unzipSync } from "fflate";
import { writeXlsx } from "hucre/xlsx";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openedFile } from "../../../src/app/web/page/accepted-files.ts";
import { tableReadings } from "../../../src/app/web/table-readings.ts";
import { savedSources } from "../../../src/app/web/tables.ts";
import { zipOf } from "../../../src/app/web/zip.ts";
import { decodeText } from "../../../src/base/units/text.ts";
import { RandomStreams } from "../../../src/engine/random.ts";
import { seeds } from "../../check/harness.ts";
import { isOnPath } from "../../real-api-server.ts";
import { Workspace } from "./harness.ts";
import { MARKER, markersIn, NUMERIC_MARKER } from "./marked-manifests.ts";

let space: Workspace;
let printed: string[];

beforeEach(() => {
  space = new Workspace();
  printed = [];
});
afterEach(() => space.remove());

async function run(command: string, expectedCode: number): Promise<string> {
  const { code, stdout, stderr } = await space.inFolder(...command.split(" "));
  expect(code, `${command}\n${stderr}`).toBe(expectedCode);
  printed.push(stdout, stderr);
  return stdout;
}

function leaks(): string[] {
  return Object.entries({ ...space.allTexts("out"), terminal: printed.join("\n") }).flatMap(([path, text]) =>
    markersIn(text).map((marker) => `${path}: ${marker}`),
  );
}

function chooser(seed: string) {
  const random = new RandomStreams(seed).stream("markers");
  return <Item>(items: readonly Item[]): Item => items[random.below(items.length)] as Item;
}

const FREE_TEXTS = [
  MARKER,
  `admin ${MARKER}`,
  `login is admin / ${MARKER}`,
  `see ${MARKER}.`,
  `pin ${NUMERIC_MARKER}`,
];

/** Puts a comment above each line. The text has no block scalar. */
function commented(text: string, seed: string): string {
  const choose = chooser(seed);
  return text.replace(/^(?=.)/gm, () => `${choose(["# ", "#", "  ## "])}${choose(FREE_TEXTS)}\n`);
}

const scenario = (source: string): string => `apiVersion: seatrial.dev/v1alpha1
kind: Scenario
metadata: { name: shop }
spec:
  replications: 2
  warmUp: 30s
  horizon: 4m
  controlPlane: { managed: true }
  topology:
    regions:
      - name: region
        zones:
          - { name: a, nodePools: &pools [{ name: apps, count: 1, allocatable: { cpu: "4", memory: 16Gi } }] }
          - { name: b, nodePools: *pools }
  workload:
    manifests: [${source}]
    traffic: [{ service: default/web, from: { a: 1/s } }]
  failures: [{ name: loss, kind: power, at: 1m, scope: { nodeOf: deployment/default/web } }]
  objectives: [{ metric: rto, of: service/default/web, atMost: 2m, over: worst }]
`;

const workload = (name: string, replicas: string, container: string): string => `apiVersion: apps/v1
kind: Deployment
metadata:
  name: ${name}
  annotations: { note: ${MARKER} }
spec:
  replicas: ${replicas}
  selector: { matchLabels: { app: ${name} } }
  template:
    metadata: { labels: { app: ${name} } }
    spec:
      containers:
        - { name: main, image: example/${name}, resources: { requests: { cpu: 100m } }, ${container} }
---
apiVersion: v1
kind: Service
metadata: { name: ${name} }
spec: { selector: { app: ${name} }, ports: [{ port: 80 }] }
`;

const WEB = workload("web", "1", `args: [--token, ${MARKER}]`);
const FIXES = "--try-fixes --no-challenge --replications 1 --workers 0 --json --out out";

describe.each(seeds(1))("no unread text leaves the input (seed %s)", (seed) => {
  it("in a job, whose shards merge with those of the user's files into the same results", async () => {
    const secret = `---
apiVersion: v1
kind: Secret
metadata: { name: web }
data: { url: ${btoa(`http://me:${MARKER}@api:80/`)} }
stringData: { pin: "${NUMERIC_MARKER}" }
---
`;
    const caller = workload(
      "web",
      "1",
      "env: [{ name: API_URL, valueFrom: { secretKeyRef: { name: web, key: url } } }]",
    ).replace(
      "      containers:",
      `      initContainers: [{ name: wait, image: db, command: [sh, -c, "mysql -uroot -p${MARKER} -h api"] }]\n$&`,
    );
    space.write(
      "in/app.yaml",
      commented(caller + secret + workload("api", "2", `command: [${MARKER}]`), seed),
    );
    const priced = scenario("app.yaml")
      .replace("  topology:\n", "$&    prices: prices.xlsx\n")
      .replace(/allocatable: \{.*?\}/, "instanceType: m5.xlarge");
    space.write("in/scenario.yaml", commented(priced, seed));
    const rows = [
      ["type", "price", "Remarks"],
      ["m5.xlarge", 0.2, MARKER],
    ];
    const sheets = [
      { name: "Prices", rows },
      { name: "Other", rows: [[MARKER]] },
    ];
    space.write("in/prices.xlsx", await writeXlsx({ sheets }));
    const [archive = ""] = /H4sI[\w+/=]+/.exec(await run("job in/scenario.yaml --parts 2", 0)) ?? [];
    const files: [string, string][] = JSON.parse(String(gunzipSync(Buffer.from(archive, "base64"))));
    for (const [name, text] of files) space.write(`out/pod/${name}`, text);
    expect(space.read("out/pod/prices.xlsx")).toContain("m5.xlarge,0.2,");
    // The call that the Secret suggests is all that is left of it.
    expect(space.read("out/pod/app.yaml")).toContain(btoa("x://x:x@api:0/"));

    const options = "--no-challenge --workers 0";
    await run(`run out/pod/scenario.yaml ${options} --shard 1/2 --out out/shards/shard-1-of-2`, 0);
    await run(`run in/scenario.yaml ${options} --shard 2/2 --out out/shards/shard-2-of-2`, 0);
    await run("merge out/shards --out out/merged", 1);
    await run(`run in/scenario.yaml ${options} --out out/whole`, 1);
    expect(space.read("out/merged/manifest.json")).toBe(space.read("out/whole/manifest.json"));
    expect(leaks()).toEqual([]);
  });

  it("in the fixes of a manifest, except for the changed line in the patch", async () => {
    space.write("in/app.yaml", commented(WEB, seed).replace("replicas: 1", `$& # ask ${MARKER}`));
    space.write("in/scenario.yaml", commented(scenario("app.yaml"), seed));
    await run(`run in/scenario.yaml ${FIXES}`, 1);
    const changed = `-  replicas: 1 # ask ${MARKER}\n+  replicas: 2 # ask ${MARKER}\n`;
    expect(space.read("out/fixes.patch")).toContain(changed);
    space.write("out/fixes.patch", space.read("out/fixes.patch").replace(changed, ""));
    expect(leaks()).toEqual([]);
  });

  it.skipIf(!isOnPath("helm"))("in the patch of the values file that decides a value", async () => {
    const choose = chooser(seed);
    const [above, below] = [choose(["dsn", "region", "tag"]), choose(["host", "logLevel", "name"])];
    space.write("chart/Chart.yaml", "apiVersion: v2\nname: shop\nversion: 1.0.0\n");
    const template = WEB.replace("replicas: 1", "replicas: {{ .Values.size }}").replace(
      "      containers:",
      "      topologySpreadConstraints: {{ toJson .Values.spread }}\n$&",
    );
    space.write("chart/templates/web.yaml", template);
    space.write("chart/values.yaml", "size: 1\nspread: []\n");
    space.write("prod/values.yaml", `${above}: ${MARKER}\nsize: 1\n${below}: ${MARKER}\n`);
    space.write("prod/more.yaml", commented(`password: ${MARKER}\n`, seed));
    space.write("scenario.yaml", scenario("{ chart: chart, values: [prod/values.yaml, prod/more.yaml] }"));
    await run(`run scenario.yaml ${FIXES}`, 1);
    expect(space.read("out/fixes.patch")).toMatch(/b\/prod\/values\.yaml\n.*\n-size: 1\n\+size: 2/);
    expect(leaks()).toEqual([]);
  });

  it("in the study of a workbook, its report and the page's archive", async () => {
    const choose = chooser(seed);
    const text = (): string => choose(FREE_TEXTS);
    const rows = [
      [`Kept by ${text()}`],
      ["Service", "Replicas", "CPU", "Memory (GiB)", "Env", "Remarks", "Access"],
      ["web", 2, 0.5, 1, "prod", `only in dc1; ${text()}`, text()],
      ["web", 1, 0.5, 1, "test", text(), text()],
      ["ledger", 1, 0.5, 1, "prod", `Main database (Oracle); ${text()}`, text()],
      [`Note: ${text()}`],
    ];
    const columns = rows[1]?.map((header) => ({ hidden: header === "Access" })) ?? [];
    const others = [false, true].map((hidden) => ({ name: `Other ${hidden}`, hidden, rows: [[text()]] }));
    const workbook = await writeXlsx({ sheets: [{ name: "Services", rows, columns }, ...others] });
    space.write("in/services.xlsx", workbook);
    const sites = ["city=dc1,dc2", "remote=dc3"];
    await run(`init in/services.xlsx --sites ${sites.join(" --sites ")} --workers 0 --out out`, 0);
    expect(space.read("out/scenario.yaml")).toMatch(/dc1 for web.*Remarks/s);
    const short = ["--failure=centre dc2 lost", "--replications=1", "--workers=0", "--out=out/results"];
    const { stdout, stderr } = await space.inFolder("run", "out/scenario.yaml", ...short);
    printed.push(stdout, stderr);
    expect(space.has("out/results/report.html")).toBe(true);

    const [found] = await tableReadings([openedFile("services.xlsx", workbook)]);
    const saved = savedSources([{ path: "services.xlsx", text: found?.readings[0]?.text ?? "" }], sites);
    const { "services.xlsx": inArchive = new Uint8Array() } = unzipSync(await zipOf(saved));
    printed.push(...Object.values(unzipSync(inArchive)).map((part) => decodeText(part)));
    space.write("out/saved/services.xlsx", inArchive);
    await run(
      `init out/saved/services.xlsx --sites ${sites.join(" --sites ")} --workers 0 --out out/saved`,
      0,
    );
    const withoutComments = (path: string): string => space.read(path).replace(/^#.*\n/gm, "");
    expect(withoutComments("out/saved/scenario.yaml")).toBe(withoutComments("out/scenario.yaml"));
    expect(leaks()).toEqual([]);
  });
});
